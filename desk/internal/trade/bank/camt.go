package bank

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/html/charset"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/scalar"
)

type camtDocument struct {
	Statements []struct {
		Entries []camtEntry `xml:"Ntry"`
	} `xml:"BkToCstmrStmt>Stmt"`
}

type camtAmount struct {
	Value    string `xml:",chardata"`
	Currency string `xml:"Ccy,attr"`
}

type camtEntry struct {
	Amount    camtAmount `xml:"Amt"`
	Direction string     `xml:"CdtDbtInd"`
	Reversal  bool       `xml:"RvslInd"`
	Status    struct {
		Text string `xml:",chardata"` // until version 7
		Code string `xml:"Cd"`
	} `xml:"Sts"`
	Day       string       `xml:"BookgDt>Dt"`
	Time      string       `xml:"BookgDt>DtTm"`
	Reference string       `xml:"AcctSvcrRef"`
	Text      string       `xml:"AddtlNtryInf"`
	Details   []camtDetail `xml:"NtryDtls>TxDtls"`
}

type camtDetail struct {
	Amount    camtAmount `xml:"Amt"`
	OldAmount camtAmount `xml:"AmtDtls>TxAmt>Amt"` // version 2
	Direction string     `xml:"CdtDbtInd"`
	Reference string     `xml:"Refs>AcctSvcrRef"`
	EndToEnd  string     `xml:"Refs>EndToEndId"`
	Payer     string     `xml:"RltdPties>Dbtr>Pty>Nm"`
	OldPayer  string     `xml:"RltdPties>Dbtr>Nm"` // until version 7
	Text      []string   `xml:"RmtInf>Ustrd"`
	Documents []string   `xml:"RmtInf>Strd>RfrdDocInf>Nb"`
	Creditors []string   `xml:"RmtInf>Strd>CdtrRefInf>Ref"`
	Return    *struct{}  `xml:"RtrInf"`
}

// maxElements limits the memory that decoding needs.
const maxElements = 500_000

func readCamt(data []byte) (File, error) {
	if bytes.Count(data, []byte("<")) > 2*maxElements {
		return File{}, form.Errors{"file": i18n.M("error.too_large")}
	}
	var document camtDocument
	decoder := xml.NewDecoder(bytes.NewReader(data))
	decoder.CharsetReader = charset.NewReaderLabel
	err := decoder.Decode(&document)
	if err != nil || len(document.Statements) == 0 || decoder.Decode(new(struct{})) != io.EOF {
		return File{}, form.Errors{"file": i18n.M("billing.file.not_camt")}
	}
	file, line := File{Statement: true}, 0
	var problems form.Problems
	for _, statement := range document.Statements {
		for _, entry := range statement.Entries {
			transactions, errs := entry.transactions()
			if line+len(transactions) > MaxTransactions {
				return File{}, form.Errors{"file": i18n.M("form.table.rows", "limit", MaxTransactions)}
			}
			for column, problem := range errs {
				problems.Add(line+1, column, problem)
			}
			for _, t := range transactions {
				if line++; len(errs) == 0 {
					t.Line = line
					file.Transactions = append(file.Transactions, t)
				}
			}
		}
	}
	return file, problems.Err()
}

// transactions returns one transaction for each payment in an entry, which may be a batch.
func (e camtEntry) transactions() (all []Transaction, errs form.Errors) {
	errs = form.Errors{}
	booked, ok := e.Amount.signed(e.Direction)
	if !ok {
		errs["Amt"] = i18n.M("billing.bad_amount")
	}
	pending := strings.TrimSpace(cmp.Or(e.Status.Code, e.Status.Text)) != "BOOK"
	day := fmt.Sprintf("%.10s", strings.TrimSpace(cmp.Or(e.Day, e.Time)))
	if _, err := time.Parse(time.DateOnly, day); err != nil && !pending {
		errs["BookgDt"] = i18n.M("billing.bad_date")
	}
	if len(e.Details) == 0 {
		e.Details = []camtDetail{{}}
	}
	var sum int64
	for _, d := range e.Details {
		t := Transaction{
			Day: day, Amount: booked, Reference: joinText(cmp.Or(d.Reference, e.Reference)), Pending: pending,
			Reversal: e.Reversal || d.Return != nil,
		}
		text := slices.Concat([]string{d.Payer, d.OldPayer}, d.Text, d.Documents, d.Creditors)
		text = append(text, strings.TrimPrefix(d.EndToEnd, "NOTPROVIDED"))
		if len(e.Details) == 1 {
			text = append(text, e.Text)
		} else if t.Amount, ok = cmp.Or(d.Amount, d.OldAmount).signed(cmp.Or(d.Direction, e.Direction)); !ok || t.Amount.Currency != booked.Currency {
			errs["TxDtls"] = i18n.M("billing.file.batch")
		}
		t.Text, sum = joinText(text...), sum+t.Amount.Hundredths
		all = append(all, t)
	}
	if sum != booked.Hundredths {
		errs["TxDtls"] = i18n.M("billing.file.batch")
	}
	return all, errs
}

var (
	xmlDecimal   = regexp.MustCompile(`^(\d{0,13})(?:\.(\d{0,2})0*)?$`)
	currencyCode = regexp.MustCompile(`^[A-Z]{3}$`)
)

func (a camtAmount) signed(direction string) (scalar.Amount, bool) {
	match := xmlDecimal.FindStringSubmatch(strings.TrimSpace(a.Value))
	sign := map[string]int64{"CRDT": 1, "DBIT": -1}[strings.TrimSpace(direction)]
	if match == nil || match[0] == "" || sign == 0 || !currencyCode.MatchString(a.Currency) {
		return scalar.Amount{}, false
	}
	hundredths, err := strconv.ParseInt(match[1]+(match[2] + "00")[:2], 10, 64)
	return scalar.Amount{Hundredths: sign * hundredths, Currency: a.Currency}, err == nil
}
