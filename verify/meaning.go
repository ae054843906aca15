package verify

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// Meaning is the interpretation of a vehicle's records. Anyone can recompute it, but it is inference rather than
// proof.
type Meaning struct {
	AsOf      int64            // evaluation time for deadlines, in Unix ms
	Rules     int64            // version of the rules in force at the vehicle's last record
	Bounds    map[string]int64 // case deadlines under those rules
	Judgement *judge.Judgement
	Cases     []cases.Status
	Effects   []cases.Effect    // effects of decisions in force, in log order
	Marks     map[string][]Mark // each record's marks, keyed by hex leaf hash; omits unmarked records
	Answers   *answers.Answers  // answers to common questions about the vehicle

	Standings map[string]Standing // credibility of readings, by hex leaf hash

	// Effective holds every entry in its original and its current version. All other fields are derived from it.
	Effective *effective.History
}

// Known is the input from which a Meaning is computed.
type Known struct {
	Entries  []judge.Entry  // the complete history of the vehicle, in log order
	Access   []judge.Entry  // the vehicle's access history, if available
	Rules    *Rules         // rules in force at the vehicle's last record
	Cases    []cases.Status // status of each case at the time AsOf
	Effects  []cases.Effect // effects of decisions in force, in log order
	Disputed []string       // hex leaf hashes of readings that are or may be under dispute at AsOf
	AsOf     int64          // ms since 1970 UTC

	Standings map[string]Standing // credibility of readings, by hex leaf hash

	// Further input for the answers; see answers.Input.
	VIN       string
	Makers    []string
	Central   string
	NoticesOf []string
	Notices   []judge.Entry
	Workshop  []judge.Entry
	LeaseKM   int64
}

// Mean interprets a vehicle's records. Both verifiers and nodes use it. It does not verify its input.
func Mean(k *Known) *Meaning {
	p := judge.ParamsOf(k.Rules.Judgement)
	p.Rules = k.Rules.Version
	m := &Meaning{AsOf: k.AsOf, Rules: k.Rules.Version, Bounds: cases.DefaultBounds(), Marks: map[string][]Mark{}}
	m.Standings = k.Standings
	maps.Copy(m.Bounds, k.Rules.Cases)
	m.Effective = effective.Of(effective.Input{
		Vehicle: k.Entries, Workshop: k.Workshop, Cases: k.Cases, Effects: k.Effects, Bounds: m.Bounds,
	})
	h := &judge.History{Disputed: k.Disputed, Access: k.Access, RolledBack: cases.RolledBack(k.Cases)}
	h.Entries, h.Effects = m.Effective.ForJudge()
	m.Cases, m.Effects, m.Judgement = m.Effective.Cases(), h.Effects, judge.Judge(h, p, k.AsOf)
	if n := len(k.Entries); n > 0 { // the judgement covers the whole history, including the entries that were removed
		m.Judgement.Entries, m.Judgement.First, m.Judgement.Last = n, k.Entries[0].Index, k.Entries[n-1].Index
	}
	records := map[string]*record.Record{}
	for _, e := range k.Entries {
		if e.Record != nil {
			records[e.Hash] = e.Record
			m.mark(e.Hash, timeMarks(e.Record, e.Time, &p)...)
		}
	}
	m.markEffects(records)
	m.markChanges(k)
	open := map[string]bool{} // true if the reading's dispute is known to be open
	for i := range k.Cases {
		for _, r := range k.Cases[i].Readings {
			open[r] = open[r] || !k.Cases[i].Unclear
		}
	}
	for _, h := range k.Disputed {
		known, ok := open[h]
		m.mark(h, Mark{Code: MarkDisputed, Unclear: ok && !known})
	}
	for _, r := range m.Judgement.Readings {
		switch {
		case r.Named:
			m.mark(r.Hash, Mark{Code: MarkContradicts})
		case r.BothSides:
			m.mark(r.Hash, Mark{Code: MarkOneSide})
		}
	}
	m.Answers = answers.Of(&answers.Input{
		VIN: k.VIN, Entries: m.Effective.InForce(k.Entries), Judgement: m.Judgement, AsOf: k.AsOf, LeaseKM: k.LeaseKM,
		Makers: k.Makers, Central: k.Central, NoticesOf: k.NoticesOf, Notices: k.Notices, Workshop: m.Effective.InForce(k.Workshop),
	})
	return m
}

// InForce returns the results with the current version of each record. It omits withdrawn and struck-out entries, and
// the withdrawals and amendments themselves. Facts about the vehicle must be derived from this list. If m is nil, the
// results are returned unchanged.
func (m *Meaning) InForce(results []Result) []Result {
	if m == nil {
		return results
	}
	current := make([]Result, 0, len(results))
	for _, e := range results {
		if e.Record != nil {
			if e.Record = m.Effective.Version(Hex(e.Hash), e.Record); e.Record == nil {
				continue
			}
		}
		current = append(current, e)
	}
	return current
}

func (m *Meaning) mark(hash string, marks ...Mark) {
	if len(marks) > 0 {
		m.Marks[hash] = append(m.Marks[hash], marks...)
	}
}

// CasesAbout lists the cases in all of a vehicle's histories, in log order, evaluated at asOf (ms).
func CasesAbout(b cases.Book, vehicle string, asOf int64) (all []cases.Status) {
	for _, history := range historiesAbout(vehicle) {
		all = append(all, cases.Statuses(b, history, asOf)...)
	}
	slices.SortStableFunc(all, func(x, y cases.Status) int { return cmp.Compare(x.Index, y.Index) })
	return all
}

// meaning interprets a file whose proofs are valid. For a vehicle's file it sets Report.Found, and for a recall
// campaign's file it returns a summary.
func (c *check) meaning() (campaign *Campaign) {
	// The quorum's time is truncated to seconds and may be unknown, so use the seal's time if it is later.
	asOf, book := max(c.rep.AsOf*1000, c.seal.Time), c.casework
	if isCampaign(c.file.Subject) {
		records := c.entries(c.file.History(c.file.Subject))
		campaign = CampaignOf(records, CampaignCases(book, c.file.Subject, CampaignVehicles(records), asOf), asOf)
	}
	if !c.file.ownVehicle(c.file.Subject) {
		return campaign
	}
	c.leaveOpen()
	k := &Known{
		Rules: &c.rules, AsOf: asOf,
		Cases: CasesAbout(book, c.file.Subject, asOf), Effects: cases.Effects(book, c.file.Subject), Disputed: cases.Disputed(book, c.file.Subject, asOf),
	}
	k.VIN, k.Makers, k.LeaseKM = strings.TrimPrefix(c.file.Subject, "vehicle/"), c.auth.Makers(c.file.Subject), c.opt.LeaseKM
	if m := c.auth.Members[c.auth.Governance.Rules.CentralSupport]; m != nil && contains(k.Makers, m.Name) && !c.auth.isMaker(m, k.VIN) {
		k.Central = m.Name
	}
	k.Entries = c.entries(c.file.History(c.file.Subject))
	if h := c.file.History("workshop/" + k.VIN); h != nil {
		k.Workshop = c.entries(h)
	}
	if h := c.file.History("access/" + k.VIN); h != nil {
		k.Access = c.entries(h)
	}
	for i := range c.file.Histories {
		if h := &c.file.Histories[i]; isNotice(h.Subject) {
			k.NoticesOf = append(k.NoticesOf, strings.TrimPrefix(h.Subject, "notice/"))
			k.Notices = append(k.Notices, c.entries(h)...)
		}
	}
	slices.SortFunc(k.Notices, func(a, b judge.Entry) int { return cmp.Compare(a.Index, b.Index) })
	k.Standings = c.auth.Standings(c.rep.Results)
	c.rep.Found = Mean(k)
	return nil
}

// entries converts a history to judge entries. Withheld entries have no record.
func (c *check) entries(h *FileHistory) (out []judge.Entry) {
	for _, e := range h.Entries {
		entry := judge.Entry{Index: e.Index, Time: e.Time, Hash: Hex(e.Hash)}
		if e.Note != nil {
			entry.Record = c.all[e.Index].rec
		}
		out = append(out, entry)
	}
	return out
}
