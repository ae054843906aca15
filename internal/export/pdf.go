package export

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"codeberg.org/go-pdf/fpdf"
	"golang.org/x/image/font/gofont/gobold"
	"golang.org/x/image/font/gofont/goregular"
)

// Page geometry in millimetres, and font sizes in points.
const (
	margin      = 14.0
	lineHeight  = 4.6
	cellPadding = 2.4

	bodySize, headingSize, titleSize = 8.5, 12.0, 17.0

	fontFamily = "go"
)

// Document is the content of a PDF file.
type Document struct {
	Title     string
	Notes     []string // paragraphs below the title
	Tables    []Table
	Landscape bool
}

type pdfWriter struct {
	*fpdf.Fpdf
	width  float64 // page width between the margins
	bottom float64 // y coordinate below which no content is placed
}

// PDF renders a document on numbered A4 pages. Text wraps within its cell, and a table's header is repeated on each
// page.
func PDF(doc Document) ([]byte, error) {
	w := newPDFWriter(doc.Landscape)
	w.SetTitle(printable(doc.Title), true)
	w.paragraph(doc.Title, "B", titleSize)
	for _, note := range doc.Notes {
		w.paragraph(note, "", bodySize+1)
	}
	for _, t := range doc.Tables {
		w.table(t)
	}
	var out bytes.Buffer
	if err := w.Output(&out); err != nil {
		return nil, fmt.Errorf("write the PDF file: %w", err)
	}
	return out.Bytes(), nil
}

func newPDFWriter(landscape bool) pdfWriter {
	orientation := fpdf.OrientationPortrait
	if landscape {
		orientation = fpdf.OrientationLandscape
	}
	pdf := fpdf.New(orientation, "mm", "A4", "")
	// Each document gets its own copy of the fonts, so that concurrent exports share no buffer.
	pdf.AddUTF8FontFromBytes(fontFamily, "", slices.Clone(goregular.TTF))
	pdf.AddUTF8FontFromBytes(fontFamily, "B", slices.Clone(gobold.TTF))
	pdf.SetMargins(margin, margin, margin)
	pdf.SetAutoPageBreak(true, margin)
	pdf.SetDrawColor(190, 190, 190)
	pdf.SetFooterFunc(func() {
		pdf.SetY(-margin + 2)
		pdf.SetFont(fontFamily, "", bodySize)
		pdf.CellFormat(0, lineHeight, strconv.Itoa(pdf.PageNo()), "", 0, "R", false, 0, "")
	})
	pdf.AddPage()
	width, height := pdf.GetPageSize()
	return pdfWriter{Fpdf: pdf, width: width - 2*margin, bottom: height - margin}
}

// printable replaces characters whose width the PDF library cannot measure.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r != '\n' && unicode.IsSpace(r):
			return ' '
		case r != '\n' && !unicode.IsGraphic(r), r > 0xFFFF:
			return '?'
		}
		return r
	}, text)
}

func (w pdfWriter) paragraph(text, style string, size float64) {
	w.SetFont(fontFamily, style, size)
	w.MultiCell(0, size/2, printable(text), "", "L", false)
	w.Ln(1)
}

func (w pdfWriter) fits(lines int) bool { return w.GetY()+float64(lines)*lineHeight <= w.bottom }

type pdfColumn struct {
	width float64
	align string
}

func (w pdfWriter) table(t Table) {
	const minLinesWithHeading = 7
	if w.Ln(lineHeight); !w.fits(minLinesWithHeading) {
		w.AddPage()
	}
	if t.Name != "" {
		w.paragraph(t.Name, "B", headingSize)
	}
	columns := w.columns(t)
	header := func() {
		w.SetFont(fontFamily, "B", bodySize)
		w.row(columns, t.header(), func() {})
		w.SetFont(fontFamily, "", bodySize)
	}
	header()
	for _, row := range t.Rows {
		w.row(columns, row, header)
	}
}

// columns divides the page width among the columns. If the content is too wide, only the widest columns are
// narrowed.
func (w pdfWriter) columns(t Table) []pdfColumn {
	w.SetFont(fontFamily, "B", bodySize)
	columns := make([]pdfColumn, len(t.Columns))
	widen := func(column int, text string) {
		columns[column].width = max(columns[column].width, w.GetStringWidth(printable(text))+cellPadding)
	}
	for i, name := range t.Columns {
		for word := range strings.SplitSeq(name, " ") {
			widen(i, word)
		}
	}
	for _, row := range t.Rows {
		for i, cell := range row {
			if widen(i, cell.value); cell.isNumber() {
				columns[i].align = "R"
			}
		}
	}
	total := func(limit float64) (sum float64) {
		for _, c := range columns {
			sum += min(c.width, limit)
		}
		return sum
	}
	limit := w.width
	for total(limit) > w.width {
		limit *= 0.97
	}
	stretch := w.width / total(limit)
	for i := range columns {
		columns[i].width = min(columns[i].width, limit) * stretch
	}
	return columns
}

func (w pdfWriter) row(columns []pdfColumn, cells []Cell, afterPageBreak func()) {
	wrapped, height := make([][]string, len(columns)), 1
	for i, cell := range cells {
		wrapped[i] = w.SplitText(printable(cell.value), columns[i].width)
		height = max(height, len(wrapped[i]))
	}
	for line := range height {
		if !w.fits(1) || line == 0 && !w.fits(height) {
			w.AddPage()
			afterPageBreak()
		}
		for i, column := range columns {
			content := ""
			if line < len(wrapped[i]) {
				content = wrapped[i][line]
			}
			w.CellFormat(column.width, lineHeight, content, "", 0, column.align, false, 0, "")
		}
		w.Ln(lineHeight)
	}
	w.Line(margin, w.GetY(), margin+w.width, w.GetY())
}
