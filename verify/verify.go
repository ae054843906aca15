package verify

import (
	"encoding/hex"
	"fmt"
	"sort"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
)

// FeatureLevel is the highest feature level that this version supports. The genesis sets a log's first level, and each
// record is validated at the level in force when it was added. Level 2 makes three changes: manufacturers are matched
// by their complete identifier, a former key is recognised even under a new name, and deadlines use the 2026 time zone
// table (cases.ZoneAt). Level 3 is described at UnchainedLevel.
const FeatureLevel = 3

// Options configures Verify.
type Options struct {
	Policy *Policy   // trust policy, obtained independently of the file
	Now    time.Time // the caller's clock
	// Subject is the expected history, such as vehicle/<VIN>. If it is empty, the file's subject is used and the
	// report has a warning.
	Subject string
	MaxAge  time.Duration // maximum age of the file; 0 for no limit
	// AllowWithheld accepts a file that withholds entries of its own subject.
	AllowWithheld bool
	// LeaseKM is the total distance that a lease contract allows, in kilometres, or 0 if unknown. The caller
	// supplies it because the log does not record it.
	LeaseKM int64
	// RequireWitnesses is the minimum number of outside witnesses that must have cosigned the file.
	RequireWitnesses int
	// RequireTimestamps requires an RFC 3161 timestamp for every entry of the subject's history.
	RequireTimestamps bool
}

// OldAge is the age of a file beyond which a report carries a warning.
const OldAge = 30 * 24 * time.Hour

// Report is the result of verifying a proof file. Fields that could not be determined are zero.
type Report struct {
	Verified bool
	// Genuine is true if all proofs are valid, even if the file is rejected for its age, for withheld entries or for
	// missing outside evidence.
	Genuine bool
	Failure error // a *fault.Error if Verified is false
	Subject string
	Origin  string
	Head    *Head // the checkpoint that satisfies Policy
	// Later is true if Head is not the file's own checkpoint, but a later checkpoint from one of the file's bridges.
	Later       bool
	Size        uint64 // tree size up to which the history is complete
	AsOf        int64  // time up to which the history is complete, in Unix seconds; 0 if unknown
	SealTime    int64  // time of the seal, in Unix ms
	Tolerates   int    // number of dishonest cosigners that the policy tolerates
	Records     int    // entries in the subject's own history
	Withheld    int    // number of those entries that are withheld
	Results     []Result
	Warnings    []string
	Governance  *Governance
	Policy      *Policy  // the caller's policy, or the newer policy to which the file's bridges lead
	PolicySteps []string // description of each policy change followed
	// Meaning is the interpretation of the records. It is nil unless the file is verified and concerns a vehicle.
	Meaning  *Meaning
	Campaign *Campaign // nil unless the file is verified and concerns a recall campaign
	Found    *Meaning  // like Meaning, but set whenever Genuine is true, even if Verified is false
	Outside  Outside   // set whenever Genuine is true
}

// check is one run of Verify.
type check struct {
	opt   Options
	sigOK SigCheck
	file  *File
	rep   *Report
	seal  *Seal
	auth  *Authority
	all   map[uint64]*shown // entries that are not withheld, keyed by log index

	rules    Rules         // rules in force at the subject's last record
	casework *cases.Memory // case state at the current replay position

	// byHash maps a subject and a hex leaf hash, separated by a space, to the first matching entry.
	byHash   map[string]FileEntry
	withheld map[string][]uint64 // log indices of withheld entries, by subject

	unknown *unknownTerm // first term in the file that this version does not define
}

type shown struct {
	entry   FileEntry
	subject string
	rec     *record.Record
	err     error    // result of the authority check
	doubts  []string // case checks that were skipped
	carried *carried // embedded reading, unless the file also shows the original
}

// Verify checks a proof file by the steps of docs/reference/format.md, section 9. The
// report holds whatever could be established, even when Verified is false.
// It never panics, whatever the data.
func Verify(data []byte, opt Options) *Report {
	// Signatures take most of the time, so the first pass assumes that they are valid while other goroutines verify
	// them. If any is invalid, that report is discarded, and a second pass verifies each signature in turn.
	background := verifyInBackground()
	report := verifyWith(data, opt, background.add)
	if background.allValid() {
		return report
	}
	return verifyWith(data, opt, certs.VerifyEd25519)
}

func verifyWith(data []byte, opt Options, sigOK SigCheck) *Report {
	c := &check{opt: opt, sigOK: sigOK, rep: &Report{}, all: map[uint64]*shown{}}
	if opt.Policy != nil {
		c.rep.Origin, c.rep.Tolerates = opt.Policy.Origin(), opt.Policy.Tolerates()
	}
	c.rep.Failure = inTurn(
		func() (err error) { c.file, err = ParseFile(data); return err },
		c.subject, c.records, c.vocabulary, c.belonging, c.head, c.histories, c.authority, c.verdicts,
	)
	if c.rep.Failure != nil {
		return c.rep
	}
	c.rep.Genuine = true
	c.outside()
	campaign := c.meaning()
	if c.rep.Failure = inTurn(c.allShown, c.age, c.requireOutside); c.rep.Failure == nil {
		c.rep.Verified, c.rep.Meaning, c.rep.Campaign = true, c.rep.Found, campaign
	}
	return c.rep
}

// inTurn runs steps in order and returns the first error.
func inTurn(steps ...func() error) error {
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// subject checks that the file has the expected subject and contains its history.
func (c *check) subject() error {
	f := c.file
	if _, err := record.SubjectClass(f.Subject); err != nil {
		refusal := badFile("subject", err.Error())
		if f.History(record.Governance) == nil {
			return refusal
		}
		return c.deferIfUnknown("subject", unknownHistory(f.History(f.Subject)), refusal)
	}
	c.rep.Subject = f.Subject
	for i, h := range f.Histories {
		if _, err := record.SubjectClass(h.Subject); err != nil {
			at := fmt.Sprintf("histories[%d].subject", i)
			if err := c.deferIfUnknown(at, unknownHistory(&h), badFile(at, err.Error())); err != nil {
				return err
			}
		}
	}
	if c.opt.Subject == "" {
		if c.file.ownVehicle(f.Subject) {
			c.rep.Warnings = append(c.rep.Warnings, "the VIN was taken from the file: compare it with the vehicle")
		}
	} else if f.Subject != c.opt.Subject {
		return fault.New("subject", "subject", fmt.Sprintf("the file is about %s, not %s", f.Subject, c.opt.Subject))
	}
	for _, s := range []string{f.Subject, record.Governance} {
		if f.History(s) == nil {
			return fault.New("history_missing", "histories", "the file lacks the history of "+s)
		}
	}
	return nil
}

// ownVehicle reports whether subject is a history of the vehicle that the file is about. Only these histories may
// have withheld entries.
func (f *File) ownVehicle(subject string) bool {
	return strings.HasPrefix(f.Subject, "vehicle/") && contains(historiesAbout(f.Subject), subject)
}

// records parses every note. It checks that each belongs to its history and that no two entries conflict at one log
// index.
func (c *check) records() error {
	places := map[uint64]FileEntry{}
	c.byHash, c.withheld = map[string]FileEntry{}, map[string][]uint64{}
	for _, h := range c.file.Histories {
		for i, e := range openEntries(h.Entries) {
			if prior, ok := places[e.Index]; ok && (prior.Hash != e.Hash || prior.Time != e.Time) {
				return fault.New("index_twice", h.position(i), fmt.Sprintf("two different entries claim log index %d", e.Index))
			}
			places[e.Index] = e.FileEntry
			if key := h.Subject + " " + Hex(e.Hash); c.byHash[key].Hash != e.Hash {
				c.byHash[key] = e.FileEntry
			}
			if e.Note == nil {
				if !c.file.ownVehicle(h.Subject) {
					return fault.New("withheld", h.position(i), "only records of the vehicle may be withheld")
				}
				c.withheld[h.Subject] = append(c.withheld[h.Subject], e.Index)
				continue
			}
			r, err := e.rec, e.err
			if err != nil {
				malformed := fault.New("record", h.position(i), "the record is malformed").Because(err)
				if err := c.deferIfUnknown(h.position(i), unknownInRecord(e.Note), malformed); err != nil {
					return err
				}
				continue
			}
			if !r.Lists(h.Subject) {
				return fault.New("record_elsewhere", h.position(i), "the record does not belong to this history; it names "+strings.Join(r.Subjects, ", "))
			}
			if r.Def == nil && isAuthority(h.Subject) {
				return fault.New("newer_needed", h.position(i), "a record of type "+r.Type+" affects authority, and this version does not support it").
					WithHint("get a newer milepost")
			}
			if r.Def == nil {
				// Drop the body of an unknown type. It is never read, and its parsed form can be forty times the
				// size of the note.
				r.Body = jcs.Make()
				r.Envelope = r.Envelope.With("body", r.Body)
			}
			c.all[e.Index] = &shown{entry: e.FileEntry, subject: h.Subject, rec: r}
		}
	}
	return nil
}

// belonging checks that the file contains every history that is needed to verify its visible records. It also
// rejects unrelated histories.
func (c *check) belonging() error {
	var own []*record.Record
	for _, s := range c.all {
		if !isAuthority(s.subject) {
			own = append(own, s.rec)
		}
	}
	needed := map[string]bool{c.file.Subject: true}
	for _, s := range AuthorityHistories(own) {
		needed[s] = true
	}
	for _, h := range c.file.Histories {
		if !needed[h.Subject] && !c.file.ownVehicle(h.Subject) && !(isNotice(h.Subject) && c.file.ownVehicle(c.file.Subject)) {
			return fault.New("history_extra", "histories", "the history of "+h.Subject+" does not belong in this file")
		}
		delete(needed, h.Subject)
	}
	var missing []string
	for s := range needed {
		missing = append(missing, s)
	}
	if len(missing) > 0 {
		sort.Strings(missing)
		return fault.New("history_missing", "histories", "the file lacks the history of "+missing[0]+", the author of some of its records")
	}
	return nil
}

// isNotice reports whether subject names a member's notice history. A vehicle's file may include such histories,
// because they hold service plans and outages.
func isNotice(subject string) bool { return strings.HasPrefix(subject, "notice/") }

// isAuthority reports whether subject is the governance history or a member history.
func isAuthority(subject string) bool {
	return subject == record.Governance || strings.HasPrefix(subject, "member/")
}

// histories verifies each history against the seal's index root.
func (c *check) histories() error {
	// Check the order first, because diagnose replays all histories.
	if err := c.order(); err != nil {
		return err
	}
	root := c.seal.IndexRoot
	for _, h := range c.file.Histories {
		p, err := ParseMPTProof(h.IndexProof)
		if err != nil {
			return fault.New(fault.Code(err), h.Subject, err.Error())
		}
		key := SubjectKey(h.Subject)
		if len(h.Entries) == 0 {
			if err := p.VerifyAbsent(root, key); err != nil {
				return fault.New("index_absent", h.Subject, "the file does not prove that this history is empty").Because(err)
			}
			continue
		}
		entries := make([]Entry, len(h.Entries))
		for i, e := range h.Entries {
			entries[i] = Entry{Index: e.Index, Time: e.Time, Hash: e.Hash}
		}
		value := HistoryValue(uint64(len(entries)), HistoryRoot(entries))
		if err := p.VerifyPresent(root, key, value); err != nil {
			return c.diagnose(h, fault.New("index_present", h.Subject, fmt.Sprintf("these %d records are not the complete, unchanged history that the log sealed", len(entries))).Because(err))
		}
	}
	return nil
}

// order checks that log indices increase, that no entry follows the seal, and that log times never decrease across
// histories. Deadlines and compromise dates depend on these times.
func (c *check) order() error {
	var entries []FileEntry
	for _, h := range c.file.Histories {
		for i, e := range h.Entries {
			switch {
			case i > 0 && h.Entries[i-1].Index >= e.Index:
				return fault.New("history_order", h.position(i), "log indices are not in ascending order")
			case e.Index >= c.seal.Index:
				return fault.New("history_future", h.position(i), fmt.Sprintf("log index %d is not below the seal's index, %d", e.Index, c.seal.Index))
			case e.Time > c.seal.Time:
				return fault.New("history_future", h.position(i), "the entry's log time is after the seal's")
			}
		}
		entries = append(entries, h.Entries...)
	}
	sort.Slice(entries, func(i, j int) bool { return entries[i].Index < entries[j].Index })
	for i, e := range entries {
		if i > 0 && e.Time < entries[i-1].Time {
			return fault.New("history_time", fmt.Sprintf("log index %d", e.Index),
				fmt.Sprintf("the entry's log time is earlier than the time at log index %d", entries[i-1].Index))
		}
	}
	return nil
}

// diagnose adds the likely cause to the error for a rejected history. An invalid signature indicates an altered
// record. If all signatures are valid, records were omitted, added, moved or redated.
func (c *check) diagnose(h FileHistory, refusal *fault.Error) error {
	if c.unknown != nil {
		return refusal // some records could not be opened, so they cannot be replayed
	}
	warnings := c.rep.Warnings
	err := c.authority() // replays up to the first failure
	// Discard results derived from an unproven history.
	c.rep.Governance, c.rep.Warnings = nil, warnings
	for _, e := range h.Entries {
		if s := c.all[e.Index]; s != nil && s.err != nil {
			return refusal.WithHint(fmt.Sprintf("check the record at log index %d: %v", e.Index, s.err))
		}
	}
	if err != nil {
		return refusal.WithHint(err.Error())
	}
	return refusal.WithHint("every signature is valid, so records were left out, added, moved or redated")
}

// authority replays all visible records in log order and checks each against the authority at its position.
func (c *check) authority() error {
	c.auth = c.begin()
	c.auth.possessionOK = c.sigOK
	c.casework = cases.NewMemory()
	last := MaxIndex
	if own := c.file.History(c.file.Subject).Entries; len(own) > 0 {
		last = own[len(own)-1].Index
	}
	for _, i := range c.indices() {
		s := c.all[i]
		at := Place{i, s.entry.Time}
		if s.err = c.auth.Check(s.rec, at, c.sigOK); s.err == nil {
			c.auth.Apply(s.rec, at)
			if g := c.auth.Governance; g.Level > FeatureLevel {
				// Later records are subject to rules that this version does not implement.
				return fault.New("newer_needed", record.Governance, fmt.Sprintf("the log is at feature level %d, this program at %d", g.Level, FeatureLevel)).
					WithHint("get a newer milepost")
			}
			if s.err = c.references(s); s.err == nil {
				s.err = c.caseStep(s, at)
			}
			if s.err == nil {
				s.err = c.carries(s, at)
			}
		} else if isAuthority(s.subject) {
			return fault.New("authority", fmt.Sprintf("%s, log index %d", s.subject, i), "the log could not have accepted this record").Because(s.err)
		} else if s.rec.Def == nil && fault.Code(s.err) == "unknown_type" && contains(c.auth.Governance.Rules.Types, s.rec.Type) {
			s.err = c.auth.checkUnknown(s.rec, at, c.sigOK)
		}
		if g := c.auth.Governance; g != nil && i < last {
			c.rules = g.Rules
		}
	}
	for i, s := range c.all {
		// Give a better error if the key was registered later in the log.
		if k := c.auth.Key(s.rec); fault.Code(s.err) == "key_unknown" && k != nil && k.Use == UseRecord && k.Index > i {
			s.err = keyEarly(k)
		}
	}
	g := c.auth.Governance
	c.rep.Governance = g
	switch {
	case g == nil:
		return fault.New("authority", record.Governance, "the file holds no genesis record")
	case !c.auth.Arrived():
		return fault.New("authority", record.Governance, "the file ends before the genesis of "+c.opt.Policy.Origin())
	case g.Closed != "":
		c.rep.Warnings = append(c.rep.Warnings, "this log is closed; later records are in "+g.Closed)
	}
	return nil
}

// begin returns the empty Authority from which the replay starts. The Authority accepts records of predecessor logs
// only if the file's genesis record names a predecessor.
func (c *check) begin() *Authority {
	origin := c.opt.Policy.Origin()
	for _, s := range c.all {
		if s.subject == record.Governance && s.rec.Origin == origin && PredecessorOf(s.rec) != nil {
			return NewSuccessor(origin)
		}
	}
	return NewAuthority(origin)
}

// indices lists the log indices of all shown records, ascending.
func (c *check) indices() []uint64 {
	indices := make([]uint64, 0, len(c.all))
	for i := range c.all {
		indices = append(indices, i)
	}
	sort.Slice(indices, func(i, j int) bool { return indices[i] < indices[j] })
	return indices
}

func (c *check) age() error {
	asOf := c.rep.AsOf
	if asOf == 0 {
		c.rep.Warnings = append(c.rep.Warnings, "no usable cosignature time: the age of the file is unknown")
		if c.opt.MaxAge > 0 {
			return fault.New("too_old", "", "the age of the file is unknown")
		}
		return nil
	}
	age := c.opt.Now.Sub(time.Unix(asOf, 0))
	if c.opt.MaxAge > 0 && age > c.opt.MaxAge {
		return fault.New("too_old", "", fmt.Sprintf("the file is complete as of %s only", time.Unix(asOf, 0).UTC().Format(time.RFC3339))).
			WithHint("ask for a fresh file")
	}
	if age > OldAge {
		c.rep.Warnings = append(c.rep.Warnings, fmt.Sprintf("the file is %d days old; later records are not in it", int(age.Hours()/24)))
	}
	return nil
}

// Scope is the first sentence of every report.
func (r *Report) Scope() string {
	if r.Head == nil {
		return "nothing is established"
	}
	count := fmt.Sprintf("all %d records of %s", r.Records, r.Subject)
	switch r.Records {
	case 0:
		count = "no record of " + r.Subject
	case 1:
		count = "the one record of " + r.Subject
	}
	asOf := "a time unknown"
	if r.AsOf > 0 {
		asOf = time.Unix(r.AsOf, 0).UTC().Format(time.RFC3339)
	}
	signed, nodes := r.SigningNodes()
	scope := fmt.Sprintf("%s registered up to tree size %d, cosigned by %d of %d nodes (tolerates %d %s), complete as of %s; %d withheld",
		count, r.Size, signed, nodes, r.Tolerates, plural(r.Tolerates, "liar"), asOf, r.Withheld)
	if r.Governance != nil {
		scope = strings.Join(append([]string{scope}, r.Governance.Continues()...), "; ")
	}
	return scope
}

func plural(n int, word string) string {
	if n == 1 {
		return word
	}
	return word + "s"
}

// Hex encodes a hash for JSON and URLs.
func Hex(h [32]byte) string { return hex.EncodeToString(h[:]) }
