package factimport_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/factimport"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/profiles/profilestest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/internal/export"
)

const vin = "VF1RJA00000000001"

var afterSales = profilestest.Member(authz.AfterSales)

func wantCounts(t *testing.T, result factimport.Result, want factimport.Counts) {
	t.Helper()
	if result.Counts != want {
		t.Errorf("import %d: got %+v, want %+v", result.ID, result.Counts, want)
	}
}

func TestEveryWayOfSavingGivesTheSameFacts(t *testing.T) {
	f := profilestest.New(t)
	wantCounts(t, f.Import(afterSales, "service",
		"id,date,name,phone,vin,work,mileage,due,amount",
		"1,2027-02-03,Zoé Exemple,+33 6 39 98 12 34,"+vin+",Vidange d'été,48200,2028-01-31,1289.50 EUR",
	), factimport.Counts{Stored: 1, Created: 1})
	f.Want("source, source_id, import_id, fields", "facts", `crm 1 1 {"amount":"1289.50 EUR","date":"2027-02-03",`+
		`"due":"2028-01-31","mileage":"48200","vin":"`+vin+`","work":"Vidange d'été"}`)

	workbook, err := export.XLSX([]export.Table{{
		Name: "Export", Columns: strings.Fields("ID Date Name Phone VIN Work Mileage Due Amount"),
		Rows: [][]export.Cell{{
			export.Int(1), export.Day("2027-02-03"), export.Text("Zoé Exemple"), export.Int(639981234), export.Text(vin),
			export.Text("Vidange\nd'été"), export.Int(48200), export.Day("2028-01-31"), export.Hundredths(128950),
		}},
	}})
	f.Must(err)
	const columns = "id;date;name;phone;vin;work;mileage;due;amount\r\n"
	for name, file := range map[string]string{
		"workbook": string(workbook),
		"French, in Windows-1252": columns + "1;03/02/2027;Zo\xe9 Exemple;06 39 98 12 34;" + vin +
			";Vidange d'\xe9t\xe9;48\xa0200;31/01/2028;1\xa0289,50 \x80\r\n",
		"German": "\ufeff" + columns + "1;3.2.27 14:30;EXEMPLE, Zoe;0033 639981234;" + strings.ToLower(vin) +
			";\"Vidange\r\nd'été\";48.200,00;31.01.2028;1.289,50\r\n",
		"American, with a title": "Workshop export\n\n" +
			"ID,Date,First name,Last name,Phone,VIN,Work,Mileage,Due,Amount,Currency\n" +
			"1,2/3/2027 2:30 PM,Zoé,Exemple,'+33639981234," + vin + `,Vidange d'été,"48,200 km",1/31/2028,"1,289.5",eur`,
		"month names": columns + "1;3 février 2027;Zoé Exemple;0639981234;" + vin +
			";Vidange d'été;48200;31-Jan-28;€1289.50",
	} {
		result, err := f.TryImport(afterSales, "service", file)
		if err != nil || result.Counts != (factimport.Counts{Unchanged: 1}) {
			t.Errorf("%s: %+v, %v", name, result.Counts, err)
		}
	}
}

func TestBadFileNamesTheRowAndChangesNothing(t *testing.T) {
	f := profilestest.New(t)
	f.AddCustomer(customers.Contact{Name: "Never handed over"})
	const valid = "id,date,name,email,customer,customer_id,vin,mileage,amount\n1,2027-01-04,Odile,,,,,,\n"
	for row, want := range map[string]i18n.Message{
		",2027-01-04,Marc,,,,,,":          inRow3("id", "problem", i18n.M("form.required")),
		"1,2027-01-04,Marc,,,,,,":         inRow3("id", "problem", i18n.M("factimport.error.repeated")),
		"1.2E+15,2027-01-04,Marc,,,,,,":   inRow3("id", "problem", i18n.M("parts.error.rounded")),
		"2,,Marc,,,,,,":                   inRow3("date"),
		"2,2027-02-30,Marc,,,,,,":         inRow3("date"),
		"2,03/04/2027,Marc,,,,,,":         inRow3("date", "problem", i18n.M("factimport.error.date_order")),
		"2,46000,Marc,,,,,,":              inRow3("date"),
		"2,2027-01-04,Marc,marc,,,,,":     inRow3("email"),
		"2,2027-01-04,,m@a.example,,,,,":  inRow3("name"),
		"2,2027-01-04,,,,C-9,,,":          inRow3("name"),
		"2,2027-01-04,,,1,,,,":            inRow3("customer", "problem", i18n.M("identity.error.number")),
		"2,2027-01-04,,,99,,,,":           inRow3("customer", "problem", i18n.M("identity.error.number")),
		"2,2027-01-04,Marc,,,,VF1,,":      inRow3("vin"),
		"2,2027-01-04,Marc,,,,,4.5,":      inRow3("mileage"),
		"2,2027-01-04,Marc,,,,,300 ft,":   inRow3("mileage"),
		"2,2027-01-04,Marc,,,,,,1.250":    inRow3("amount"),
		"2,2027-01-04,Marc,,,,,,,surplus": i18n.M("form.table.row", "row", "3"),
	} {
		if _, err := f.TryImport(afterSales, "service", valid+row); !form.Reports(err, want) {
			t.Errorf("%s: got %v, want %s", row, err, want)
		}
	}
	for file, want := range map[string]string{
		"id,date,name,score\n1,2027-01-04,Odile,3": `"score" is unknown`,
		"id,name\n1,Odile":                         `"date" is missing`,
	} {
		if _, err := f.TryImport(afterSales, "service", file); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: got %v, want %s", file, err, want)
		}
	}
	rowCount := i18n.M("form.table.rows", "limit", 5000)
	for file, want := range map[string]i18n.Message{
		"id,date,name": rowCount,
		"id,date\n" + strings.Repeat("1,2\n", factimport.MaxRows+1): rowCount,
		strings.Repeat(" ", factimport.MaxFileBytes+1):              i18n.M("form.file_too_large"),
	} {
		if _, err := f.TryImport(afterSales, "service", file); !form.Reports(err, want) {
			t.Errorf("%.40q: got %v, want %s", file, err, want)
		}
	}
	f.Want("count(*)", "customers", "1")
	for _, table := range []string{"facts", "fact_imports", "imported_rows", "function_customers"} {
		f.Want("count(*)", table, "0")
	}
}

func TestEachFunctionSuppliesOnlyItsOwnKinds(t *testing.T) {
	f := profilestest.New(t)
	owners := map[string]authz.Function{
		"survey": "intelligence", "campaign": "marketing", "loyalty": "loyalty", "service": "aftersales",
		"online_order": "commerce", "insurance": "insurance", "subscription": "connected", "finance": "finance",
		"sale": "sales", "incentive": "sales", "study": "research",
	}
	for kind := range facts.Kinds {
		file := "id,date,name,email\n1,2027-01-04,Odile,odile@owner.example"
		if kind == "study" || kind == "incentive" {
			if _, err := f.TryImport(profilestest.Admin, kind, file); err == nil {
				t.Errorf("a %s was tied to a person", kind)
			}
			file = "id,date,title\n1,2027-01-04,Spring"
		}
		for _, role := range slices.Concat(authz.AssignableRoles(), authz.PortalRoles) {
			by := authz.Principal{Role: role}
			_, importErr := f.TryImport(by, kind, file)
			_, listErr := f.Imports.Facts(t.Context(), by, kind, "")
			want := role == owners[kind].Role() || role == authz.Administrator
			if (importErr == nil) != want || (listErr == nil) != want {
				t.Errorf("%s as %s: %v, %v", kind, role, importErr, listErr)
			}
		}
	}
	f.Want("count(*), count(customer), count(DISTINCT customer)", "facts", "11 9 1")
	imports, err := f.Imports.Imports(t.Context(), afterSales, "")
	if f.Must(err); len(imports.Items) != 2 || imports.Items[0].Kind != "service" {
		t.Errorf("AfterSales sees %+v", imports.Items)
	}
	request := factimport.Request{Key: "1", Kind: factimport.Consents, Source: "crm", Function: authz.Sales}
	if _, err := f.Imports.Import(t.Context(), afterSales, request, nil); !errors.Is(err, authz.ErrForbidden) {
		t.Errorf("reporting consents for another function: %v", err)
	}
}

func TestRepeatsCorrectionsAndErasure(t *testing.T) {
	f := profilestest.New(t)
	const header, odile, marc = "id,date,name,work", "1,2027-01-04,Odile,Oil", "2,2027-01-04,Marc,Oil"
	send := func(lines ...string) (factimport.Result, error) {
		request := factimport.Request{Key: "first", Kind: "service", Source: " CRM"}
		return f.Imports.ImportFile(t.Context(), afterSales, request, []byte(strings.Join(lines, "\n")))
	}
	first, err := send(header, odile, marc)
	f.Must(err)
	wantCounts(t, f.Import(afterSales, "service", header, marc, odile), factimport.Counts{Unchanged: 2})
	wantCounts(t, f.Import(afterSales, "service", header, odile, "2,2027-01-04,Marc,Tyres"),
		factimport.Counts{Stored: 1, Unchanged: 1})

	// A late retry of the first request must not undo the correction.
	if again, err := send(header, odile, marc); err != nil || again.Import != first.Import {
		t.Errorf("the retry gave %+v, %v", again, err)
	}
	if _, err := send(header, odile); fault.Code(err) != "desk_conflict" {
		t.Errorf("reusing the key: %v", err)
	}
	f.Want("customer, fields ->> 'work', import_id", "facts ORDER BY customer", "1 Oil 1, 2 Tyres 3")

	f.Must(f.Customers.Erase(t.Context(), profilestest.Admin, 1))
	result := f.Import(afterSales, "service", header, odile, "2,2027-01-04,Marc,Tyres")
	wantCounts(t, result, factimport.Counts{Unchanged: 1, Erased: 1})
	if !slices.Equal(result.Customers, []int64{0, 2}) {
		t.Errorf("the rows have the customers %v", result.Customers)
	}
	f.Want("name", "customers", "Marc")
	f.Want("count(*), count(digest)", "fact_imports", "4 0")
	f.Want("count(*), count(person)", "imported_rows", "2 1")
}

func TestReportedConsents(t *testing.T) {
	f := profilestest.New(t)
	report := func(rows ...string) (factimport.Result, error) {
		lines := []string{"id,date,purpose,channels,granted,expires,wording,customer_id,name"}
		for i, row := range rows {
			lines = append(lines, fmt.Sprintf("%d,%s,Call me,C-1,Odile", i, row))
		}
		return f.TryImport(afterSales, factimport.Consents, lines...)
	}
	const grant = "2027-02-01,service,email phone,yes,2028-02-01"
	for i, step := range []struct {
		row    string
		stored int64
		want   string
	}{
		{grant, 1, "email 2028-02-01, phone 2028-02-01"},
		{grant, 0, "email 2028-02-01, phone 2028-02-01"},
		{"2027-02-01,service,phone,yes,2030-01-01", 0, "email 2028-02-01, phone 2028-02-01"},
		{"2027-01-15,service,phone,no,", 0, "email 2028-02-01, phone 2028-02-01"},
		{"01.02.2027,Service,Phone,FALSCH,01.02.2028", 1, "email 2028-02-01, phone"},
		{grant, 0, "email 2028-02-01, phone"},
		{"2027-02-02,service,phone,yes,2027-02-20", 1, "email 2028-02-01, phone 2027-02-20"},
	} {
		result, err := report(step.row)
		if f.Must(err); result.Stored != step.stored {
			t.Errorf("step %d stored %d rows", i, result.Stored)
		}
		f.Want("channel, iif(granted, date(expires_at / 1000, 'unixepoch'), NULL)", "consents", step.want)
	}
	states, err := f.Consent.States(t.Context(), profilestest.Admin, 1)
	f.Must(err)
	s := states[0]
	if s.Wording != "Call me" || s.Source != "crm" || s.Supplier != authz.AfterSales || s.Day != "2027-02-01" {
		t.Errorf("the consent is %+v", s)
	}

	// The customer withdraws on the desk, and the function's next file does not know of this.
	f.Decide(1, consent.ServiceCare, 0, consent.Channels...)
	_, err = report(grant, "2027-03-01,service,post,yes,2028-02-01")
	f.Must(err)
	for row, column := range map[string]string{
		"2027-03-03,service,post,yes,2028-02-01": "date",
		"2027-03-01,gossip,post,yes,2028-02-01":  "purpose",
		"2027-03-01,service,fax,yes,2028-02-01":  "channels",
		"2027-03-01,service,post,,2028-02-01":    "granted",
		"2027-03-01,service,post,yes,":           "expires",
		"2027-03-01,service,post,yes,2027-01-01": "expires",
	} {
		_, err := report("2027-03-01,marketing,post,yes,2028-02-01", row)
		if !form.Reports(err, inRow3(column)) {
			t.Errorf("%s: %v", row, err)
		}
	}
	f.Want("count(*), sum(granted)", "consents", "3 0")
}

func BenchmarkLargestImport(b *testing.B) {
	f := profilestest.New(b)
	for round := 0; b.Loop(); round++ {
		lines := []string{"id,date,customer_id,name,email,phone,work,amount"}
		for i := round * factimport.MaxRows; len(lines) <= factimport.MaxRows; i++ {
			lines = append(lines, fmt.Sprintf("%d,2027-01-04,%[1]d,Odile N%[1]d,%[1]d@a.example,06%08[1]d,Oil,89.50", i))
		}
		f.Import(afterSales, "service", lines...)
	}
}

// inRow3 returns the error of a cell in the third row, with any further arguments.
func inRow3(column string, args ...any) i18n.Message {
	return i18n.M("form.table.cell", append([]any{"row", 3, "column", column}, args...)...)
}
