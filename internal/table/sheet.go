package table

import (
	"encoding/xml"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// convert returns a sheet's rows, up to lastRow, as CSV. Line numbers in the CSV equal the sheet's row numbers. The
// CSV is several times smaller than the XML, and faster to reread.
func (b *workbook) convert(s sheet, lastRow int) (*text, error) {
	w := &sheetWriter{book: b, lastRow: lastRow}
	if err := b.tokens(s.part, w.add); err != nil {
		return nil, err
	}
	return &text{file: fromBytes(append(w.out, '\n')), name: "utf-8"}, nil
}

// sheetWriter converts the XML tokens of a sheet to CSV.
type sheetWriter struct {
	book    *workbook
	lastRow int
	out     []byte

	row, column int // position of the current cell, from 1
	commas      int // delimiters written in the current row
	cell        xml.StartElement
	hasFormula  bool
	content     cellContent
}

func (w *sheetWriter) add(token xml.Token) error {
	w.content.add(token)
	switch e := token.(type) {
	case xml.StartElement:
		switch e.Name.Local {
		case "row":
			return w.startRow(attribute(e, "r"))
		case "c":
			w.cell, w.hasFormula = e, false
			return w.startCell(attribute(e, "r"))
		case "f":
			w.hasFormula = true
		}
	case xml.EndElement:
		if e.Name.Local == "c" {
			return w.endCell()
		}
	}
	return nil
}

func (w *sheetWriter) startRow(reference string) error {
	row := w.row + 1
	if reference != "" {
		row, _ = strconv.Atoi(reference)
	}
	switch {
	case row <= w.row:
		return fmt.Errorf("row %.20q is out of order", reference)
	case row > maxLines:
		return tooLarge("the sheet has more than %d rows", MaxRows)
	case row > w.lastRow:
		return io.EOF
	}
	w.out = append(w.out, strings.Repeat("\n", row-max(w.row, 1))...)
	w.row, w.column, w.commas = row, 0, 0
	return nil
}

func (w *sheetWriter) startCell(reference string) error {
	column := w.column + 1
	letters := strings.TrimRight(reference, "0123456789")
	if letters != "" {
		column = 0
		for _, letter := range []byte(letters) {
			column = column*26 + int(letter-'A') + 1
		}
	}
	if column <= w.column || len(letters) > 3 {
		return fmt.Errorf("cell %.20q is out of order", reference)
	}
	w.column = column
	return nil
}

// escapeCell prepares text for a quoted CSV field on one line.
var escapeCell = strings.NewReplacer(`"`, `""`, "\r", " ", "\n", " ", "_x000D_", "", "_x000A_", " ")

func (w *sheetWriter) endCell() error {
	value, err := w.value(w.content.take())
	if err != nil || value == "" {
		return err
	}
	for ; w.commas < w.column-1; w.commas++ {
		w.out = append(w.out, ',')
	}
	if strings.ContainsAny(value, "\",\r\n_") {
		value = `"` + escapeCell.Replace(value) + `"`
	}
	if w.out = append(w.out, value...); len(w.out) > maxSheetBytes {
		return tooLarge("the sheet has more than %d MiB of text", maxSheetBytes>>20)
	}
	// Many cells can refer to the same long shared string, so the output can be far larger than the file.
	return checkExpansion(w.book.size, uint64(len(w.out)))
}

// value returns the text of the current cell.
func (w *sheetWriter) value(stored string) (string, error) {
	b := w.book
	switch cellType := attribute(w.cell, "t"); {
	case stored == "" && w.hasFormula && cellType != "str":
		return "#FORMULA NOT CALCULATED", nil // must not be mistaken for an empty cell
	case stored == "":
		return "", nil
	case cellType == "s":
		i, err := strconv.Atoi(stored)
		if err != nil || i < 0 || i >= len(b.offsets)-1 {
			return "", fmt.Errorf("shared string %.20q does not exist", stored)
		}
		return string(b.strings[b.offsets[i]:b.offsets[i+1]]), nil
	case cellType == "b":
		return strconv.FormatBool(stored != "0"), nil
	case cellType == "" || cellType == "n":
		var format cellFormat
		if style, _ := strconv.Atoi(attribute(w.cell, "s")); style >= 0 && style < len(b.formats) {
			format = b.formats[style]
		}
		return format.apply(stored, b.date1904), nil
	}
	return stored, nil
}

// cellContent collects the value of a cell or shared string, without formulas and phonetic guides.
type cellContent struct {
	text                []byte
	inValue, inPhonetic bool
}

func (c *cellContent) add(token xml.Token) {
	switch e := token.(type) {
	case xml.StartElement:
		c.inValue = e.Name.Local == "v" || e.Name.Local == "t"
		c.inPhonetic = c.inPhonetic || e.Name.Local == "rPh"
	case xml.EndElement:
		c.inValue = false
		c.inPhonetic = c.inPhonetic && e.Name.Local != "rPh"
	case xml.CharData:
		// Drop text beyond the limit, because the row will be rejected as too long anyway.
		if c.inValue && !c.inPhonetic && len(c.text) <= MaxRowBytes {
			c.text = append(c.text, e...)
		}
	}
}

func (c *cellContent) take() string {
	text := string(c.text)
	c.text = c.text[:0]
	return text
}
