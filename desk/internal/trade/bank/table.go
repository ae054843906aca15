package bank

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"golang.org/x/text/currency"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/internal/table"
)

// Mappable lists the columns whose headings a user can specify.
var Mappable = []string{"date", "amount", "text", "reference"}

// headings lists the known headings of each column, best first, as table.Words spells them.
var headings = map[string]string{
	"date": "date|booking date|transaction date|posting date|buchungstag|buchungsdatum|datum|date operation|" +
		"date d operation|date de comptabilisation|date comptable|data contabile|data operazione|data|value date|" +
		"date de valeur|valutadatum|wertstellung|data valuta",
	"amount": "amount|betrag|umsatz|montant|importo|value",
	"credit": "credit|credit amount|paid in|money in|haben|gutschrift|entrate|accrediti|avere",
	"debit":  "debit|debit amount|paid out|money out|soll|lastschrift|belastung|uscite|addebiti|dare",
	"direction": "direction|credit debit|debit credit|cdt dbt ind|credit debit indicator|soll haben|" +
		"soll haben kennzeichen|s h|d c|dc|dr cr|cr dr|sign|sens|segno",
	"type":      "type|transaction type",
	"status":    "status|state|statut|etat|stato",
	"currency":  "currency|ccy|wahrung|waehrung|devise|monnaie|divisa",
	"reference": "reference|transaction id|bank reference|referenz|riferimento",
	"text": "text|description|transaction description|remittance information|payment reference|details|memo|narrative|" +
		"verwendungszweck|buchungstext|libelle|libelle operation|motif|causale|descrizione|descrizione operazione",
	"invoice":  "invoice",
	"customer": "customer",
}

// The values of the columns direction, type and status.
var (
	debitWords  = table.NewVocabulary("d dr db dbit debit s soll dare out outgoing refund", "")
	creditWords = table.NewVocabulary("c cr crdt credit h haben a avere in incoming", "")
	bookedWords = table.NewVocabulary("book booked completed posted cleared settled paid gebucht comptabilise "+
		"contabilizzato eseguito", "umsatz")
	unbookedWords = table.NewVocabulary("pdng pending declined failed rejected cancelled reverted vorgemerkt attente "+
		"annule rejete annullato", "umsatz en")
	currencyWords = table.NewVocabulary("currency ccy wahrung waehrung devise divisa", "")
)

// header maps a file's headings to column names.
type header struct {
	chosen   map[string]string
	currency string // named in the heading of an amount, as in "Betrag (EUR)"
	ignored  []string
}

// splitHeading separates a trailing currency from a heading, and normalises the rest.
func splitHeading(heading string) (words, code string) {
	all := table.Words(strings.ReplaceAll(heading, "€", " eur"))
	if last := len(all) - 1; last > 0 {
		if unit, err := currency.ParseISO(strings.Replace(strings.TrimSuffix(all[last], "s"), "euro", "eur", 1)); err == nil {
			return strings.Join(all[:last], " "), unit.String()
		}
	}
	return strings.Join(all, " "), ""
}

func (h *header) rename(cells []string) []string {
	names, plain, codes := make([]string, len(cells)), make([]string, len(cells)), make([]string, len(cells))
	for i, cell := range cells {
		plain[i], codes[i] = splitHeading(cell)
	}
	assign := func(name string, matches func(i int) bool) {
		for i := range cells {
			if names[i] == "" && !slices.Contains(names, name) && matches(i) {
				names[i] = name
			}
		}
	}
	for _, name := range Mappable {
		if chosen := h.chosen[name]; chosen != "" {
			if assign(name, func(i int) bool { return strings.EqualFold(strings.TrimSpace(cells[i]), chosen) }); !slices.Contains(names, name) {
				return nil
			}
		}
	}
	for name, known := range headings {
		for heading := range strings.SplitSeq(known, "|") {
			assign(name, func(i int) bool { return plain[i] == heading })
		}
	}
	assign("currency", func(i int) bool { return currencyWords.Mentions(cells[i]) })
	if !slices.Contains(names, "amount") && !slices.Contains(names, "credit") {
		return nil
	}
	h.currency, h.ignored = "", nil
	for i, name := range names {
		if name == "amount" || name == "credit" {
			h.currency = cmp.Or(h.currency, codes[i])
		} else if name == "" && cells[i] != "" {
			h.ignored = append(h.ignored, cells[i])
		}
	}
	return names
}

func readTable(data []byte, defaultCurrency string, format Format) (file File, err error) {
	order, known := map[string]scalar.Order{"day_first": scalar.DayFirst, "month_first": scalar.MonthFirst}[format.Dates]
	if !known && format.Dates != "" {
		return file, form.Errors{"dates": i18n.M("parts.error.choice", "choices", "day_first, month_first")}
	}
	h := &header{chosen: format.Columns}
	layout := table.Layout{
		Required: []string{"date"}, Optional: slices.Collect(maps.Keys(headings)), Rename: h.rename,
		MaxRows: MaxTransactions, MayBeEmpty: true, IgnoreOthers: true,
	}
	var rows []table.Record
	var dates []string
	var problems form.Problems
	err = form.ReadTable(layout, data, func(row table.Record) error {
		rows, dates = append(rows, row), append(dates, row.Get("date"))
		return nil
	})
	if errs, ok := problems.Collect(err).(form.Errors); ok {
		return file, form.Errors{"file": i18n.M("billing.file.unreadable", "reason", errs["file"])}
	}
	if !known {
		order = scalar.InferOrder(dates)
	}
	for _, row := range rows {
		file.Statement = !row.Has("invoice") && !row.Has("customer")
		t, errs := parseRow(row, cmp.Or(h.currency, defaultCurrency), order)
		for _, column := range slices.Sorted(maps.Keys(errs)) {
			problems.Add(row.Line, column, errs[column])
		}
		if len(errs) == 0 {
			file.Transactions = append(file.Transactions, t)
		}
	}
	file.Ignored = h.ignored
	return file, problems.Err()
}

func parseRow(row table.Record, defaultCurrency string, order scalar.Order) (Transaction, form.Errors) {
	t := Transaction{
		Line: row.Line, Reference: joinText(row.Get("reference")), Text: joinText(row.Get("text")),
		Invoice: row.Get("invoice"), Customer: row.Get("customer"), Pending: unbookedWords.Matches(row.Get("status")),
	}
	errs := form.Errors{}
	if status := row.Get("status"); status != "" && !t.Pending && !bookedWords.Matches(status) {
		errs["status"] = i18n.M("parts.error.choice", "choices", "booked, pending")
	}
	var err error
	if t.Day, err = scalar.ParseDay(row.Get("date"), order); errors.Is(err, scalar.ErrDateOrder) {
		errs["date"] = i18n.M("billing.file.date_order")
	} else if err != nil && !t.Pending {
		errs["date"] = i18n.M("billing.bad_date")
	}
	t.Amount = parseAmount(row, defaultCurrency, errs)
	return t, errs
}

// parseAmount combines the columns that determine a row's signed amount.
func parseAmount(row table.Record, defaultCurrency string, errs form.Errors) (amount scalar.Amount) {
	read := func(column, text string) scalar.Amount {
		value, ok := scalar.ParseAmount(text, cmp.Or(row.Get("currency"), defaultCurrency))
		stated, _ := scalar.ParseAmount("0", row.Get("currency"))
		if !ok || row.Get("currency") != "" && value.Currency != stated.Currency {
			errs[column] = i18n.M("billing.bad_amount")
		}
		return value
	}
	if row.Has("amount") {
		amount = read("amount", row.Get("amount"))
	} else if debit := read("debit", cmp.Or(row.Get("debit"), "0")); debit.Hundredths == 0 {
		amount = read("credit", cmp.Or(row.Get("credit"), "0"))
	} else if amount = debit; read("credit", cmp.Or(row.Get("credit"), "0")).Hundredths != 0 {
		errs["debit"] = i18n.M("billing.bad_amount")
	} else {
		amount.Hundredths = min(debit.Hundredths, -debit.Hundredths)
	}
	switch direction := row.Get("direction"); {
	case direction == "-" || debitWords.Matches(direction) || debitWords.Matches(row.Get("type")):
		amount.Hundredths = min(amount.Hundredths, -amount.Hundredths)
	case direction != "" && (amount.Hundredths < 0 || direction != "+" && !creditWords.Matches(direction)):
		errs["direction"] = i18n.M("parts.error.choice", "choices", "credit, debit")
	}
	return amount
}
