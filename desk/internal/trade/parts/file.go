package parts

import (
	"cmp"
	"encoding/json"
	"fmt"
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
	Required: []string{"number"},
	Optional: []string{"name", "price", "fits", "superseded_by", "group", "unit", "oversized", "lead_days", "wear"},
	MaxRows:  maxParts,
}

// entry is a part during an import.
type entry struct {
	key    string
	detail string // Part as JSON; empty if the part is not listed
	id     int64  // 0 until the part is stored
	line   int    // 0 if the part is not in the file
}

// catalogueFile is the content of a file. The entries include invalid rows, so that later checks can report their
// problems too.
type catalogueFile struct {
	entries  []entry  // sorted by key
	absent   []string // the columns that the file lacks
	problems form.Problems
}

// parseCatalogue reads a file. If merge is true, it combines the rows that list one part for several models.
func parseCatalogue(data []byte, currency string, merge bool) (file catalogueFile, err error) {
	size := 0
	err = form.ReadTable(CatalogueLayout, data, func(row table.Record) error {
		if size == 0 {
			file.absent = slices.DeleteFunc(CatalogueLayout.Columns(), row.Has)
		}
		part, errs := parsePart(row, currency)
		detail, err := json.Marshal(part)
		if size += len(detail); size > maxDetailBytes {
			return form.Errors{"file": i18n.M("error.too_large")}
		}
		if errs["number"].IsZero() {
			file.entries = append(file.entries, entry{key: strings.Clone(Key(part.Number)), detail: string(detail), line: row.Line})
		}
		return cmp.Or(err, form.InRow(row.Line, errs))
	})
	if err := file.problems.Collect(err); err != nil {
		return catalogueFile{}, err
	}
	slices.SortFunc(file.entries, func(a, b entry) int { return cmp.Or(strings.Compare(a.key, b.key), a.line-b.line) })
	unique := file.entries[:0]
	for _, e := range file.entries {
		if len(unique) == 0 || unique[len(unique)-1].key != e.key {
			unique = append(unique, e)
		} else if err := file.problems.Collect(unique[len(unique)-1].absorb(e, merge)); err != nil {
			return catalogueFile{}, err
		}
	}
	file.entries = unique
	return file, nil
}

// absorb adds the models of a later row with the same number. The first row supplies the name.
func (e *entry) absorb(repeated entry, merge bool) error {
	const maxFits = 1000
	row := strconv.Itoa(e.line)
	if !merge {
		return form.CellError(repeated.line, "number", i18n.M("parts.error.duplicate", "row", row))
	}
	first, err := e.part()
	other, otherErr := repeated.part()
	if err := cmp.Or(err, otherErr); err != nil {
		return err
	}
	errs := form.Errors{}
	for _, column := range CatalogueLayout.Optional {
		if column != "name" && column != "fits" && first.cell(column) != other.cell(column) {
			errs[column] = i18n.M("parts.error.differs", "row", row)
		}
	}
	if len(first.Fits)+len(other.Fits) > maxFits {
		errs["fits"] = i18n.M("error.too_large")
	} else if (first.Fits == nil) != (other.Fits == nil) { // only one of the rows describes a universal part
		errs["fits"] = i18n.M("parts.error.differs", "row", row)
	}
	if len(errs) > 0 {
		return form.InRow(repeated.line, errs)
	}
	for _, f := range other.Fits {
		if !slices.Contains(first.Fits, f) {
			first.Fits = append(first.Fits, f)
		}
	}
	return e.setPart(first)
}

// part returns the zero Part if the entry is not listed.
func (e entry) part() (p Part, err error) {
	if e.detail == "" {
		return p, nil
	}
	if err := json.Unmarshal([]byte(e.detail), &p); err != nil {
		return p, fmt.Errorf("decode part %s: %w", e.key, err)
	}
	return p, nil
}

func (e *entry) setPart(p Part) error {
	detail, err := json.Marshal(p)
	e.detail = string(detail)
	return err
}

// inherit copies the value of one column from an earlier revision.
func (p *Part) inherit(column string, from Part) {
	switch column {
	case "name":
		p.Name = from.Name
	case "price":
		p.Price = from.Price
	case "fits":
		p.Fits = from.Fits
	case "superseded_by":
		p.Successor = from.Successor
	case "group":
		p.Group = from.Group
	case "unit":
		p.Unit = from.Unit
	case "oversized":
		p.Oversized = from.Oversized
	case "lead_days":
		p.LeadDays = from.LeadDays
	case "wear":
		p.Wear = from.Wear
	}
}

// cell returns the value of one column, as a file would state it.
func (p Part) cell(column string) string {
	switch column {
	case "name":
		return p.Name
	case "price":
		return fmt.Sprintf("%d.%02d", p.Price/100, p.Price%100)
	case "fits":
		var models []string
		for _, f := range p.Fits {
			years := strings.TrimSuffix(strings.Replace(fmt.Sprintf(":%d-%d", f.From, f.To), ":0-", ":-", 1), ":-0")
			models = append(models, f.Model+strings.Replace(years, "-0", "-", 1))
		}
		return strings.Join(models, " | ")
	case "superseded_by":
		return p.Successor
	case "group":
		return p.Group
	case "unit":
		return cmp.Or(p.Unit, Piece)
	case "oversized":
		return map[bool]string{true: "yes", false: "no"}[p.Oversized]
	case "lead_days":
		return strconv.FormatInt(p.LeadDays, 10)
	case "wear":
		return string(p.Wear)
	}
	return p.Number
}

var (
	unitCode     = regexp.MustCompile(`^([A-Z0-9]{2,3})?$`)
	yearRange    = regexp.MustCompile(`^([12]\d{3})? *([-–]?) *([12]\d{3})?$`)
	threePlaces  = regexp.MustCompile(`^\d+[.,]\d{3}$`) // 1.250 may be either 1.25 or 1250
	wearingParts = []string{string(FrontPads), string(RearPads), string(Battery), string(TractionBattery)}
)

func parsePart(row table.Record, currency string) (Part, form.Errors) {
	price, priceOK := scalar.ParseAmount(row.Get("price"), currency)
	fits, fitsOK := parseFitments(row.Get("fits"))
	oversized, oversizedOK := scalar.ParseBool(cmp.Or(row.Get("oversized"), "no"))
	lead, leadOK := scalar.ParseDecimal(cmp.Or(row.Get("lead_days"), defaultLeadDays), 0)
	p := Part{
		Number: row.Get("number"), Name: row.Get("name"), Price: price.Hundredths, Fits: fits,
		Unit: strings.ToUpper(row.Get("unit")), Group: strings.ToUpper(row.Get("group")),
		Successor: row.Get("superseded_by"), Oversized: oversized, LeadDays: lead, Wear: Wear(row.Get("wear")),
	}
	errs := form.Errors{}
	check := func(column string, valid bool, problem i18n.Message) {
		if !valid && row.Has(column) && errs[column].IsZero() {
			errs[column] = problem
		}
	}
	code := i18n.M("parts.error.text", "limit", maxCode)
	check("number", Key(p.Number) != "" && form.IsText(p.Number, maxCode), code)
	check("number", !scalar.IsRoundedOff(p.Number), i18n.M("parts.error.rounded"))
	check("name", p.Name != "" && form.IsText(p.Name, maxName), i18n.M("parts.error.text", "limit", maxName))
	check("price", priceOK && p.Price >= 0 && p.Price <= MaxPrice && !threePlaces.MatchString(row.Get("price")),
		i18n.M("form.invalid_amount"))
	check("price", price.Currency == currency, i18n.M("parts.error.choice", "choices", currency))
	check("fits", fitsOK, i18n.M("parts.error.example", "example", "Renault Clio:2019-2024 | Peugeot 2008"))
	check("superseded_by", form.IsText(p.Successor, maxCode), code)
	check("group", form.IsText(p.Group, maxCode), code)
	check("unit", unitCode.MatchString(p.Unit), i18n.M("parts.error.example", "example", "LTR"))
	check("oversized", oversizedOK, i18n.M("parts.error.choice", "choices", "yes, no"))
	check("lead_days", leadOK && lead >= 0 && lead <= MaxDays, i18n.M("parts.error.range", "min", 0, "max", MaxDays))
	check("wear", p.Wear == "" || slices.Contains(wearingParts, string(p.Wear)),
		i18n.M("parts.error.choice", "choices", wearingParts))
	return p, errs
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
