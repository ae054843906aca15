package importer

import (
	"fmt"
	"io"
	"iter"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/table"
	"github.com/milepost-log/milepost/record"
)

// MaxRows is the maximum number of rows in one file.
const MaxRows = table.MaxRows

// Options configure a Reader.
type Options struct {
	Author  string   // name of the member that will sign; record IDs depend on it
	Mapping *Mapping // nil to recognise the format by its header
	// Vehicles gives the VIN for each label in the vehicle column. For a file without that column, it has a single
	// entry with the label "".
	Vehicles map[string]record.VIN
	Zone     *time.Location // zone of times without an offset; if nil, such times are rejected
	Confirm  []string       // checks that the user overrides: sentinel, vehicle, unit or columns
	Encoding string         // such as windows-1251; "" to detect it
	Sheet    string         // worksheet to read; "" selects the sheet that has the mapped columns
}

// Row is a draft, or the reason why a row was rejected. The rows of a work order are combined into one Row.
type Row struct {
	Line  int      // line of the file on which the row starts, counted from 1
	More  []int    // line numbers of the work order's other rows
	Draft Draft    // valid if Err is nil
	Err   error    // a *fault.Error whose Where gives the line and column
	Notes []string // how unclear values were interpreted
}

// Reader reads drafts from one file.
type Reader struct {
	*layout
	table    *table.Table
	options  Options
	vehicles *labels

	// Results of the first pass over the file (the survey).
	dates   dates
	numbers numbers
	signals *signals
	shifts  *shifts
	orders  orderGroups

	pass  pass
	seen  map[[16]byte]int32 // counts identical rows, so that each gets a distinct record ID
	ready []Row              // completed rows that Next has not returned yet
}

// NewReader locates the table in a file and makes the first pass over it. The file may be CSV, XLSX or DVSA JSON,
// optionally compressed with gzip. Input that does not support random access is copied into memory.
//
// If the file is unusable, the error code is import_encoding, import_header or import_too_long. If the options do
// not match the file, the code is import_mapping, import_zone or import_vehicle. Read errors are returned wrapped.
func NewReader(in io.Reader, o Options) (*Reader, error) {
	if !certs.ValidName(o.Author) {
		return nil, fault.New("import_mapping", "", "the author of the readings must be the name of a member")
	}
	for _, c := range o.Confirm {
		if !slices.Contains(confirmable, c) {
			return nil, fault.New("import_mapping", "", fmt.Sprintf("%.40q cannot be confirmed", c)).
				WithHint("`milepost record import --help` lists the checks")
		}
	}
	r := &Reader{options: o, vehicles: newLabels(o.Vehicles), seen: map[[16]byte]int32{}}
	for _, step := range []func() error{
		func() error { return r.findTable(in) },
		r.checkOptions,
		r.survey,
		func() error { return r.signals.resolveUnit() },
		r.startPass,
	} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	return r, nil
}

func (r *Reader) findTable(in io.Reader) error {
	file, err := table.Open(in)
	if err != nil {
		return err
	}
	if file, err = fromJSON(file); err != nil {
		return err
	}
	o := r.options
	r.table, err = file.Find(table.Options{Encoding: o.Encoding, Sheet: o.Sheet}, func(header []string) error {
		l, err := newLayout(header, o.Mapping)
		if err == nil {
			r.layout = l
		}
		return err
	})
	if err != nil {
		return err
	}
	r.signals, r.shifts = newSignals(r.layout, o.Confirm), newShifts(r.layout, r.table)
	return nil
}

// checkOptions rejects options that would cause every row to be rejected.
func (r *Reader) checkOptions() error {
	_, alone := r.options.Vehicles[""]
	switch hasColumn := r.hasColumn(FieldVehicle); {
	case hasColumn && alone:
		return fault.New("import_vehicle", "", fmt.Sprintf(
			"the file names its vehicles in the column %q, so each VIN needs a label", r.mapping.Columns[FieldVehicle])).
			WithHint("use NAME=VIN, with a name from that column")
	case !hasColumn && (!alone || len(r.options.Vehicles) != 1):
		return fault.New("import_vehicle", "", "no column is mapped to the vehicle, so one VIN is needed for all rows").
			WithHint("add --vehicle VIN, or vehicle=COLUMN to --map")
	}
	if r.mapping.orders() {
		if err := r.checkOrderMapping(); err != nil {
			return err
		}
	}
	if r.inUTC() {
		r.options.Zone = time.UTC
	}
	if r.options.Zone == nil && r.preset != nil && r.preset.zone != "" {
		var err error
		if r.options.Zone, err = ParseZone(r.preset.zone); err != nil {
			return err
		}
	}
	if p := r.mapping.Name; r.options.Zone == nil && p != "" && p != "milepost" {
		return fault.New("import_zone", "", "the times in this file have no zone").
			WithHint("name the zone of the place, such as Europe/London")
	}
	return nil
}

// inUTC reports whether the name of the time column specifies plain UTC, as opposed to an offset such as UTC+1.
func (r *Reader) inUTC() bool {
	name := r.mapping.Columns[FieldEventTime]
	return utcColumn.Mentions(name) && !hasDigit(name)
}

func (r *Reader) checkOrderMapping() error {
	given := func(field string) bool { return r.hasColumn(field) || r.mapping.Constants[field] != "" }
	for _, f := range []string{FieldServiceType, FieldWorkType, FieldPay} {
		if !given(f) {
			return fault.New("import_mapping", "", "a work order needs the field "+f).
				WithHint("add " + f + "=COLUMN to the mapping; service_type and pay may be one code for the whole file")
		}
	}
	if given(FieldCost) != given(FieldCurrency) {
		return fault.New("import_mapping", "", "cost and currency must be mapped together").
			WithHint("for example cost=Amount,currency=EUR")
	}
	code := r.mapping.Constants[FieldCurrency]
	if i := slices.Index(r.header, code); code != "" && i >= 0 && !r.holds(i, FieldCost) {
		return fault.New("import_mapping", "", "currency="+code+" may be a currency or the column of that name").
			WithHint("use currency=column:" + code + ", or rename the column")
	}
	return nil
}

// Mapping returns the mapping in use, including the parts that come from a preset.
func (r *Reader) Mapping() Mapping { return *r.mapping }

// Bytes returns the number of bytes consumed so far.
func (r *Reader) Bytes() int64 { return r.pass.rows.Position() }

// Notes describes how the file was interpreted: its format, its date and number notation, and any parts that were
// ignored.
func (r *Reader) Notes() []string {
	var notes []string
	add := func(format string, args ...any) { notes = append(notes, fmt.Sprintf(format, args...)) }
	if r.preset != nil && r.preset.Name != "milepost" {
		add("recognised as %s: its mileage is %q, its date %q",
			r.preset.Name, r.mapping.Columns[FieldValue], r.mapping.Columns[FieldEventTime])
	}
	if note := r.dates.note(); note != "" {
		add("%s", note)
	}
	if r.inUTC() {
		add("times are read as UTC, as the column %q specifies", r.mapping.Columns[FieldEventTime])
	}
	if r.numbers.thousandsOnly(&r.dates) {
		add("a %s in the mileage is read as a thousands separator, because the readings span several years",
			markName(r.numbers.mark))
	}
	if names := r.unmappedNames(); len(names) > 0 {
		add("columns that are not read: %s", table.QuoteNames(names))
	}
	return append(notes, r.table.Notes...)
}

// Skipped iterates over the rows that Next has skipped so far, such as subtotals. It yields each row's line number
// and the reason for skipping it.
func (r *Reader) Skipped() iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		for _, row := range r.pass.skipped {
			if !yield(row.line, row.reason) {
				return
			}
		}
	}
}

// Unused returns the labels of Options.Vehicles that no row has used yet.
func (r *Reader) Unused() []string {
	var labels []string
	for l := range r.options.Vehicles {
		if l != "" && !r.vehicles.used[l] {
			labels = append(labels, l)
		}
	}
	slices.Sort(labels)
	return labels
}

// Next returns the next row, or io.EOF at the end. A rejected row is reported in Row.Err. An error returned by Next
// itself is fatal.
func (r *Reader) Next() (Row, error) {
	for len(r.ready) == 0 {
		source, err := r.nextData()
		if err == io.EOF {
			if len(r.orders.remaining) > 0 {
				return Row{}, fault.New("file", "", "the file changed while it was being read")
			}
			r.seen, r.orders = map[[16]byte]int32{}, orderGroups{} // release the memory
		}
		if err != nil {
			return Row{}, err
		}
		row := orderRow{Row: Row{Line: source.Line}, continued: r.pass.continued}
		if source.Unterminated {
			row.Notes = append(row.Notes, "the file ends without a line break; check that this row is complete")
		}
		r.parse(&row, source)
		if !r.belongsToOrder(source) {
			return row.Row, nil
		}
		r.ready = r.orders.add(r.orderKey(source.Cells), row, r.checkVisit)
	}
	row := r.ready[0]
	r.ready = r.ready[1:]
	return row, nil
}

// All iterates over the rows. If reading fails, it yields the error without a row and stops.
func (r *Reader) All() iter.Seq2[Row, error] {
	return func(yield func(Row, error) bool) {
		for {
			row, err := r.Next()
			if err == io.EOF || !yield(row, err) || err != nil {
				return
			}
		}
	}
}
