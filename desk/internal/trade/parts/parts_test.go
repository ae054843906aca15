package parts

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

var administrator = authz.Principal{Account: 1, Role: authz.Administrator}

const sample = `Number;Name;Price;Fits;Superseded by;Group
41 06-0A;Brake pads, front;49,99;Renault Clio:2019-2022 | Peugeot 2008;;brakes
41 06-0;Brake pads, front;45,00;Clio:-2018;41060a;brakes
77.11;Écran wash;1.204,50;;;
`

func newService(t *testing.T) *Service {
	s := New(Config{DB: storetest.Open(t), Currency: func(context.Context) (string, error) { return "EUR", nil }})
	mustImport(t, s, Replace, sample)
	return s
}

func mustImport(t *testing.T, s *Service, mode Mode, file string) Version {
	t.Helper()
	version, err := s.Import(t.Context(), administrator, Options{Mode: mode}, []byte(file))
	if err != nil {
		t.Fatal(err)
	}
	return version
}

// numbers returns the results of a search from all pages.
func numbers(t *testing.T, s *Service, q Query) (found []string) {
	t.Helper()
	for {
		page, err := s.Search(t.Context(), administrator, q)
		if err != nil {
			t.Fatal(err)
		}
		for _, offer := range page.Items {
			found = append(found, offer.Number)
		}
		if q.After = page.Next; q.After == "" {
			return found
		}
	}
}

func TestSearch(t *testing.T) {
	s := newService(t)
	storetest.Update(t, s.cfg.DB, func(tx *store.Tx) error {
		return errors.Join(SaveWarehouse(tx, Warehouse{Name: "Central"}),
			Move(tx, Movement{Part: 2, Warehouse: Warehouse{ID: 1}, OnHand: 1}))
	})
	for q, want := range map[Query]string{
		{Text: "41060a"}:                        "41 06-0A",
		{Text: "4-1.06/0"}:                      "41 06-0,41 06-0A",
		{Text: "FRONT bra"}:                     "41 06-0,41 06-0A",
		{Text: "ecran"}:                         "77.11",
		{Text: "brake wash"}:                    "",
		{Text: "' OR 1=1 --"}:                   "",
		{Available: true}:                       "41 06-0A",
		{Model: Model{"Renault", "Clio", 2018}}: "41 06-0,77.11",
		{Model: Model{"Renault", "Clio", 2022}}: "41 06-0A,77.11",
		{Model: Model{"Renault", "Clio", 2023}}: "77.11",
		{Model: Model{"", "peugeot 2008", 0}}:   "41 06-0A,77.11",
	} {
		if got := strings.Join(numbers(t, s, q), ","); got != want {
			t.Errorf("%+v finds %q, want %q", q, got, want)
		}
	}
}

func TestBadFilesChangeNothing(t *testing.T) {
	s := newService(t)
	const start = "number,name,price,fits,superseded_by\n7711,Changed,1.00,,\n"
	for file, want := range map[string]i18n.Message{
		"number,name,price\n":          i18n.M("form.table.rows"),
		start + "A,B\n":                i18n.M("form.table.row", "row", "3"),
		start + "--,B,1,,\n":           inRow3("number"),
		start + "7.7E+11,B,1,,\n":      inRow3("number"),
		start + "77-11,B,1,,\n":        i18n.M("parts.error.duplicate", "row", "2"),
		start + "A,,1,,\n":             inRow3("name"),
		start + "A,B,,,\n":             inRow3("price"),
		start + "A,B,-1,,\n":           inRow3("price"),
		start + "A,B,1.250,,\n":        inRow3("price"),
		start + "A,B,1 USD,,\n":        inRow3("price"),
		start + "A,B,1,C:2020-2019,\n": inRow3("fits"),
		start + "A,B,1,,Z\n":           inRow3("superseded_by"),
		start + "41060A,B,1,,41060\n":  inRow3("superseded_by"),
	} {
		_, err := s.Import(t.Context(), administrator, Options{Mode: Update}, []byte(file))
		if fault.Code(err) != "field" || !form.Reports(err, want) {
			t.Errorf("%q: got %v, want %q", file, err, want)
		}
	}
	for file, reason := range map[string]string{
		"": "no header", "name,price\nA,1\n": `"number" is missing`, "number,name,prize\nA,B,1\n": `"prize" is unknown`,
	} {
		_, err := s.Import(t.Context(), administrator, Options{Mode: Update}, []byte(file))
		if !form.Reports(err, i18n.M("form.table.unreadable")) || !strings.Contains(err.Error(), reason) {
			t.Errorf("%q: got %v, want %q", file, err, reason)
		}
	}
	// The next version must not adopt the rows that a failed import staged.
	if _, err := s.Import(t.Context(), administrator, Options{Mode: Replace}, []byte(start+"A,B,1,,A\n")); err == nil {
		t.Fatal("a part superseded itself")
	}
	version := mustImport(t, s, Update, "number,name,price\nN,New,1\n")
	part, err := s.Get(t.Context(), administrator, "7711")
	if err != nil || part.Price != 1204_50 || version.Number != 2 || len(numbers(t, s, Query{})) != 4 {
		t.Errorf("after the failures: %+v, %+v, %v", version, part, err)
	}
}

func TestVersionsAndPriceHistory(t *testing.T) {
	s := newService(t)
	if v := mustImport(t, s, Replace, sample); v.Number != 1 {
		t.Errorf("an unchanged file became version %d", v.Number)
	}
	book := excelize.NewFile()
	book.SetSheetRow("Sheet1", "A1", &[]any{"number", "name", "price"})
	book.SetSheetRow("Sheet1", "A2", &[]any{7711, "Screen wash", 19.9})
	file, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	if v := mustImport(t, s, Replace, file.String()); v.Listed != 1 || v.Changed != 1 || v.Withdrawn != 2 {
		t.Errorf("the workbook gave %+v", v)
	}
	if found := numbers(t, s, Query{Text: "4106"}); found != nil {
		t.Errorf("the withdrawn parts %v are found", found)
	}
	part, err := s.Get(t.Context(), administrator, "77 11")
	if err != nil || len(part.Prices) != 2 || part.Prices[0].Hundredths != 19_90 || part.Prices[1].Hundredths != 1204_50 {
		t.Errorf("the history is %+v, %v", part.Prices, err)
	}
}

func TestMergeAcrossBatches(t *testing.T) {
	s := newService(t)
	multiples := func(step int) string {
		rows := []string{"number,name,price"}
		for n := 0; n < 3300; n += step {
			rows = append(rows, fmt.Sprintf("P-%d,Bolt,1", n))
		}
		return strings.Join(rows, "\n")
	}
	mustImport(t, s, Replace, multiples(2))
	if v := mustImport(t, s, Update, multiples(3)); v.Listed != 2200 || v.Changed != 550 || v.Withdrawn != 0 {
		t.Errorf("the merge gave %+v", v)
	}
	// The first prefix has a posting list, and the second has none.
	for _, text := range []string{"P-2", "P-3"} {
		want := 0
		for n := range 3300 {
			if (n%2 == 0 || n%3 == 0) && strings.HasPrefix(fmt.Sprint("P-", n), text) {
				want++
			}
		}
		if found := numbers(t, s, Query{Text: text}); len(found) != want || found[0] != text {
			t.Errorf("%s finds %d parts, want %d with the exact match first", text, len(found), want)
		}
	}
}

func FuzzParseCatalogue(f *testing.F) {
	f.Add([]byte(sample))
	f.Fuzz(func(t *testing.T, data []byte) {
		file, err := parseCatalogue(data, "EUR", len(data)%2 == 0)
		if err != nil && fault.Code(err) != "field" {
			t.Fatal(err)
		}
		if file.problems.Count > 0 {
			return
		}
		for _, e := range file.entries {
			var p Part
			if json.Unmarshal([]byte(e.detail), &p) != nil || Key(p.Number) != e.key || p.Price < 0 {
				t.Fatalf("accepted %+v", e)
			}
		}
	})
}

// inRow3 returns the error of a cell in the third row.
func inRow3(column string) i18n.Message { return i18n.M("form.table.cell", "row", 3, "column", column) }

func TestSortedSearchListsEveryMatchOnce(t *testing.T) {
	s, file := newService(t), "number,name,price\n"
	var ascending []string
	for i := range MaxSorted {
		price := 1 + i*7%MaxSorted // a permutation
		file += fmt.Sprintf("N%d,Filter,%d\n", price, price)
		ascending = append(ascending, fmt.Sprint("N", 1+i))
	}
	mustImport(t, s, Replace, file+"X,Belt,0.50\n")
	byPrice := store.Sort{Column: "price"}
	if got := numbers(t, s, Query{Text: "filter", Sort: byPrice}); !slices.Equal(got, ascending) {
		t.Errorf("by price, the filters are %v", got)
	}
	slices.Reverse(ascending)
	got := numbers(t, s, Query{Text: "filter", Sort: store.Sort{Column: "price", Descending: true}})
	if !slices.Equal(got, ascending) {
		t.Errorf("by descending price, the filters are %v", got)
	}
	all, err := s.Search(t.Context(), administrator, Query{Sort: byPrice})
	if listed := len(numbers(t, s, Query{Sort: byPrice})); err != nil || all.Sortable || listed != MaxSorted+1 {
		t.Errorf("one more match is sortable: %t, and lists %d parts (%v)", all.Sortable, listed, err)
	}
}

func TestAnAbsentColumnChangesNothing(t *testing.T) {
	s := newService(t)
	mustImport(t, s, Update, "number,name,price,fits,superseded_by,group,unit,oversized,lead_days,wear\n"+
		"B,Bonnet,412,Clio:2019-,7711,body,LTR,yes,3,battery\n")
	read := func() Part {
		detail, err := s.Get(t.Context(), administrator, "B")
		if err != nil {
			t.Fatal(err)
		}
		return detail.Part
	}
	want := read()
	mustImport(t, s, Replace, "number\n77.11\n") // withdraws the bonnet
	for i, mode := range []Mode{Update, Update, Replace} {
		mustImport(t, s, mode, fmt.Sprintf("number,price\nB,%d\n77.11,1\n", 420+i))
		if want.Price = int64(420+i) * 100; !reflect.DeepEqual(read(), want) {
			t.Errorf("got %+v, want %+v", read(), want)
		}
	}
	mustImport(t, s, Update, "number,fits\nB,\n")
	if want.Fits = nil; !reflect.DeepEqual(read(), want) {
		t.Errorf("an empty cell gave %+v", read())
	}
}

func TestEveryProblemIsListed(t *testing.T) {
	s := newService(t)
	for _, test := range []struct {
		merge      bool
		file, want string
	}{
		{false, "number,name,price,superseded_by\nA,,x,\nB\nC,C,1,Z\nc,C,1,\nD,D,1,A\n", "2name 2price 3 4superseded_by 5number "},
		{false, "number,price\n7711,1\nNEW,1\n", "3name "},
		{true, "number,name,price,fits\nA,A,1,Clio\nA,A,2,Zoe\nA,A,1,\n", "3price 4fits "},
	} {
		_, err := s.Import(t.Context(), administrator, Options{Mode: Update, Merge: test.merge}, []byte(test.file))
		got := ""
		if problems, ok := errors.AsType[*form.Problems](err); ok {
			for _, p := range problems.List {
				got += fmt.Sprintf("%d%s ", p.Line, p.Column)
			}
		}
		if got != test.want {
			t.Errorf("%q: got %q (%v), want %q", test.file, got, err, test.want)
		}
	}
}

func TestPreviewOfMergedRowsStoresNothing(t *testing.T) {
	s := newService(t)
	file := []byte("number,name,price,fits\n77.11,Écran wash,2,Clio:2019-\n77.11,Wash,2,Zoe\nN,New,1,\n")
	options := Options{Mode: Replace, Merge: true, Test: true}
	preview, err := s.Import(t.Context(), administrator, options, file)
	want := []Change{
		{"41 06-0", "number", "41 06-0", ""}, {"41 06-0A", "number", "41 06-0A", ""},
		{"77.11", "price", "1204.50", "2.00"}, {"77.11", "fits", "", "Clio:2019- | Zoe"}, {"N", "number", "", "N"},
	}
	if err != nil || !slices.Equal(preview.Changes, want) || len(numbers(t, s, Query{})) != 3 {
		t.Fatalf("got %+v, %v", preview, err)
	}
	options.Test = false
	v, err := s.Import(t.Context(), administrator, options, file)
	if err != nil || v.Listed != preview.Listed || v.Changed != preview.Changed || v.Withdrawn != preview.Withdrawn {
		t.Errorf("the import gave %+v, %v", v, err)
	}
}
