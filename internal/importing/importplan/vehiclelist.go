package importplan

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/internal/table"
	"github.com/milepost-log/milepost/record"
)

// maxListBytes limits the size of a list, after decompression.
const maxListBytes = 16 << 20

// ListedVehicle is one vehicle of a list.
type ListedVehicle struct {
	Text string // LABEL=VIN, or a VIN alone
	Line int
}

// ReadVehicleList reads a file of vehicles: lines of LABEL=VIN or of VINs alone, or any table with a VIN column. An
// empty list is an error. A line that may describe a vehicle is never dropped: it is returned with its line number, and
// the caller validates the VINs and detects duplicates.
func ReadVehicleList(path, labelColumn string) ([]ListedVehicle, error) {
	data, err := files.Read(path, maxListBytes)
	if err != nil {
		return nil, err
	}
	items, err := readList(bytes.NewReader(data), labelColumn)
	if err != nil {
		return nil, fault.New(fault.Code(err), path, err.Error()).WithHint(fault.Hint(err))
	}
	if len(items) == 0 {
		return nil, fault.New("usage", path, "the file lists no VIN").
			WithHint("list one vehicle per line, as LABEL=VIN or a VIN alone, or use a table with a VIN column")
	}
	return items, nil
}

// readList reads a list of vehicles. In a table, labels come from the first of these columns that exists: labelColumn,
// the registration plate, the vehicle name, or the first column other than the VIN.
func readList(in io.Reader, labelColumn string) ([]ListedVehicle, error) {
	file, err := table.Open(in)
	if err != nil {
		return nil, err
	}
	lines, err := file.Lines(table.Options{}, maxListBytes)
	if err != nil {
		return nil, err
	}
	t, err := file.Find(table.Options{}, matchHeader)
	switch {
	case errors.Is(err, table.ErrSeveralSheets):
		return nil, fault.New(fault.Code(err), "", err.Error()).WithHint("save the list as a workbook with one sheet")
	case fault.Code(err) == "import_header":
		return readLines(lines), nil
	case err != nil:
		return nil, err
	case !t.Workbook && !startsTable(lines[:min(t.Line, len(lines))]):
		return readLines(lines), nil
	}
	return readTable(t, labelColumn)
}

func matchHeader(cells []string) error {
	if !slices.ContainsFunc(cells, table.VINColumn.Matches) || slices.ContainsFunc(cells, resemblesVIN.MatchString) {
		return errors.New("there is no VIN column")
	}
	return nil
}

// startsTable reports whether the last of the lines is a real header, rather than a comment within a plain list.
func startsTable(lines []string) bool {
	first := table.SplitAny(lines[len(lines)-1])[0]
	return (first == "#" || !strings.HasPrefix(first, "#")) &&
		!slices.ContainsFunc(readLines(lines), func(item ListedVehicle) bool { return resemblesVIN.MatchString(item.Text) })
}

// resemblesVIN matches text that contains a vehicle identifier, even a mistyped one.
var resemblesVIN = regexp.MustCompile(`(?i)[a-z0-9]{10,}[0-9]|short/`)

// numberLabel matches a fleet number that looks like the start of a comment.
var numberLabel = regexp.MustCompile(`^#[0-9]+$`)

func isVIN(cell string) bool {
	_, err := record.TypedVehicle(cell)
	return err == nil && strings.ContainsAny(cell, "0123456789")
}

func readTable(t *table.Table, labelColumn string) (items []ListedVehicle, err error) {
	vin := slices.IndexFunc(t.Header, table.VINColumn.Matches)
	label := findLabel(t.Header, vin, labelColumn)
	rows, err := t.Rows()
	if err != nil {
		return nil, err
	}
	for {
		row, err := rows.Next()
		if err == io.EOF {
			return items, nil
		}
		if err != nil {
			return nil, err
		}
		isComment := strings.HasPrefix(row.Text, "#") && (row.Err != nil || !numberLabel.MatchString(row.Cells[0]))
		omitsTail := row.Width > max(vin, label) && row.Width < len(t.Header)
		switch {
		case isComment, slices.Equal(row.Cells, t.Header):
		case row.Err != nil && !omitsTail:
			return nil, fault.New("import_row", fmt.Sprintf("line %d", row.Line), row.Err.Error())
		case label >= 0 && row.Cells[label] != "":
			items = append(items, ListedVehicle{row.Cells[label] + "=" + row.Cells[vin], row.Line})
		default:
			items = append(items, ListedVehicle{row.Cells[vin], row.Line})
		}
	}
}

var labelNames = table.NewVocabulary("label name unit nickname", "no nr number id")

// findLabel returns the index of the label column, or -1.
func findLabel(header []string, vin int, preferred string) int {
	for _, matches := range []func(string) bool{
		func(name string) bool { return preferred != "" && strings.EqualFold(name, preferred) },
		table.PlateColumn.Matches,
		table.VehicleColumn.Matches,
		labelNames.Matches,
		func(string) bool { return true },
	} {
		for i, name := range header {
			if i != vin && matches(name) {
				return i
			}
		}
	}
	return -1
}

// readLines reads a list without a recognised header.
func readLines(lines []string) (items []ListedVehicle) {
	for i, line := range lines {
		line, _, _ = strings.Cut(line, "#")
		cells := table.SplitAny(line)
		isHeader := len(items) == 0 && len(cells) > 1 && !strings.ContainsAny(line, "0123456789=/")
		if table.CountFilled(cells) > 0 && !isHeader {
			items = append(items, ListedVehicle{itemText(strings.TrimSpace(line), cells), i + 1})
		}
	}
	return items
}

// itemText converts a line to LABEL=VIN or a VIN. If the line does not contain exactly one VIN, it is returned
// unchanged.
func itemText(line string, cells []string) string {
	vin := slices.IndexFunc(cells, isVIN)
	if vin < 0 || strings.Contains(line, "=") || slices.ContainsFunc(cells[vin+1:], isVIN) {
		return line
	}
	for i, label := range cells {
		if i != vin && label != "" {
			return label + "=" + cells[vin]
		}
	}
	return cells[vin]
}
