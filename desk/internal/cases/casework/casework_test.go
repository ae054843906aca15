package casework

import (
	"net/url"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// A state or step that is added to verify/cases must not appear as a raw code, or leave a case without a form.
func TestEveryStateAndStepIsHandled(t *testing.T) {
	for kind, progress := range stages {
		ids := []string{"case.kind." + kind, "agenda.kind." + kind}
		for _, name := range progress.names {
			ids = append(ids, "case.stage."+name)
		}
		for state := range cases.Lookup(kind).States {
			ids = append(ids, "case.state."+state)
			status := &cases.Status{Kind: kind, State: state}
			for _, step := range status.Turn(nil, nil, 0).Next {
				if actionBuilders[step.Type] == nil || task(status, step).ID == "" {
					t.Errorf("%s in state %s awaits %s, which lacks a form or a name", kind, state, step.Type)
				}
			}
		}
		for _, id := range ids {
			if !i18n.Has(id) {
				t.Errorf("the catalogue lacks %s", id)
			}
		}
	}
}

func TestTotalIsUnknownUnlessEveryAmountCounts(t *testing.T) {
	body, err := jcs.Read([]byte(`{"lines":[{"cost":"a"},{"cost":"b"}]}`))
	if err != nil {
		t.Fatal(err)
	}
	c := &caseFile{
		Status:  &cases.Status{Case: verify.Hex([32]byte{})},
		history: &readmodel.History{Results: []verify.Result{{Record: &record.Record{Body: body}}}},
	}
	for second, want := range map[string]bool{"5.00 EUR": true, "5.00 GBP": false, "erased": false} {
		c.amounts = map[string]scalar.Amount{"a": {Hundredths: 100, Currency: "EUR"}}
		if amount, ok := scalar.ParseAmount(second, ""); ok {
			c.amounts["b"] = amount
		}
		if sum, known := c.total(allLines); known != want || known && sum.String() != "6.00 EUR" {
			t.Errorf("with %s the total is %v, known %v", second, sum, known)
		}
	}
}

func FuzzTypedLineFitsInARecord(f *testing.F) {
	f.Add("Half \u202eof\r\nit\t\xff\x00.")
	f.Fuzz(func(t *testing.T, typed string) {
		line, _ := newInput(Request{}, url.Values{"work": {typed}}).line("work", maxWork)
		if len(line) > maxWork || !utf8.ValidString(line) || strings.ContainsFunc(line, jcs.Forbidden) {
			t.Errorf("%q became %q", typed, line)
		}
	})
}
