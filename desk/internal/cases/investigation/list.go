package investigation

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/internal/table"
)

// Limits of an uploaded list.
const (
	MaxRows      = 50_000
	maxClaims    = 50 // per vehicle
	maxReference = 64 // characters
)

// Claim is one row of an uploaded list, apart from its VIN.
type Claim struct {
	Reference string `json:"reference,omitempty"` // the uploader's own, such as a claim number
	Value     int64  `json:"value,omitempty"`     // the stated mileage; 0 if there is none
	Unit      string `json:"unit,omitempty"`      // KMT or SMI
	Day       string `json:"day,omitempty"`       // YYYY-MM-DD for which the mileage was stated
	Undated   bool   `json:"undated,omitempty"`   // the row has no date, so Day is the day of the upload
}

// listed is a vehicle with all its rows.
type listed struct {
	vin    string
	claims []Claim
}

// columns holds the position of each column in a list, or -1 if the list lacks it.
type columns struct {
	header                              []string
	vin, mileage, unit, date, reference int
}

func findColumns(header []string) (c columns, err error) {
	find := func(names table.Vocabulary) int {
		i := slices.IndexFunc(header, names.Matches)
		if i >= 0 && slices.ContainsFunc(header[i+1:], names.Matches) {
			err = fmt.Errorf("another column has the same meaning as %.40q", header[i])
		}
		return i
	}
	c = columns{
		header, find(table.VINColumn), find(table.ClaimedMileageColumn), find(table.UnitColumn),
		find(table.ClaimDateColumn), find(table.ClaimReferenceColumn),
	}
	if c.vin < 0 {
		return c, errors.New("there is no VIN column")
	}
	return c, err
}

// listReader converts the rows of one list.
type listReader struct {
	columns
	defaultUnit string
	order       scalar.Order
	today       time.Time
}

// readList parses a CSV or XLSX table with a VIN column. The unit applies to mileages for which the file gives none,
// and may be empty. Errors are form.Errors.
func readList(data []byte, unit string, today time.Time) ([]listed, error) {
	c, rows, err := readRows(data)
	if err != nil {
		return nil, err
	}
	r := listReader{columns: c, defaultUnit: unit, today: today}
	if c.mileage >= 0 {
		for _, word := range table.Words(c.header[c.mileage]) {
			r.defaultUnit = cmp.Or(scalar.Unit(word), r.defaultUnit)
		}
	}
	dates := make([]string, len(rows))
	for i, row := range rows {
		dates[i] = row.date
	}
	r.order = scalar.InferOrder(dates)

	var vehicles []listed
	positions := map[string]int{}
	for _, row := range rows {
		vin, err := authz.VehicleID(row.vin)
		if err != nil {
			return nil, r.invalid(row, c.vin, i18n.M("vehicle.invalid_vin"))
		}
		claim, err := r.claim(row)
		if err != nil {
			return nil, err
		}
		if _, seen := positions[vin]; !seen {
			positions[vin], vehicles = len(vehicles), append(vehicles, listed{vin: vin})
		}
		v := &vehicles[positions[vin]]
		if claim != (Claim{}) && !slices.Contains(v.claims, claim) {
			v.claims = append(v.claims, claim)
		}
		if len(v.claims) > maxClaims {
			return nil, r.invalid(row, c.vin, i18n.M("investigation.too_many_claims", "limit", maxClaims))
		}
	}
	return vehicles, nil
}

func readRows(data []byte) (c columns, all []entry, err error) {
	unreadable := func(err error) error {
		return form.Errors{"file": i18n.M("form.table.unreadable", "reason", err.Error())}
	}
	file, err := table.Open(bytes.NewReader(data))
	if err != nil {
		return c, nil, unreadable(err)
	}
	found, err := file.Find(table.Options{}, func(header []string) error {
		_, err := findColumns(header)
		return err
	})
	if err != nil {
		return c, nil, unreadable(err)
	}
	c, _ = findColumns(found.Header) // Find has accepted this header
	rows, err := found.Rows()
	if err != nil {
		return c, nil, unreadable(err)
	}
	for {
		switch row, err := rows.Next(); {
		case err == io.EOF && len(all) > 0:
			return c, all, nil
		case err == io.EOF, len(all) == MaxRows:
			return c, nil, form.Errors{"file": i18n.M("form.table.rows", "limit", MaxRows)}
		case err != nil:
			return c, nil, unreadable(err)
		case row.Err != nil:
			return c, nil, form.Errors{"file": i18n.M("form.table.row", "row", strconv.Itoa(row.Line))}
		default:
			all = append(all, c.entry(row))
		}
	}
}

// entry holds the cells of one row that are used. Other columns may hold personal data, and are ignored.
type entry struct {
	line                                int
	vin, mileage, unit, date, reference string
}

func (c columns) entry(row table.Row) entry {
	cell := func(column int) string {
		if column < 0 || column >= len(row.Cells) {
			return ""
		}
		return strings.Clone(row.Cells[column])
	}
	return entry{row.Line, cell(c.vin), cell(c.mileage), cell(c.unit), cell(c.date), cell(c.reference)}
}

func (r listReader) invalid(row entry, column int, problem i18n.Message) error {
	return form.CellError(row.line, r.header[column], problem)
}

func (r listReader) claim(row entry) (Claim, error) {
	claim := Claim{Reference: row.reference}
	if !form.IsText(claim.Reference, maxReference) {
		return claim, r.invalid(row, r.reference, i18n.M("investigation.too_long", "limit", maxReference))
	}
	if row.mileage == "" {
		return claim, nil
	}
	distance, ok := scalar.ParseDistance(row.mileage)
	if !ok {
		return claim, r.invalid(row, r.mileage, i18n.M("case.invalid_mileage"))
	}
	if distance.Value <= 1 || distance.Value == 999_999 { // exports use these values for "unknown"
		return claim, nil
	}
	unit := r.defaultUnit
	if typed := row.unit; typed != "" {
		unit = scalar.Unit(typed)
	}
	if claim.Value, claim.Unit = distance.Value, cmp.Or(distance.Unit, unit); claim.Unit == "" {
		return claim, r.invalid(row, r.mileage, i18n.M("investigation.no_unit"))
	}
	if row.date == "" {
		claim.Day, claim.Undated = r.today.Format(time.DateOnly), true
		return claim, nil
	}
	day, err := scalar.ParseDay(row.date, r.order)
	if err != nil || day > r.today.AddDate(0, 0, 1).Format(time.DateOnly) { // the extra day allows for time zones
		return claim, r.invalid(row, r.date, i18n.M("investigation.invalid_date"))
	}
	claim.Day = day
	return claim, nil
}
