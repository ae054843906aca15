package client

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/fleet"
	"github.com/milepost-log/milepost/verify/judge"
)

// HistoryAnswer is a node's view of the history of a vehicle or recall campaign. It is not a proof.
type HistoryAnswer struct {
	Subject string         `json:"subject"`
	Size    uint64         `json:"size" doc:"tree size up to which the history is complete"`
	Entries []HistoryEntry `json:"entries"`
	Known   *KnownAnswer   `json:"known,omitempty" doc:"context needed to interpret the records; absent if any record is withheld"`
	// ReadsSince is when the log began to record reads that need no grant.
	ReadsSince int64 `json:"reads_since,omitempty" doc:"with=access: when logging of reads without a grant began, ms since 1970 UTC; absent if disabled"`
	// Unattended lists the grants, links and sales from dealers that had never worked on the vehicle. It is included
	// only for callers who may read the access history, such as owners and auditors.
	Unattended []verify.Unattended `json:"unattended,omitempty" doc:"grants, links and sales from dealers that never had the vehicle"`
	// These fields are set if the request has ?with=notices. The notices come from the vehicle's manufacturers and
	// from the authors of its records.
	Makers  []string        `json:"makers,omitempty" doc:"with=notices: members whose service plans apply to the vehicle"`
	Notices []NoticeHistory `json:"notices,omitempty" doc:"with=notices"`
	Meaning *MeaningAnswer  `json:"meaning,omitempty" doc:"with=meaning: conclusions drawn from the records; present only together with the field 'known'"`
	Answer  *buyer.Answer   `json:"answer,omitempty" doc:"with=meaning: the verdict on whether the mileage can be trusted"`
}

// HistoryEntry is one record of a history.
type HistoryEntry struct {
	Subject  string `json:"subject,omitempty" doc:"the entry's history, if it differs from the response's subject"`
	Index    uint64 `json:"index"`
	Time     int64  `json:"time" doc:"log time, ms since 1970 UTC"`
	LeafHash string `json:"leaf_hash"`
	Note     string `json:"note,omitempty" doc:"the signed record; absent if withheld"`
}

// NoticeHistory holds one member's notices.
type NoticeHistory struct {
	Member  string         `json:"member"`
	Entries []HistoryEntry `json:"entries"`
}

// KnownAnswer is the context that verify.Mean needs to interpret a history without a proof file.
type KnownAnswer struct {
	AsOf      int64            `json:"as_of" doc:"ms since 1970 UTC"`
	Rules     int64            `json:"rules_version"`
	Bounds    map[string]int64 `json:"bounds" doc:"case deadlines and limits in the current rules"`
	Judgement map[string]int64 `json:"judgement" doc:"parameters of the mileage assessment"`
	Calendars []cases.Calendar `json:"calendars,omitempty" doc:"working-day calendars in the current rules"`
	Cases     []cases.Status   `json:"cases"`
	Makers    []string         `json:"makers,omitempty" doc:"members that act for the manufacturer in the vehicle's cases"`
	Effects   []cases.Effect   `json:"effects" doc:"effects of the decisions in force"`
	Disputed  []string         `json:"disputed" doc:"leaf hashes of readings under an open dispute"`

	Standings map[string]verify.Standing `json:"standings,omitempty" doc:"credibility of readings by leaf hash: inspector, fraud or compromised"`
}

// MeaningAnswer holds the conclusions drawn from a vehicle's records, for clients that do not compute them. The
// fields match `milepost verify --json`.
type MeaningAnswer struct {
	Judgement json.RawMessage  `json:"judgement"`
	Recalls   []string         `json:"open_recalls" doc:"campaigns that are open on the vehicle"`
	Answers   *answers.Answers `json:"answers"`
}

// Results parses the history's records without verifying them. Code: unexpected.
func (a *HistoryAnswer) Results() ([]verify.Result, error) { return resultsOf(a.Subject, a.Entries) }

func resultsOf(subject string, entries []HistoryEntry) (results []verify.Result, err error) {
	for _, e := range entries {
		res := verify.Result{Subject: cmp.Or(e.Subject, subject), Index: e.Index, Time: e.Time, Verdict: verify.Withheld}
		raw, err := hex.DecodeString(e.LeafHash)
		if err != nil || len(raw) != 32 {
			return nil, fault.New("unexpected", subject, "the node sent an entry without a leaf hash")
		}
		res.Hash = [32]byte(raw)
		if e.Note != "" {
			if res.Record, err = record.Open([]byte(e.Note)); err != nil {
				return nil, fault.New("unexpected", subject, "the node sent a malformed record").Because(err)
			}
			res.Verdict = verify.Valid
		}
		results = append(results, res)
	}
	return results, nil
}

// EntriesOf converts the results for one subject into input for package judge.
func EntriesOf(results []verify.Result, subject string) (entries []judge.Entry) {
	for _, r := range results {
		if r.Subject == subject {
			entries = append(entries, judge.Entry{Index: r.Index, Time: r.Time, Hash: verify.Hex(r.Hash), Record: r.Record})
		}
	}
	return entries
}

// Mean parses and assesses a vehicle's history. leaseKM is the total distance that a lease allows, or 0 if unknown.
func (a *HistoryAnswer) Mean(leaseKM int64) (*verify.Meaning, []verify.Result, error) {
	results, err := a.Results()
	if err != nil {
		return nil, nil, err
	}
	known := verify.Known{Rules: &verify.Rules{}, VIN: strings.TrimPrefix(a.Subject, "vehicle/"), LeaseKM: leaseKM, Makers: a.Makers}
	known.Entries = EntriesOf(results, a.Subject)
	known.Workshop = EntriesOf(results, "workshop/"+known.VIN)
	known.Access = EntriesOf(results, "access/"+known.VIN)
	for _, e := range known.Entries {
		known.AsOf = max(known.AsOf, e.Time)
	}
	if k := a.Known; k != nil {
		known.Rules = &verify.Rules{Version: k.Rules, Cases: k.Bounds, Judgement: k.Judgement}
		known.Cases, known.Effects, known.Disputed, known.AsOf = k.Cases, k.Effects, k.Disputed, k.AsOf
		known.Standings = k.Standings
	}
	for _, n := range a.Notices {
		announced, err := resultsOf("notice/"+n.Member, n.Entries)
		if err != nil {
			return nil, nil, err
		}
		known.NoticesOf = append(known.NoticesOf, n.Member)
		known.Notices = append(known.Notices, EntriesOf(announced, "notice/"+n.Member)...)
	}
	slices.SortFunc(known.Notices, func(a, b judge.Entry) int { return cmp.Compare(a.Index, b.Index) })
	return verify.Mean(&known), results, nil
}

// BuyersAnswer derives the buyer's verdict from the results of Mean. An empty unit selects the unit of the readings.
// The verdict relies on the node's honesty. It is nil for a recall campaign, or if the response lacks the necessary
// context.
func (a *HistoryAnswer) BuyersAnswer(m *verify.Meaning, results []verify.Result, unit string) *buyer.Answer {
	r := &verify.Report{Genuine: true, Subject: a.Subject, AsOf: m.AsOf / 1000, Found: m, Results: results}
	for _, e := range results {
		if e.Subject == a.Subject {
			r.Records++
			if e.Record == nil {
				r.Withheld++
			}
		}
	}
	if a.Known == nil && r.Withheld == 0 {
		// Give no verdict, because a record that is withheld from a related history could dispute the readings.
		return nil
	}
	return buyer.Of(r, buyer.Question{VIN: a.Subject, Now: time.UnixMilli(m.AsOf), Unit: unit})
}

// AddMeaning adds the buyer's verdict and, if no record is withheld, the full assessment.
func (a *HistoryAnswer) AddMeaning(leaseKM int64) error {
	m, results, err := a.Mean(leaseKM)
	if err != nil {
		return err
	}
	a.Answer = a.BuyersAnswer(m, results, "")
	if a.Known == nil {
		return nil
	}
	a.Meaning = &MeaningAnswer{Judgement: m.Judgement.JSON(), Recalls: []string{}, Answers: m.Answers}
	for _, c := range cases.OpenRecalls(m.Cases) {
		a.Meaning.Recalls = append(a.Meaning.Recalls, strings.TrimPrefix(c, "campaign/"))
	}
	return nil
}

// InFleet copies this history and its assessment into v, for use in a fleet report.
func (a *HistoryAnswer) InFleet(v *fleet.Vehicle) error {
	m, results, err := a.Mean(0)
	if err != nil {
		return err
	}
	current := m.InForce(results)
	v.Entries, v.Workshop = EntriesOf(current, a.Subject), EntriesOf(current, "workshop/"+v.VIN)
	v.Answers, v.Judged, v.Cases = m.Answers, m.Judgement, m.Cases
	v.Verdict, v.Meaning, v.Results, v.Unattended = a.BuyersAnswer(m, results, ""), m, results, a.Unattended
	return nil
}

// Campaign computes a recall's progress from its history.
func (a *HistoryAnswer) Campaign() (*verify.Campaign, error) {
	results, err := a.Results()
	if err == nil && a.Known == nil {
		err = fault.New("unexpected", a.Subject, "the response lacks the status of the recall's cases")
	}
	if err != nil {
		return nil, err
	}
	return verify.CampaignOf(EntriesOf(results, a.Subject), a.Known.Cases, a.Known.AsOf), nil
}
