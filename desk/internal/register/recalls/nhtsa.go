package recalls

import (
	"archive/zip"
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

const (
	maxFileBytes     = 1 << 30 // after decompression
	maxRowBytes      = 64 << 10
	maxSelectedBytes = 64 << 20 // total size of the rows for the requested makes
	maxListed        = 2000     // maximum number of models, and of components, in one recall
)

// Indexes of the fields that are used.
const (
	fieldNumber      = 1
	fieldMake        = 2
	fieldModel       = 3
	fieldYear        = 4
	fieldComponent   = 6
	fieldType        = 10
	fieldAffected    = 11
	fieldDefect      = 19
	fieldConsequence = 20
	fieldRemedy      = 21
	fieldDoNotDrive  = 27
	fieldParkOutside = 28
)

// Recall combines the rows of one vehicle recall.
type Recall struct {
	Number      string   `json:"number"`
	Models      []Model  `json:"models"`
	Components  []string `json:"components"`
	Affected    int64    `json:"affected"` // 0 if unknown
	Defect      string   `json:"defect"`
	Consequence string   `json:"consequence"`
	Remedy      string   `json:"remedy"`
	DoNotDrive  bool     `json:"do_not_drive"`
	ParkOutside bool     `json:"park_outside"`
}

// Model is a model and model year of which some or all vehicles are recalled.
type Model struct {
	Name string `json:"name"` // make and model
	Year int    `json:"year"` // 0 if unknown
}

func (m Model) String() string {
	if m.Year == 0 {
		return m.Name
	}
	return fmt.Sprintf("%s %d", m.Name, m.Year)
}

// ModelNames lists the models with their years, in alphabetical order.
func (r Recall) ModelNames() (names []string) {
	for _, model := range r.Models {
		names = append(names, model.String())
	}
	slices.Sort(names)
	return names
}

// Warning returns NHTSA's safety advisories, followed by the possible consequence of the defect.
func (r Recall) Warning() string {
	text := r.Consequence
	if r.ParkOutside {
		text = "Park outside. " + text
	}
	if r.DoNotDrive {
		text = "Do not drive. " + text
	}
	return text
}

// readNHTSA returns the vehicle recalls for the given makes, keyed by recall number. It ignores recalls of equipment and
// tyres. Error codes: import_encoding, import_row, import_too_long.
func readNHTSA(data []byte, makes []string) (map[string]*Recall, error) {
	content, err := decompress(data)
	if err != nil {
		return nil, fault.New("import_encoding", "", "cannot open the archive").Because(err)
	}
	rows := bufio.NewScanner(content)
	rows.Buffer(nil, maxRowBytes)
	recalls, total, selected := map[string]*Recall{}, 0, 0
	for line := 1; rows.Scan(); line++ {
		row := rows.Text()
		// Unlike in CSV, quotation marks have no special meaning.
		fields := strings.Split(row, "\t")
		switch total += len(row) + 1; {
		case total > maxFileBytes || selected > maxSelectedBytes:
			return nil, fault.New("import_too_long", "", "the file has too many rows")
		case strings.TrimSpace(row) == "":
		case len(fields) != 27 && len(fields) != 29:
			err = fmt.Errorf("the row has %d fields instead of 27 or 29", len(fields))
		case wanted(fields, makes):
			selected += len(row)
			err = addRow(recalls, fields)
		}
		if err != nil {
			return nil, fault.New("import_row", fmt.Sprintf("line %d", line), err.Error())
		}
	}
	if err := rows.Err(); err != nil {
		return nil, fault.New("import_encoding", "", "the file is damaged or is not text").Because(err)
	}
	return recalls, nil
}

func decompress(data []byte) (io.Reader, error) {
	content := bytes.NewReader(data)
	if bytes.HasPrefix(data, []byte("\x1f\x8b")) {
		return gzip.NewReader(content)
	}
	if !bytes.HasPrefix(data, []byte("PK")) {
		return content, nil
	}
	archive, err := zip.NewReader(content, content.Size())
	if err != nil {
		return nil, err
	}
	if len(archive.File) != 1 {
		return nil, fmt.Errorf("it contains %d files instead of one", len(archive.File))
	}
	return archive.File[0].Open()
}

func wanted(fields, makes []string) bool {
	return strings.TrimSpace(fields[fieldType]) == "V" && slices.ContainsFunc(makes, func(name string) bool {
		return strings.EqualFold(strings.TrimSpace(name), strings.TrimSpace(fields[fieldMake]))
	})
}

func addRow(recalls map[string]*Recall, fields []string) error {
	text := func(index int) string { return clean(fields[index]) }
	number := text(fieldNumber)
	if _, err := record.SubjectClass(record.CampaignSubject(number)); err != nil {
		return fmt.Errorf("%.40q is not a valid recall number", number)
	}
	year, err := strconv.Atoi(cmp.Or(strings.TrimSuffix(text(fieldYear), "9999"), "0"))
	if err != nil {
		return fmt.Errorf("%.40q is not a valid model year", text(fieldYear))
	}
	r := cmp.Or(recalls[number], &Recall{Number: number})
	recalls[number] = r
	r.Models = appendNew(r.Models, Model{Name: text(fieldMake) + " " + text(fieldModel), Year: year})
	r.Components = appendNew(r.Components, text(fieldComponent))
	if len(r.Models) > maxListed || len(r.Components) > maxListed {
		return fmt.Errorf("recall %s has more than %d models or components", number, maxListed)
	}
	if affected, err := strconv.ParseInt(text(fieldAffected), 10, 64); err == nil {
		r.Affected = max(r.Affected, affected)
	}
	texts := map[int]*string{fieldDefect: &r.Defect, fieldConsequence: &r.Consequence, fieldRemedy: &r.Remedy}
	for index, longest := range texts {
		if candidate := text(index); len(candidate) > len(*longest) {
			*longest = candidate
		}
	}
	if len(fields) > fieldParkOutside {
		r.DoNotDrive = r.DoNotDrive || strings.EqualFold(text(fieldDoNotDrive), "yes")
		r.ParkOutside = r.ParkOutside || strings.EqualFold(text(fieldParkOutside), "yes")
	}
	return nil
}

func appendNew[T comparable](list []T, item T) []T {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}

// clean returns a field as one line of text that a record can contain.
func clean(field string) string {
	if !utf8.ValidString(field) {
		// Decoding cannot fail, because the decoder maps every byte to a character.
		field, _ = charmap.Windows1252.NewDecoder().String(field)
	}
	return strings.Join(strings.FieldsFunc(field, func(r rune) bool {
		return unicode.IsSpace(r) || jcs.Forbidden(r) || r == utf8.RuneError
	}), " ")
}
