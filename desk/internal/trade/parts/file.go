package parts

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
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

// Row is a row of an imported file.
type Row struct {
	Line    int
	cells   []string
	columns map[string]int
}

// Get returns a cell, or "" if the file lacks the column.
func (r Row) Get(column string) string {
	if i, ok := r.columns[column]; ok {
		return r.cells[i]
	}
	return ""
}

// Invalid returns the error for one of the row's cells.
func (r Row) Invalid(column string, problem i18n.Message) error {
	return form.Errors{"file": i18n.M("parts.error.cell", "row", strconv.Itoa(r.Line), "column", column, "problem", problem)}
}

// Layout describes the columns and size of a CSV or XLSX file.
type Layout struct {
	Required, Optional []string
	MaxRows            int
}

// match maps column names to their positions in the header. It rejects unknown columns, because the data in a
// misspelt column would otherwise be dropped silently.
func (l Layout) match(header []string) (map[string]int, error) {
	known, columns := slices.Concat(l.Required, l.Optional), map[string]int{}
	for i, cell := range header {
		name := strings.ReplaceAll(strings.ToLower(cell), " ", "_")
		if _, repeated := columns[name]; repeated || !slices.Contains(known, name) {
			return nil, fmt.Errorf("the column %.40q is unknown or repeated; expected %s", cell, table.QuoteNames(known))
		}
		columns[name] = i
	}
	for _, name := range l.Required {
		if _, ok := columns[name]; !ok {
			return nil, fmt.Errorf("the column %q is missing", name)
		}
	}
	return columns, nil
}

// Read calls visit for each row of a file. It reports a malformed file as form.Errors for the field "file".
func (l Layout) Read(data []byte, visit func(Row) error) error {
	unreadable := func(err error) error {
		return form.Errors{"file": i18n.M("parts.error.file", "reason", err.Error())}
	}
	file, err := table.Open(bytes.NewReader(data))
	if err != nil {
		return unreadable(err)
	}
	var columns map[string]int
	found, err := file.Find(table.Options{}, func(header []string) error {
		matched, err := l.match(header)
		if err == nil {
			columns = matched
		}
		return err
	})
	if err != nil {
		return unreadable(err)
	}
	rows, err := found.Rows()
	if err != nil {
		return unreadable(err)
	}
	for count := 0; ; count++ {
		row, err := rows.Next()
		switch {
		case err == io.EOF && count > 0:
			return nil
		case err == io.EOF || count == l.MaxRows:
			return form.Errors{"file": i18n.M("parts.error.lines", "limit", l.MaxRows)}
		case err != nil:
			return unreadable(err)
		case row.Err != nil:
			return unreadable(fmt.Errorf("row %d: %w", row.Line, row.Err))
		}
		if err := visit(Row{Line: row.Line, cells: row.Cells, columns: columns}); err != nil {
			return err
		}
	}
}

// CatalogueLayout is the layout of a catalogue file.
var CatalogueLayout = Layout{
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
	err = CatalogueLayout.Read(data, func(row Row) error {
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
			return nil, Row{Line: entries[i].line}.Invalid("number", problem)
		}
	}
	return entries, nil
}

var (
	unitCode     = regexp.MustCompile(`^([A-Z0-9]{2,3})?$`)
	yearRange    = regexp.MustCompile(`^([12]\d{3})? *([-–]?) *([12]\d{3})?$`)
	roundedOff   = regexp.MustCompile(`^\d[.,]\d+[eE]\+\d+$`) // a long number that a spreadsheet has damaged
	threePlaces  = regexp.MustCompile(`^\d+[.,]\d{3}$`)       // 1.250 may be either 1.25 or 1250
	truthValues  = map[string]bool{"": false, "no": false, "false": false, "0": false, "yes": true, "true": true, "1": true}
	wearingParts = []string{string(FrontPads), string(RearPads), string(Battery), string(TractionBattery)}
)

func parsePart(row Row, currency string) (Part, error) {
	price, priceOK := scalar.ParseAmount(row.Get("price"), currency)
	fits, fitsOK := parseFitments(row.Get("fits"))
	oversized, oversizedOK := truthValues[strings.ToLower(row.Get("oversized"))]
	lead, leadErr := strconv.ParseInt(cmp.Or(row.Get("lead_days"), defaultLeadDays), 10, 64)
	p := Part{
		Number: row.Get("number"), Name: row.Get("name"), Price: price.Hundredths, Fits: fits,
		Unit: strings.ToUpper(row.Get("unit")), Group: strings.ToUpper(row.Get("group")),
		Successor: row.Get("superseded_by"), Oversized: oversized, LeadDays: lead, Wear: Wear(row.Get("wear")),
	}
	switch {
	case Key(p.Number) == "" || !form.IsText(p.Number, maxCode):
		return p, row.Invalid("number", i18n.M("parts.error.text", "limit", maxCode))
	case roundedOff.MatchString(p.Number):
		return p, row.Invalid("number", i18n.M("parts.error.rounded"))
	case p.Name == "" || !form.IsText(p.Name, maxName):
		return p, row.Invalid("name", i18n.M("parts.error.text", "limit", maxName))
	case !priceOK || p.Price < 0 || p.Price > MaxPrice || threePlaces.MatchString(row.Get("price")):
		return p, row.Invalid("price", i18n.M("form.invalid_amount"))
	case price.Currency != currency:
		return p, row.Invalid("price", i18n.M("parts.error.choice", "choices", currency))
	case !fitsOK:
		return p, row.Invalid("fits", i18n.M("parts.error.example", "example", "Renault Clio:2019-2024 | Peugeot 2008"))
	case !form.IsText(p.Successor, maxCode):
		return p, row.Invalid("superseded_by", i18n.M("parts.error.text", "limit", maxCode))
	case !form.IsText(p.Group, maxCode):
		return p, row.Invalid("group", i18n.M("parts.error.text", "limit", maxCode))
	case !unitCode.MatchString(p.Unit):
		return p, row.Invalid("unit", i18n.M("parts.error.example", "example", "LTR"))
	case !oversizedOK:
		return p, row.Invalid("oversized", i18n.M("parts.error.choice", "choices", "yes, no"))
	case leadErr != nil || lead < 0 || lead > MaxDays:
		return p, row.Invalid("lead_days", i18n.M("parts.error.range", "min", 0, "max", MaxDays))
	case p.Wear != "" && !slices.Contains(wearingParts, string(p.Wear)):
		return p, row.Invalid("wear", i18n.M("parts.error.choice", "choices", wearingParts))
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
