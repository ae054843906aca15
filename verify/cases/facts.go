package cases

import (
	"slices"

	"github.com/milepost-log/milepost/record"
)

// Facts describe the state of the log at a record's position, as far as cases depend on it.
type Facts struct {
	Index uint64 // log index of the record
	Time  int64  // log time, ms since 1970 UTC

	Author   Party
	Kinds    []string // kinds of the author's member; only DEV for a device
	Roles    []string // roles of the author's actor
	Zone     string   // time zone of the author's member
	Calendar string   // calendar ID of the author's member

	// Makers returns the members that act as manufacturer for a vehicle subject: those of kind MFR with its
	// manufacturer identifier, or otherwise the central support.
	Makers func(vehicle string) []string
	// Member returns a member's kinds, which are empty during a suspension. known is false if the member does not
	// exist or, with Partial, is absent from the file.
	Member func(name string) (kinds []string, known bool)

	Level     int64            // feature level of the log
	Rules     int64            // version of the rules in force
	Bounds    map[string]int64 // case deadlines from the rules; DefaultBounds fills the gaps
	Calendars []Calendar
	Tolerance map[string]int64 // tolerated decrease in millimetres, by unit

	// Find looks up an earlier record by its hexadecimal leaf hash in one history, or in all the vehicle's histories
	// if subject is empty.
	Find func(subject, hash string) Found

	// Partial is true if the facts come from a proof file, which may omit members and records.
	Partial bool
	// Gap reports whether a history has withheld records between two log indices. It is nil if nothing is withheld.
	Gap func(subject string, from, to uint64) bool
	// Doubts is set by Apply and describes the checks it had to skip. It stays empty unless Partial is true.
	Doubts []string
}

// Party identifies a signer: a member and the actor its key is bound to.
type Party struct {
	Member string `json:"member"`
	Actor  string `json:"actor,omitempty"`
}

// Found is the result of looking up an earlier record.
type Found struct {
	Record *record.Record // nil if the record is absent or withheld
	Index  uint64
	Time   int64 // log time, ms
	// Hidden is true if the record is withheld or may be in a history that the file omits.
	Hidden bool
}

func (f *Facts) doubt(what string) {
	if !slices.Contains(f.Doubts, what) {
		f.Doubts = append(f.Doubts, what)
	}
}

func (f *Facts) bound(name string) int64 {
	if n, ok := f.Bounds[name]; ok {
		return n
	}
	return defaultBounds[name]
}
