package judge

import (
	"slices"
	"sort"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/cases"
)

// History is the input of a judgement: the complete history of one vehicle.
type History struct {
	Entries  []Entry        // entries of vehicle/<VIN>, in log order
	Effects  []cases.Effect // effects of the decisions in force, in log order
	Disputed []string       // hex leaf hashes of readings under an open dispute
	Access   []Entry        // entries of access/<VIN>, if available; used to find issued reports

	RolledBack []string // hex IDs of disputes that allege a rollback
}

// Entry is one record of the history.
type Entry struct {
	Index  uint64
	Time   int64          // log time, ms since 1970 UTC
	Hash   string         // leaf hash, hex
	Record *record.Record // nil when withheld
}

// Values of Outcome.Result.
const (
	NoJudgement            = "no_judgement"
	Illogical              = "illogical"
	LogicalAfterCorrection = "logical_after_correction"
	Logical                = "logical"
)

// Judgement holds the conclusions drawn from a history. Breaks, flags and distance are computed from the visible
// records even if Result is no_judgement. Nobody can therefore hide a finding by opening a dispute or withholding a
// record.
type Judgement struct {
	AsOf    int64 // ms since 1970 UTC
	Rules   int64 // version of the rules
	First   uint64
	Last    uint64 // log index of the last entry; First is the index of the first entry
	Entries int    // number of entries, including withheld entries

	Outcome
	ShownOnly *Outcome // outcome for the visible records, if some are withheld

	Breaks    []Break
	Corrected []Correction
	Excluded  []Exclusion
	Admitted  []Admission
	Flags     []Flag

	Judged   int
	Withheld int

	AtLeast int64 // minimum distance covered in mm, assuming that no reading is too high

	// LongHaul is true if the readings show the use of a lorry or coach, for which twice the usual rate is plausible.
	LongHaul bool

	// Readings lists all visible readings in event order, for timelines and charts. They are omitted from the JSON.
	Readings []Reading

	// unrecorded counts the odometer replacements that have no record of their own and were inferred from an
	// after_replacement reading.
	unrecorded int

	// history and params are the input of the judgement.
	history *History
	params  Params
}

// Without judges the same history again, as if the entries with the given hex leaf hashes had never been logged. The
// judgement must be a result of Judge.
func (j *Judgement) Without(omitted map[string]bool) *Judgement {
	h := *j.history
	h.Entries = slices.DeleteFunc(slices.Clone(h.Entries), func(e Entry) bool { return omitted[e.Hash] })
	return Judge(&h, j.params, j.AsOf)
}

// Outcome is a result and its reasons.
type Outcome struct {
	Result         string
	Reasons        []string // reason codes; the first determines Result
	WithoutDispute *Outcome // what the outcome would be without the open dispute; nil if there is no dispute
}

// Correction is a reading whose effective value differs from the entered one.
type Correction struct {
	Record, By         string // leaf hashes of the reading (Record) and the decision (By)
	Entered, Effective Value
}

// Exclusion is a reading that is not judged, because a decision excluded it.
type Exclusion struct {
	Record, By string
	Reason     string // not_actual, duplicate or wrong_vehicle
}

// Admission is a reading that a decision added to the history.
type Admission struct {
	Record string // leaf hash of the reading; equal to By if the reading comes from external evidence
	By     string // leaf hash of the decision
	Kind   string // cases.Admitted or cases.Reattributed
}

// maxJudged limits the number of judged readings, because the work is quadratic. At the limit, the worst case takes
// a few seconds.
const maxJudged = 20_000

// inquiry is the working state of one call to Judge.
type inquiry struct {
	h      *History
	p      Params
	all    []*point          // every reading, in log order
	byHash map[string]*point // first reading with each leaf hash
	judged []*point          // judged readings, sorted by part, day and mileage
	parts  [][]*point        // judged readings, grouped by part

	created  *Entry // the first vehicle.created record
	withheld int
	// unattested is true if an odometer replacement has no readable value, or if no other member corroborates it.
	unattested bool
	// rollovers is true if an odometer rollover was only inferred, or if no other member corroborates it.
	rollovers bool
	ignored   []*event
	coarse    int // number of readings dropped to stay within maxJudged

	breaks     []Break
	maxAgainst int // maximum length of each break's Against list
	out        *Judgement
}

// Judge evaluates a history. The argument asOf is the time of the seal that closes the history, in Unix
// milliseconds. Judge never fails: unusable readings are listed but not judged.
func Judge(h *History, p Params, asOf int64) *Judgement {
	q := &inquiry{h: h, p: p, out: &Judgement{AsOf: asOf, Rules: p.Rules, Entries: len(h.Entries), history: h, params: p}}
	if n := len(h.Entries); n > 0 {
		q.out.First, q.out.Last = h.Entries[0].Index, h.Entries[n-1].Index
	}
	q.gather()
	q.decide()
	q.thin()
	q.allowLongHaul()
	q.layOut()
	for _, part := range q.parts {
		q.series(part)
	}
	q.findBreaks()
	q.flag()
	q.conclude()
	sort.SliceStable(q.all, func(i, j int) bool { return earlier(q.all[i], q.all[j]) })
	q.out.Readings = make([]Reading, 0, len(q.all))
	for _, r := range q.all {
		q.out.Readings = append(q.out.Readings, r.Reading)
	}
	return q.out
}
