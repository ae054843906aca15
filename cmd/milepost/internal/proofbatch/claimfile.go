package proofbatch

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/table"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/verify/judge"
)

// MaxClaimBytes limits the size of a table of claims.
const MaxClaimBytes = 16 << 20

// claimColumns recognises the column of each field by its name.
var claimColumns = []struct {
	field, what string
	names       table.Vocabulary
}{
	{importer.FieldVehicle, "VIN", table.VINColumn},
	{importer.FieldValue, "mileage", table.ClaimedMileageColumn},
	{importer.FieldEventTime, "date", table.ClaimDateColumn},
}

// ReadClaims reads a CSV or XLSX table with a VIN, a mileage and a date in each row. The mapping is that of an import,
// and may be nil. Columns that it does not name are recognised by their headers. A row that cannot be used is returned
// as an invalid claim.
func ReadClaims(data []byte, mapping *importer.Mapping, now time.Time) ([]Claim, error) {
	file, err := table.Open(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	var complete *importer.Mapping
	t, err := file.Find(table.Options{}, func(header []string) error {
		m, err := completeMapping(mapping, header)
		if err == nil {
			complete = m
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	claims, err := survey(t, complete)
	if err != nil {
		return nil, err
	}
	// The importer parses the dates and numbers, so that both accept the same notations. Nothing is signed.
	options := importer.Options{Author: "claims", Mapping: complete, Zone: time.UTC, Confirm: []string{"sentinel"}}
	reader, err := importer.NewReader(bytes.NewReader(data), options)
	if err != nil {
		return nil, err
	}
	var all []Claim
	for row, err := range reader.All() {
		if err != nil {
			return nil, err
		}
		c := claims[row.Line]
		c.Line = row.Line
		if err := c.fill(row, now); err != nil {
			c.Result, c.Error = claimInvalid, err.Error()
		}
		all = append(all, c)
	}
	if len(all) == 0 {
		return nil, fault.New("import_header", "", "the table lists no claim")
	}
	return all, nil
}

// completeMapping adds the columns that a mapping omits.
func completeMapping(given *importer.Mapping, header []string) (*importer.Mapping, error) {
	m := *cmp.Or(given, &importer.Mapping{})
	named := m.Columns
	m.Columns = map[string]string{}
	maps.Copy(m.Columns, named)
	for _, c := range claimColumns {
		found := slices.DeleteFunc(slices.Clone(header), func(name string) bool { return !c.names.Matches(name) })
		problem := "there is no " + c.what + " column"
		switch {
		case named[c.field] != "" && !slices.Contains(header, named[c.field]):
			problem = fmt.Sprintf("there is no column %q", named[c.field])
		case named[c.field] != "":
			continue
		case len(found) == 1:
			m.Columns[c.field] = found[0]
			continue
		case len(found) > 1:
			problem = fmt.Sprintf("the %s may be in any of the columns %s", c.what, table.QuoteNames(found))
		}
		return nil, fault.New("import_header", "", problem).
			WithHint("name the columns, such as --map vehicle=VIN,event_time=Date,value=Mileage,unit=km")
	}
	if i := slices.IndexFunc(header, table.UnitColumn.Matches); i >= 0 && m.Constants[importer.FieldUnit] == "" {
		m.Columns[importer.FieldUnit] = cmp.Or(named[importer.FieldUnit], header[i])
	}
	return &m, nil
}

// grouped matches a number whose thousands are separated by commas or by full stops.
var grouped = regexp.MustCompile(`^[1-9][0-9]{0,2}([.,])[0-9]{3}\b`)

// survey returns the VIN and reference of each row by its line, so that even an invalid row can be recognised. It also
// completes the mapping's decimal mark, because a claim never states a mileage to three decimal places.
func survey(t *table.Table, m *importer.Mapping) (map[int]Claim, error) {
	rows, err := t.Rows()
	if err != nil {
		return nil, err
	}
	vin := slices.Index(t.Header, m.Columns[importer.FieldVehicle])
	reference := slices.IndexFunc(t.Header, table.ClaimReferenceColumn.Matches)
	value := slices.Index(t.Header, m.Columns[importer.FieldValue])
	claims := map[int]Claim{}
	for {
		row, err := rows.Next()
		if err == io.EOF {
			return claims, nil
		}
		if err != nil {
			return nil, err
		}
		cell := func(i int) string {
			if i < 0 || i >= len(row.Cells) {
				return ""
			}
			return row.Cells[i]
		}
		c := Claim{VIN: cell(vin), Reference: cell(reference)}
		if subject, err := record.TypedVehicle(c.VIN); err == nil {
			c.VIN = strings.TrimPrefix(subject, record.VehicleSubject(""))
		}
		if match := grouped.FindStringSubmatch(cell(value)); match != nil {
			decimal := map[string]string{",": "point", ".": "comma"}[match[1]]
			if m.Decimal = cmp.Or(m.Decimal, decimal); m.Decimal != decimal {
				c.Error = fmt.Sprintf("the mileage %q separates thousands differently from the rest of the table", cell(value))
			}
		}
		claims[row.Line] = c
	}
}

func (c *Claim) fill(row importer.Row, now time.Time) error {
	if row.Err != nil {
		return row.Err
	}
	if c.Error != "" {
		return errors.New(c.Error)
	}
	d := row.Draft
	when, err := record.ParseTime(d.EventTime)
	if err != nil {
		return err
	}
	if d.Result != "read" || d.Value <= 1 || d.Value == 999_999 { // these values usually stand for "unknown"
		return errors.New("the row has no mileage")
	}
	date := when.Format(time.DateOnly)
	if date > now.UTC().AddDate(0, 0, 1).Format(time.DateOnly) { // the extra day allows for time zones
		return errors.New("the date is in the future")
	}
	c.value, c.when = judge.Value{Value: d.Value, Unit: d.Unit}, when
	c.VIN, c.Date, c.KM = string(d.VIN), date, new(judge.In("KMT", d.Value*judge.Length(d.Unit)))
	c.Result = claimNoFile
	return nil
}
