package importer

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// Draft is a reading without its origin, author, signing time and signature.
type Draft struct {
	ID        string     // UUIDv7, the same in every run; see StableID
	VIN       record.VIN // the vehicle
	EventTime string     // RFC 3339, with offset
	// FrozenTime is EventTime as computed with the fixed time zone rules (tzdata 2025c) from which IDs are derived.
	// It is empty if the two are equal.
	FrozenTime     string
	EventPrecision string // date, minute or second
	Reading
	Order *Order   // the work order that the reading belongs to; may be nil
	Files []string // names of the files to attach to Order, or to the reading if Order is nil
}

// Reading is the body of an odometer.reading. Unless Result is "read", Value is 0 and both Precision and Unit are
// empty.
type Reading struct {
	Confirmed []string // codes of the warnings that the user has confirmed; may be nil
	Precision string
	Purpose   string
	Result    string
	Source    string
	Unit      string // KMT or SMI
	Value     int64  // in Unit
}

// Body returns the body of the reading's record.
func (r Reading) Body() jcs.Value {
	fields := []jcs.Field{
		{Name: "purpose", Value: jcs.Text(r.Purpose)},
		{Name: "result", Value: jcs.Text(r.Result)},
		{Name: "source", Value: jcs.Text(r.Source)},
	}
	if r.Result == "read" {
		fields = append(fields,
			jcs.Field{Name: "precision", Value: jcs.Text(r.Precision)},
			jcs.Field{Name: "unit", Value: jcs.Text(r.Unit)},
			jcs.Field{Name: "value", Value: jcs.Number(r.Value)})
	}
	if len(r.Confirmed) > 0 {
		fields = append(fields, jcs.Field{Name: "confirmed", Value: jcs.Texts(r.Confirmed)})
	}
	return jcs.Make(fields...)
}

// Record returns the draft of the record. The caller sets Author, Origin, Captured and Actor.
func (d Draft) Record() record.Draft {
	body := d.Body()
	return record.Draft{
		Body: body, EventTime: d.EventTime, ID: d.ID, Precision: d.EventPrecision,
		Subjects: []string{record.VehicleSubject(string(d.VIN))}, Type: recbody.ReadingType(body),
	}
}

// idValue returns the odometer value in the form that StableID hashes.
func (r Reading) idValue() string {
	if r.Result != "read" {
		return r.Result + "\n"
	}
	return strconv.FormatInt(r.Value, 10) + "\n" + r.Unit
}

// describe formats the odometer value for a message.
func (r Reading) describe() string {
	if r.Result != "read" {
		return r.Result
	}
	return record.Thousands(r.Value) + map[string]string{"KMT": " km", "SMI": " mi"}[r.Unit]
}

// StableID derives a UUIDv7 from a draft's content, so that importing a file again gives the same IDs. The timestamp
// is the event time, or 1970 for earlier events, and the other bits come from
//
//	SHA-256("milepost/import-id@v1\n" || author || "\n" || VIN || "\n" ||
//	        event time || "\n" || value || "\n" || unit || "\n" || occurrence)
//
// All parts are text. A time without an offset is resolved with tzdata 2025c, so that newer zone rules do not change
// an ID. If the odometer was not read, the result replaces the value and the unit is empty. The occurrence is a
// counter that distinguishes identical rows, starting at 1. Anyone who guesses the reading can derive its ID, but
// not its leaf hash, which covers the signature.
func StableID(author string, d Draft, occurrence int) string {
	h := sha256.Sum256([]byte(d.seed(author) + strconv.Itoa(occurrence)))
	var ms int64
	if t, err := record.ParseTime(d.idTime()); err == nil {
		ms = t.UnixMilli()
	}
	return record.FormatUUID(record.UUIDv7(ms, [16]byte(h[:16])))
}

func (d Draft) idTime() string { return cmp.Or(d.FrozenTime, d.EventTime) }

// seed returns the input of StableID without the occurrence.
func (d Draft) seed(author string) string {
	return "milepost/import-id@v1\n" + author + "\n" + string(d.VIN) + "\n" + d.idTime() + "\n" + d.idValue() + "\n"
}

// key returns a hash that identifies identical rows.
func (d Draft) key(author string) [16]byte {
	h := sha256.Sum256([]byte(d.seed(author)))
	return [16]byte(h[:16])
}

// sentinels are values that often mean "no reading", because odometers and forms show them by default. They are
// rejected unless the user confirms them.
var sentinels = []int64{0, 1, 999_999}

// confirmSentinel is the word with which the user confirms a sentinel.
const confirmSentinel = "sentinel"

// checkSentinel rejects a sentinel value unless the user has confirmed it. A confirmation is stored in r.Confirmed.
func (r *Reading) checkSentinel(confirm []string) error {
	if !slices.Contains(sentinels, r.Value) {
		return nil
	}
	if !slices.Contains(confirm, confirmSentinel) {
		return fmt.Errorf("%d looks like a default; if the odometer really showed it, confirm %q", r.Value, confirmSentinel)
	}
	r.Confirmed = []string{confirmSentinel}
	return nil
}
