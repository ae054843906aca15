package importer

import (
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/width"

	"github.com/milepost-log/milepost/certs/fault"
)

// layout relates the columns of a table to fields.
type layout struct {
	header   []string
	mapping  *Mapping
	preset   *Preset          // the recognised format; nil if the user's mapping is complete
	columns  map[string][]int // maps each field to the indexes of its columns
	unmapped []int            // indexes of the columns that no field uses
}

// newLayout applies the user's mapping, a preset or both to a header.
func newLayout(header []string, own *Mapping) (*layout, error) {
	l := &layout{header: header}
	base := &Mapping{}
	if own == nil {
		own = &Mapping{}
	}
	if !own.complete() {
		switch l.preset = recognise(header); {
		case l.preset == nil:
			return nil, fault.New("import_header", "", "the header does not match a known format").
				WithHint("map the columns, such as --map vehicle=car,event_time=date,value=odo,unit=mi")
		case l.preset.refuse != "":
			return nil, fault.New("import_header", "", l.preset.refuse).WithHint(l.preset.hint)
		}
		base = &l.preset.Mapping
	}
	l.mapping = own.over(base)
	var err error
	if l.columns, err = l.mapping.locate(header); err != nil {
		return nil, err
	}
	for i := range header {
		if !slices.ContainsFunc(fields, func(field string) bool { return l.holds(i, field) }) {
			l.unmapped = append(l.unmapped, i)
		}
	}
	return l, nil
}

// holds reports whether a column is mapped to a field.
func (l *layout) holds(column int, field string) bool {
	return slices.Contains(l.columns[field], column)
}

// hasColumn reports whether any column is mapped to a field.
func (l *layout) hasColumn(field string) bool { return len(l.columns[field]) > 0 }

// unmappedNames returns the names of the unmapped columns.
func (l *layout) unmappedNames() (names []string) {
	for _, i := range l.unmapped {
		if l.header[i] != "" {
			names = append(names, l.header[i])
		}
	}
	return names
}

// cell returns a field's text from a row. If the field is mapped to several columns, their cells are joined with
// spaces.
func (l *layout) cell(cells []string, field string) (text string) {
	for _, i := range l.columns[field] {
		if text != "" && cells[i] != "" {
			text += " "
		}
		text += cells[i]
	}
	return text
}

// cleanText converts full-width letters and digits to their ordinary forms.
func cleanText(cell string) string {
	if isASCII(cell) {
		return cell
	}
	return norm.NFC.String(width.Fold.String(cell))
}

func isASCII(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r >= utf8.RuneSelf })
}

func hasDigit(s string) bool { return strings.ContainsAny(s, "0123456789") }
