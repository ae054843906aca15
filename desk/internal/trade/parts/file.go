package parts

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/internal/table"
)

// Limits of a catalogue.
const (
	MaxFileBytes = 128 << 20
	MaxDays      = 365 // longest lead time or delivery time

	maxParts       = 1_000_000
	maxDetailBytes = 512 << 20 // total stored size of all parts in a file
	maxCode        = 32
	maxName        = 120

	defaultLeadDays = "10"
)

// CatalogueLayout is the layout of a catalogue file.
var CatalogueLayout = table.Layout{
	Required: []string{"number", "name", "price"},
	Optional: []string{"fits", "superseded_by", "group", "unit", "oversized", "lead_days", "wear"},
	MaxRows:  maxParts,
}

// entry is a part during an import.
type entry struct {
	key    string
	detail string // Part as JSON; empty if the part is not listed
	id     int64  // 0 until the part is stored
	line   int    // 0 if the part is not in the file
}

// parseCatalogue returns the parts in a file, sorted by key.
func parseCatalogue(data []byte, currency string) (entries []entry, err error) {
	size := 0
	err = form.ReadTable(CatalogueLayout, data, func(row table.Record) error {
		part, err := parsePart(row, currency)
		if err != nil {
			return err
		}
		detail, err := json.Marshal(part)
		if size += len(detail); size > maxDetailBytes {
			return form.Errors{"file": i18n.M("error.too_large")}
		}
		entries = append(entries, entry{key: strings.Clone(Key(part.Number)), detail: string(detail), line: row.Line})
		return err
	})
	if err != nil {
		return nil, err
	}
	slices.SortFunc(entries, func(a, b entry) int { return cmp.Or(strings.Compare(a.key, b.key), a.line-b.line) })
	for i := 1; i < len(entries); i++ {
		if entries[i].key == entries[i-1].key {
			problem := i18n.M("parts.error.duplicate", "row", strconv.Itoa(entries[i-1].line))
			return nil, form.CellError(entries[i].line, "number", problem)
		}
	}
	return entries, nil
}

var (
	unitCode     = regexp.MustCompile(`^([A-Z0-9]{2,3})?$`)
	yearRange    = regexp.MustCompile(`^([12]\d{3})? *([-–]?) *([12]\d{3})?$`)
	threePlaces  = regexp.MustCompile(`^\d+[.,]\d{3}$`) // 1.250 may be either 1.25 or 1250
	wearingParts = []string{string(FrontPads), string(RearPads), string(Battery), string(TractionBattery)}
)

func parsePart(row table.Record, currency string) (Part, error) {
	price, priceOK := scalar.ParseAmount(row.Get("price"), currency)
	fits, fitsOK := parseFitments(row.Get("fits"))
	oversized, oversizedOK := scalar.ParseBool(cmp.Or(row.Get("oversized"), "no"))
	lead, leadOK := scalar.ParseDecimal(cmp.Or(row.Get("lead_days"), defaultLeadDays), 0)
	p := Part{
		Number: row.Get("number"), Name: row.Get("name"), Price: price.Hundredths, Fits: fits,
		Unit: strings.ToUpper(row.Get("unit")), Group: strings.ToUpper(row.Get("group")),
		Successor: row.Get("superseded_by"), Oversized: oversized, LeadDays: lead, Wear: Wear(row.Get("wear")),
	}
	invalid := func(column string, problem i18n.Message) error { return form.CellError(row.Line, column, problem) }
	switch {
	case Key(p.Number) == "" || !form.IsText(p.Number, maxCode):
		return p, invalid("number", i18n.M("parts.error.text", "limit", maxCode))
	case scalar.IsRoundedOff(p.Number):
		return p, invalid("number", i18n.M("parts.error.rounded"))
	case p.Name == "" || !form.IsText(p.Name, maxName):
		return p, invalid("name", i18n.M("parts.error.text", "limit", maxName))
	case !priceOK || p.Price < 0 || p.Price > MaxPrice || threePlaces.MatchString(row.Get("price")):
		return p, invalid("price", i18n.M("form.invalid_amount"))
	case price.Currency != currency:
		return p, invalid("price", i18n.M("parts.error.choice", "choices", currency))
	case !fitsOK:
		return p, invalid("fits", i18n.M("parts.error.example", "example", "Renault Clio:2019-2024 | Peugeot 2008"))
	case !form.IsText(p.Successor, maxCode):
		return p, invalid("superseded_by", i18n.M("parts.error.text", "limit", maxCode))
	case !form.IsText(p.Group, maxCode):
		return p, invalid("group", i18n.M("parts.error.text", "limit", maxCode))
	case !unitCode.MatchString(p.Unit):
		return p, invalid("unit", i18n.M("parts.error.example", "example", "LTR"))
	case !oversizedOK:
		return p, invalid("oversized", i18n.M("parts.error.choice", "choices", "yes, no"))
	case !leadOK || lead < 0 || lead > MaxDays:
		return p, invalid("lead_days", i18n.M("parts.error.range", "min", 0, "max", MaxDays))
	case p.Wear != "" && !slices.Contains(wearingParts, string(p.Wear)):
		return p, invalid("wear", i18n.M("parts.error.choice", "choices", wearingParts))
	}
	return p, nil
}

// parseFitments parses a list of the form "MODEL:FROM-TO | ...". The colon is required, because a model name such as
// 2008 could otherwise be mistaken for a year.
func parseFitments(text string) (fits []Fitment, ok bool) {
	for item := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '|' || r == ';' }) {
		model, years, _ := strings.Cut(item, ":")
		match := yearRange.FindStringSubmatch(strings.TrimSpace(years))
		if match == nil || Key(model) == "" || !form.IsText(model, maxName) {
			return nil, false
		}
		f := Fitment{Model: strings.TrimSpace(model)}
		f.From, _ = strconv.ParseInt(match[1], 10, 64) // an absent year yields 0
		f.To, _ = strconv.ParseInt(match[3], 10, 64)
		if match[2] == "" && f.To == 0 {
			f.To = f.From
		}
		if f.To != 0 && f.To < f.From {
			return nil, false
		}
		fits = append(fits, f)
	}
	return fits, true
}
