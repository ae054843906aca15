package cases

import (
	"slices"

	"github.com/milepost-log/milepost/record"
)

// Facts holds the log state that the case rules need, as of a record's position.
type Facts struct {
	Index uint64 // log index of the record
	Time  int64  // log time, ms since 1970 UTC

	Author Party
	// Kinds lists the signing member's kinds, such as MFR. If a device signed, it contains only DEV.
	Kinds    []string
	Roles    []string // roles of the person who signed
	Zone     string   // time zone of the signing member
	Calendar string   // calendar ID of the signing member

	// Makers returns the members that act as a vehicle's manufacturer. These are the MFR members whose manufacturer
	// identifier matches the VIN. If none matches, it returns the central support member.
	Makers func(vehicle string) []string
	// Member returns a member's kinds. A suspended member has no kinds. The second result is false if the member
	// does not exist, or if Partial is set and the file omits the member.
	Member func(name string) (kinds []string, known bool)

	Level     int64            // feature level of the log
	Rules     int64            // version of the rules in force
	Bounds    map[string]int64 // case deadlines from the rules; missing entries come from DefaultBounds
	Calendars []Calendar
	Tolerance map[string]int64 // largest tolerated odometer decrease in mm; the key is the reading's unit

	// Find looks up an earlier record by its hex leaf hash. It searches the history named by subject, or all the
	// vehicle's histories if subject is empty.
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
