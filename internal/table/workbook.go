package table

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
)

// Limits of a workbook.
const (
	maxWorkbookBytes = 256 << 20 // compressed
	maxSheetBytes    = 192 << 20 // limit for one sheet's text, and for the shared strings
	maxTokenBytes    = 1 << 20   // limit for one XML token
	maxSheets        = 256
)

// workbook is an XLSX file (ECMA-376). This package parses the format itself, because the excelize library cannot
// stream a cell together with its style. The style is needed to distinguish a date from a number.
type workbook struct {
	archive  *zip.Reader
	size     uint64  // archive size in bytes
	expanded uint64  // bytes decompressed so far
	sheets   []sheet // the sheets that may be read; at least one
	date1904 bool
	formats  []cellFormat // by style index
	strings  []byte       // all shared strings, concatenated
	offsets  []uint32     // shared string i is strings[offsets[i]:offsets[i+1]]
}

type sheet struct{ name, part string }

// workbook opens the file as a workbook. It returns nil for a text file.
func (f *File) workbook(o Options) (*workbook, error) {
	head, err := f.head()
	switch isZip := bytes.HasPrefix(head, []byte("PK\x03\x04")); {
	case err != nil:
		return nil, err
	case bytes.HasPrefix(head, []byte("\xd0\xcf\x11\xe0")):
		return nil, unsupported("the file is an XLS or password-protected workbook")
	case !isZip && o.Sheet != "":
		return nil, fault.New("import_header", "", "a sheet is specified, but the file is not a workbook")
	case !isZip:
		return nil, nil
	}
	r, err := f.Reader()
	if err != nil {
		return nil, err
	}
	source, err := seekable(r)
	if err != nil {
		return nil, readError(err)
	}
	if source.Size() > maxWorkbookBytes {
		return nil, tooLarge("the workbook is larger than %d MiB", maxWorkbookBytes>>20)
	}
	b := &workbook{size: uint64(f.source.Size()), offsets: []uint32{0}}
	if b.archive, err = zip.NewReader(source, source.Size()); err != nil {
		return nil, unsupported("the workbook is damaged or incomplete").Because(err)
	}
	if b.part(workbookPart) == nil {
		return nil, unsupported("the file is a ZIP archive or a spreadsheet in a format other than XLSX")
	}
	return b, b.load(o.Sheet)
}

func unsupported(what string) *fault.Error {
	return fault.New("import_encoding", "", what).WithHint("save the sheet as CSV (UTF-8) or as XLSX without a password")
}

const workbookPart = "xl/workbook.xml"

func (b *workbook) part(name string) *zip.File {
	for _, f := range b.archive.File {
		if strings.EqualFold(strings.ReplaceAll(f.Name, `\`, "/"), name) {
			return f
		}
	}
	return nil
}

// load reads the list of sheets, the styles and the shared strings.
func (b *workbook) load(wanted string) error {
	byID, byType := map[string]string{}, map[string]string{}
	err := b.definitions("xl/_rels/workbook.xml.rels", func(e xml.StartElement) {
		target, absolute := strings.CutPrefix(attribute(e, "Target"), "/")
		if !absolute {
			target = path.Join("xl", target)
		}
		byID[attribute(e, "Id")], byType[path.Base(attribute(e, "Type"))] = target, target
	})
	if err != nil {
		return err
	}
	var names []string
	err = b.definitions(workbookPart, func(e xml.StartElement) {
		switch e.Name.Local {
		case "workbookPr":
			b.date1904 = b.date1904 || slices.Contains([]string{"1", "true"}, attribute(e, "date1904"))
		case "sheet":
			name, visible := attribute(e, "name"), cmp.Or(attribute(e, "state"), "visible") == "visible"
			names = append(names, name)
			if wanted == "" && visible || strings.EqualFold(name, wanted) {
				b.sheets = append(b.sheets, sheet{name, byID[attribute(e, "id")]})
			}
		}
	})
	switch {
	case err != nil:
		return err
	case len(b.sheets) == 0:
		return fault.New("import_header", "", fmt.Sprintf("the workbook has no sheet %.40q", wanted)).
			WithHint("its sheets are " + QuoteNames(names))
	case len(b.sheets) > maxSheets:
		return tooLarge("the workbook has more than %d sheets", maxSheets).WithHint("choose one with --sheet")
	}
	if name := cmp.Or(byType["styles"], "xl/styles.xml"); b.part(name) != nil {
		if err := b.loadStyles(name); err != nil {
			return err
		}
	}
	if name := cmp.Or(byType["sharedStrings"], "xl/sharedStrings.xml"); b.part(name) != nil {
		return b.loadStrings(name)
	}
	return nil
}

func (b *workbook) loadStyles(part string) error {
	custom, inCellStyles := map[string]cellFormat{}, false
	return b.definitions(part, func(e xml.StartElement) {
		switch id := attribute(e, "numFmtId"); e.Name.Local {
		case "numFmt":
			custom[id] = parseFormat(attribute(e, "formatCode"))
		case "cellXfs", "cellStyleXfs":
			inCellStyles = e.Name.Local == "cellXfs"
		case "xf":
			format, ok := custom[id]
			if !ok {
				format = builtinFormat(id)
			}
			if inCellStyles {
				b.formats = append(b.formats, format)
			}
		}
	})
}

func (b *workbook) loadStrings(part string) error {
	var content cellContent
	return b.tokens(part, func(token xml.Token) error {
		content.add(token)
		if end, ok := token.(xml.EndElement); ok && end.Name.Local == "si" {
			b.strings = append(b.strings, content.take()...)
			b.offsets = append(b.offsets, uint32(len(b.strings)))
		}
		if len(b.strings)+4*len(b.offsets) > maxSheetBytes {
			return tooLarge("the workbook has more than %d MiB of text", maxSheetBytes>>20)
		}
		return nil
	})
}

// definitions calls visit for each XML element of a small file in the archive.
func (b *workbook) definitions(part string, visit func(xml.StartElement)) error {
	const maxPartBytes = 32 << 20
	if f := b.part(part); f != nil && f.UncompressedSize64 > maxPartBytes {
		return tooLarge("the workbook has more than %d MiB of definitions", maxPartBytes>>20)
	}
	return b.tokens(part, func(token xml.Token) error {
		if e, ok := token.(xml.StartElement); ok {
			visit(e)
		}
		return nil
	})
}

// tokens calls visit for each XML token of a part, until visit returns io.EOF or another error.
func (b *workbook) tokens(part string, visit func(xml.Token) error) error {
	f := b.part(part)
	if f == nil {
		return damaged("workbook", fmt.Errorf("the part %.60q is missing", part))
	}
	// The declared sizes can be trusted, because archive/zip fails if a part is larger. Check the running total too,
	// because a zip bomb can contain overlapping parts.
	if err := cmp.Or(checkExpansion(f.CompressedSize64, f.UncompressedSize64),
		checkExpansion(b.size, b.expanded+f.UncompressedSize64)); err != nil {
		return err
	}
	r, err := f.Open()
	if err != nil {
		return damaged("workbook", err)
	}
	defer r.Close()
	limited := &io.LimitedReader{R: r}
	decoder := xml.NewDecoder(limited)
	defer func() { b.expanded += uint64(decoder.InputOffset()) }()
	for depth := 0; err == nil; {
		limited.N = maxTokenBytes
		var token xml.Token
		token, err = decoder.RawToken()
		switch token.(type) {
		case xml.StartElement:
			depth++
		case xml.EndElement:
			depth--
		}
		switch {
		case limited.N == 0:
			err = errors.New("an XML token is too long")
		case err == io.EOF && depth != 0:
			err = io.ErrUnexpectedEOF
		case err == nil:
			err = visit(token)
		}
	}
	if err == io.EOF {
		return nil
	}
	return damaged("workbook", err)
}

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// ErrSeveralSheets means that more than one sheet has the expected header. File.Find returns it wrapped.
var ErrSeveralSheets = errors.New("several sheets have the expected columns")

// find returns the table of the one sheet that has the header. Several such sheets are an error, because each may
// belong to a different vehicle.
func (b *workbook) find(match Matcher) (*Table, error) {
	var found *Table
	var chosen sheet
	var matching, others []string
	var firstErr error
	for _, s := range b.sheets {
		head, err := b.convert(s, maxPreamble)
		if err != nil {
			return nil, err
		}
		if t, err := head.find(match); err == nil {
			found, chosen, matching = t, s, append(matching, s.name)
		} else {
			firstErr, others = cmp.Or(firstErr, err), append(others, s.name)
		}
	}
	if found == nil {
		return nil, firstErr
	}
	if len(matching) > 1 {
		return nil, fault.New("import_header", "", QuoteNames(matching)).Because(ErrSeveralSheets).
			WithHint("choose one with --sheet NAME")
	}
	if len(others) > 0 {
		found.Notes = append(found.Notes, fmt.Sprintf("read the sheet %.40q, but not %s", chosen.name, QuoteNames(others)))
	}
	var err error
	found.Workbook = true
	found.text, err = b.convert(chosen, maxLines)
	return found, err
}
