package importplan

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"iter"
	"sort"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
)

// Status is the decision about a row.
type Status uint8

const (
	New        Status = iota // will be signed
	Suspicious               // will be signed, with a warning
	Present                  // is already on the log
	Changed                  // is on the log with different values, and will not be signed
	Skipped                  // has nothing to record, such as a subtotal
	Rejected                 // is invalid or ambiguous, or the log would refuse it
)

func (s Status) String() string {
	return [...]string{"new", "suspicious", "present", "changed", "skipped", "rejected"}[s]
}

// Signs reports whether entries with this status are signed.
func (s Status) Signs() bool { return s == New || s == Suspicious }

// Counts holds the number of rows for each Status.
type Counts [Rejected + 1]int

// Reason explains a decision. Code is stable; Text and Hint are English and may quote the file.
type Reason struct{ Code, Text, Hint string }

// ReasonOf converts an error about a row to a Reason, without the line number.
func ReasonOf(err error) Reason {
	text := err.Error()
	if e := (*fault.Error)(nil); errors.As(err, &e) && strings.HasPrefix(e.Where, "line ") {
		text = strings.TrimLeft(strings.TrimPrefix(text, "line "), "0123456789")
		text = strings.TrimPrefix(strings.TrimPrefix(text, ", "), ": ")
	}
	return Reason{fault.Code(err), text, fault.Hint(err)}
}

// Entry is the plan for one row, or for the rows of one work order.
type Entry struct {
	Lines  []int // line number of each row, in the same order as Draft.Order.Lines for a work order
	Status Status
	Reason Reason         // empty for New
	Notes  []Reason       // remarks that do not affect Status; those with a Code are warnings
	Draft  importer.Draft // zero if the row could not be read

	// Logged is a related reading that is already on the log. For a new work order, it is the reading that the order
	// refers to. For a row whose mileage has changed, it is the original reading.
	Logged LoggedReading
}

// LoggedReading is an odometer reading on the log. The zero value means none.
type LoggedReading struct {
	Hash  string // leaf hash, hex
	Value int64
	Unit  string // KMT or SMI; "" if the odometer was not read
}

func (e *Entry) set(status Status, code, hint, format string, args ...any) {
	e.decide(status, Reason{code, fmt.Sprintf(format, args...), hint})
}

func (e *Entry) decide(status Status, reason Reason) {
	e.Status, e.Reason = status, reason
	if !status.Signs() {
		e.Logged = LoggedReading{}
	}
}

// setConflict marks an entry that contradicts the log or another row.
func (e *Entry) setConflict(status Status, hint, format string, args ...any) {
	e.decide(status, ReasonOf(fault.New("import_changed", "", fmt.Sprintf(format, args...)).WithHint(hint)))
}

// suspect adds a warning to an entry that will be signed.
func (e *Entry) suspect(reason Reason) {
	switch {
	case e.Status == New:
		e.Status, e.Reason = Suspicious, reason
	case e.Status == Suspicious && e.Reason.Code != reason.Code:
		e.Notes = append(e.Notes, reason)
	}
}

func (e *Entry) note(text string) { e.Notes = append(e.Notes, Reason{Text: text}) }

// Plan is the result of validating a file.
type Plan struct {
	Counts Counts
	Notes  []string // remarks about the file as a whole

	config     Config
	entries    []packedEntry // sorted by first line
	vehicles   []record.VIN  // indexed by packedEntry.vehicle; element 0 is empty
	dictionary dictionary
	// sharedReadings holds the IDs of new readings to which more than one work order refers.
	sharedReadings map[string]bool
}

// Vehicles returns the number of different vehicles in the readable rows.
func (p *Plan) Vehicles() int { return len(p.vehicles) - 1 }

// Entries yields the entries that start after afterLine, in file order. If statuses are given, it yields only
// entries with one of them. To fetch the next page, pass the first line number of the last entry shown.
func (p *Plan) Entries(afterLine int, statuses ...Status) iter.Seq[Entry] {
	var wanted [len(Counts{})]bool
	for _, s := range statuses {
		wanted[s] = true
	}
	return func(yield func(Entry) bool) {
		start := sort.Search(len(p.entries), func(i int) bool { return int(p.entries[i].line) > afterLine })
		for i := start; i < len(p.entries); i++ {
			if (len(statuses) == 0 || wanted[p.entries[i].status()]) && !yield(p.load(i)) {
				return
			}
		}
	}
}

// Digest returns a hash of the plan's decisions and values. It ignores wording and advisory notes.
func (p *Plan) Digest() string {
	h := sha256.New()
	for e := range p.Entries(0) {
		e.Notes, e.Reason = nil, Reason{Code: e.Reason.Code}
		var c codec
		c.text((*string)(&e.Draft.VIN))
		c.entry(&e)
		h.Write(append(c.data, byte(e.Status)))
	}
	return hex.EncodeToString(h.Sum(nil))
}

// Mileage formats an odometer value, such as 48,210 km.
func Mileage(value int64, unit string) string {
	switch unit {
	case "KMT":
		return record.Thousands(value) + " km"
	case "SMI":
		return record.Thousands(value) + " mi"
	}
	return "no mileage"
}
