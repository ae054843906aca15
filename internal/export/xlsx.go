package export

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/xuri/excelize/v2"
)

// Built-in number formats, which spreadsheets display in the reader's locale.
const (
	twoDecimalsFormat = 2
	shortDateFormat   = 14
)

// workbook is a file under construction, with the IDs of its styles.
type workbook struct {
	file                  *excelize.File
	header, decimal, date int
}

// XLSX returns a workbook with one sheet per table.
func XLSX(tables []Table) (_ []byte, err error) {
	book := workbook{file: excelize.NewFile()}
	defer book.file.Close()
	if err := book.addStyles(); err != nil {
		return nil, fmt.Errorf("create the workbook's styles: %w", err)
	}
	for i, sheet := range splitSheets(tables, excelize.TotalRows-1) {
		if i == 0 {
			err = book.file.SetSheetName("Sheet1", sheet.Name)
		} else {
			_, err = book.file.NewSheet(sheet.Name)
		}
		if err == nil {
			err = book.fill(sheet)
		}
		if err != nil {
			return nil, fmt.Errorf("write the sheet %s: %w", sheet.Name, err)
		}
	}
	out, err := book.file.WriteToBuffer()
	if err != nil {
		return nil, fmt.Errorf("write the workbook: %w", err)
	}
	return out.Bytes(), nil
}

func (b *workbook) addStyles() (err error) {
	if b.header, err = b.file.NewStyle(&excelize.Style{Font: &excelize.Font{Bold: true}}); err != nil {
		return err
	}
	if b.decimal, err = b.file.NewStyle(&excelize.Style{NumFmt: twoDecimalsFormat}); err != nil {
		return err
	}
	b.date, err = b.file.NewStyle(&excelize.Style{NumFmt: shortDateFormat})
	return err
}

// splitSheets divides long tables and gives each part a valid, unique name: visits, visits_2 and so on.
func splitSheets(tables []Table, maxRows int) (sheets []Table) {
	taken := map[string]bool{}
	for _, t := range tables {
		words := strings.FieldsFunc(t.Name, func(r rune) bool { return strings.ContainsRune(` :\/?*[]'`, r) })
		base := fmt.Sprintf("%.28s", cmp.Or(strings.Join(words, " "), "table"))
		for start := 0; start == 0 || start < len(t.Rows); start += maxRows {
			name := base
			for n := 2; taken[strings.ToLower(name)]; n++ {
				name = fmt.Sprintf("%s_%d", base, n)
			}
			taken[strings.ToLower(name)] = true
			rows := t.Rows[start:min(start+maxRows, len(t.Rows))]
			sheets = append(sheets, Table{Name: name, Columns: t.Columns, Rows: rows})
		}
	}
	return sheets
}

func (b *workbook) fill(t Table) error {
	w, err := b.file.NewStreamWriter(t.Name)
	if err != nil {
		return err
	}
	frozenHeader := excelize.Panes{Freeze: true, YSplit: 1, TopLeftCell: "A2", ActivePane: "bottomLeft"}
	if err := w.SetPanes(&frozenHeader); err != nil {
		return err
	}
	var header []any
	for i, name := range t.Columns {
		header = append(header, excelize.Cell{StyleID: b.header, Value: name})
		if err := w.SetColWidth(i+1, i+1, t.characterWidth(i)); err != nil {
			return err
		}
	}
	if err := w.SetRow("A1", header); err != nil {
		return err
	}
	for i, row := range t.Rows {
		values := make([]any, len(row))
		for j, cell := range row {
			values[j] = b.convert(cell)
		}
		if err := w.SetRow(fmt.Sprintf("A%d", i+2), values); err != nil {
			return err
		}
	}
	return w.Flush()
}

// characterWidth sizes a column to its content, because a date or number that does not fit is displayed as ####.
func (t Table) characterWidth(column int) float64 {
	const padding, limit = 4, 60
	width := utf8.RuneCountInString(t.Columns[column])
	for _, row := range t.Rows {
		if column < len(row) {
			width = max(width, utf8.RuneCountInString(row[column].value))
		}
	}
	return float64(min(width+padding, limit))
}

// convert turns a Cell into a workbook cell. Parsing cannot fail, because the Cell constructors produce only valid
// values.
func (b *workbook) convert(cell Cell) excelize.Cell {
	switch {
	case cell.value == "":
		return excelize.Cell{}
	case cell.kind == integer:
		n, _ := strconv.ParseInt(cell.value, 10, 64)
		return excelize.Cell{Value: n}
	case cell.kind == decimal:
		n, _ := strconv.ParseFloat(cell.value, 64)
		return excelize.Cell{Value: n, StyleID: b.decimal}
	case cell.kind == date:
		day, _ := time.Parse(time.DateOnly, cell.value)
		return excelize.Cell{Value: day, StyleID: b.date}
	}
	return excelize.Cell{Value: cell.value}
}
