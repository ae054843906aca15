package bank

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
)

func statement(t testing.TB) string {
	data, err := os.ReadFile("testdata/statement.xml")
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// summary lists the transactions of a file, followed by the positions of its problems.
func summary(data string, format Format) string {
	file, err := Read([]byte(data), "EUR", format)
	var lines []string
	for _, t := range file.Transactions {
		if t.Pending {
			t.Text = "pending"
		}
		lines = append(lines, joinText(t.Day, t.Amount.String(), t.Reference, t.Text))
	}
	if problems, ok := errors.AsType[*form.Problems](err); ok {
		for _, p := range problems.List {
			lines = append(lines, fmt.Sprint(p.Line, " ", p.Column))
		}
	} else if err != nil {
		return fault.Code(err)
	}
	return strings.Join(lines, "; ")
}

func TestFiles(t *testing.T) {
	camt := statement(t)
	const rest = "2026-12-22 -80.50 EUR B2 Rent INV-2026-00001; 120.00 EUR pending"
	const whole = "2026-12-21 240.00 EUR B1 Vans inv 2026 00001, INV-2026-00003; 2026-12-21 60.00 EUR B1 Thanks; " + rest
	version2 := strings.NewReplacer("<Cd>", "", "</Cd>", "", "<Pty>", "", "</Pty>", "",
		`<Amt Ccy="EUR">60</Amt>`, `<AmtDtls><TxAmt><Amt Ccy="EUR">60</Amt></TxAmt></AmtDtls>`)
	for _, test := range []struct {
		file   string
		format Format
		want   string
	}{
		{camt, Format{}, whole},
		{version2.Replace(camt), Format{}, whole},
		{strings.Replace(camt, ">60<", ">61<", 1), Format{}, rest + "; 1 TxDtls"},
		{camt + camt, Format{}, "field"},
		{"<Order/>", Format{}, "field"},
		{"Konto;DE00\n\nBuchungstag;Wertstellung;Verwendungszweck;Betrag (CHF)\n21.12.2026;22.12.2026;Miete;-1.200,50\n",
			Format{}, "2026-12-21 -1200.50 CHF Miete"},
		{"Date;Libellé;Débit euros;Crédit euros\n03/04/2026;VIR A;;12,00\n04/04/2026;CB B;7,50;\n",
			Format{Dates: "day_first"}, "2026-04-03 12.00 EUR VIR A; 2026-04-04 -7.50 EUR CB B"},
		{"date,amount,text\n03/04/2026,x,A\n", Format{}, "2 amount; 2 date"},
		{"date,amount,currency,Dr/Cr,status\n2026-01-02,5,CZK,DR,\n2026-01-02,5,EUR,X,\n2026-01-02,5,,CR,odd\n2026-01-02,5 EUR,CZK,,\n",
			Format{}, "2026-01-02 -5.00 CZK; 3 direction; 4 status; 5 amount"},
		{"Dag,Bedrag,Mededeling\n2026-01-02,5,A\n", Format{}, "field"},
		{"Dag,Bedrag,Mededeling\n2026-01-02,5,A\n",
			Format{Columns: map[string]string{"date": "dag", "amount": "Bedrag", "text": "Mededeling"}}, "2026-01-02 5.00 EUR A"},
	} {
		if got := summary(test.file, test.format); got != test.want {
			t.Errorf("%.70q:\n got %s\nwant %s", test.file, got, test.want)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(statement(f)))
	f.Add([]byte("date,amount,reference,invoice\n2026-05-04,12.50,T1,INV-2026-00001\n"))
	f.Add([]byte("date;credit;debit\n\"4.5.2026;1\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		file, err := Read(data, "EUR", Format{})
		if err != nil && fault.Code(err) != "field" || len(file.Transactions) > MaxTransactions {
			t.Fatalf("got %d transactions and the error %v", len(file.Transactions), err)
		}
		for _, transaction := range file.Transactions {
			if transaction.Amount.Currency == "" || transaction.Day == "" && !transaction.Pending {
				t.Errorf("accepted %+v", transaction)
			}
		}
	})
}
