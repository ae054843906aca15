package importer

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/internal/table"
)

// These patterns match the two cells that result when an unquoted number, such as 30,100 or 48,50, is split at its
// comma.
var (
	beforeThousands = regexp.MustCompile(`^[^0-9]{0,5}[1-9][0-9]{0,2}$`)
	afterThousands  = regexp.MustCompile(`^[0-9]{3}(\.[0-9]+)?[^0-9]{0,6}$`)
	beforeDecimals  = regexp.MustCompile(`^[^0-9]{0,5}[0-9]+([. ][0-9]{3})*$`)
	afterDecimals   = regexp.MustCompile(`^[0-9]{1,2}[^0-9]{0,4}$`)
)

// textColumn recognises columns that are not expected to hold a bare number.
var textColumn = table.NewVocabulary("note notes comment comments remark remarks description memo driver location "+
	"station tags bemerkung notiz kommentar remarque commentaire nota notas opmerking", "")

// shifts detects rows in which an unquoted delimiter has moved cells to the right. Such a row usually has too many
// cells, but it looks valid if its last cell is empty or omitted.
type shifts struct {
	*layout
	table   *table.Table
	numeric []int // columns of mileage, hours and cost

	// narrowest is the smallest number of cells in a well-formed row. It is larger than the header's width if every
	// row ends with a delimiter.
	narrowest int
	// These maps record whether the column after each numeric column holds numbers or text. Rows in which the number
	// may be split are ignored.
	nextIsNumber, nextIsText map[int]bool
}

func newShifts(l *layout, t *table.Table) *shifts {
	return &shifts{
		layout: l, table: t, narrowest: table.MaxColumns, nextIsNumber: map[int]bool{}, nextIsText: map[int]bool{},
		numeric: slices.Concat(l.columns[FieldValue], l.columns[FieldHours], l.columns[FieldCost]),
	}
}

func (s *shifts) observe(row table.Row) {
	s.narrowest = min(s.narrowest, row.Width)
	for _, i := range s.numeric {
		if i+1 == len(row.Cells) || s.nextIsNumber[i] || s.mayBeSplit(row.Cells, i) {
			continue
		}
		if _, err := scalar.ReadNumber(row.Cells[i+1]); err == nil {
			s.nextIsNumber[i] = true
		} else if row.Cells[i+1] != "" {
			s.nextIsText[i] = true
		}
	}
}

// mayBeSplit reports whether cells i and i+1 could be the halves of one number. In a file without work orders, a
// mileage split at its decimal comma is harmless, because the decimals would be discarded anyway.
func (s *shifts) mayBeSplit(cells []string, i int) bool {
	if s.table.Delimiter != ',' || i+1 >= len(cells) {
		return false
	}
	if afterThousands.MatchString(cells[i+1]) {
		return beforeThousands.MatchString(cells[i])
	}
	harmless := s.holds(i, FieldValue) && !s.mapping.orders()
	return !harmless && afterDecimals.MatchString(cells[i+1]) && beforeDecimals.MatchString(cells[i])
}

// check fails if a number in the row may be incomplete or may come from another column.
func (s *shifts) check(row table.Row) error {
	if s.table.Workbook {
		return nil
	}
	wider := row.Width > s.table.Width
	for _, i := range s.numeric {
		if (wider || s.expectsText(i)) && s.mayBeSplit(row.Cells, i) {
			return splitError(row.Cells, i)
		}
	}
	if !wider {
		return nil
	}
	// The extra cell may also come from a number that was split in an earlier column. However, if all rows have the
	// same width, the likelier cause is a trailing delimiter. Accept such a row if its mileage has four or more
	// digits, because a fragment of a split number would be shorter.
	uniform := row.Width == s.narrowest
	if uniform && !s.mapping.orders() && len(s.cell(row.Cells, FieldValue)) > 3 && scalar.IsDigits(s.cell(row.Cells, FieldValue)) {
		return nil
	}
	for _, i := range slices.Concat(s.unmapped, s.columns[FieldWorkType]) {
		switch {
		case i > slices.Max(s.numeric):
		case s.mayBeSplit(row.Cells, i):
			return splitError(row.Cells, i)
		case !uniform:
			return shiftError("the row has %d fields, but the header has %d: an unquoted delimiter may have shifted them",
				row.Width, s.table.Width)
		}
	}
	return nil
}

// expectsText reports whether column i+1 is unmapped and holds no numbers in other rows.
func (s *shifts) expectsText(i int) bool {
	return slices.Contains(s.unmapped, i+1) && !s.nextIsNumber[i] &&
		(s.nextIsText[i] || textColumn.Mentions(s.header[i+1]))
}

func splitError(cells []string, i int) error {
	return shiftError("the cells %.20q and %.20q look like one number with an unquoted comma", cells[i], cells[i+1])
}

func shiftError(format string, args ...any) error {
	return fault.New("import_row", "", fmt.Sprintf(format, args...)).
		WithHint("export the file with quotes, or add --confirm " + confirmColumns + " if the cells are right")
}
