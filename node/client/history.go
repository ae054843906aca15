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

// HistoryAnswer is the history of a vehicle, or of a recall campaign, as a
// node knows it. It is no proof.
type HistoryAnswer struct {
	Subject string         `json:"subject"`
	Size    uint64         `json:"size" doc:"tree size that it is complete up to"`
	Entries []HistoryEntry `json:"entries"`
	Known   *KnownAnswer   `json:"known,omitempty" doc:"what the meaning of the history follows from beside the records; absent where this reader may not see all of them"`
	// ReadsSince says from when on reads without a grant are written down.
	ReadsSince int64 `json:"reads_since,omitempty" doc:"with=access: since when reads without a grant are on the log (access.read), ms since 1970 UTC; absent if they are not"`
	// Unattended is present for readers of the access history, such as owners and auditors.
	Unattended []verify.Unattended `json:"unattended,omitempty" doc:"grants, links and sales from dealers that never had the vehicle"`
	// With ?with=notices: what the vehicle's makers and the authors of its
	// records announced.
	Makers  []string        `json:"makers,omitempty" doc:"with=notices: members whose service plans count for the vehicle"`
	Notices []NoticeHistory `json:"notices,omitempty" doc:"with=notices"`
	Meaning *MeaningAnswer  `json:"meaning,omitempty" doc:"with=meaning: inference, no record says it; absent where known is"`
	Answer  *buyer.Answer   `json:"answer,omitempty" doc:"with=meaning: inference: may this mileage be trusted?"`
}

// HistoryEntry is one record of a history.
type HistoryEntry struct {
	Subject  string `json:"subject,omitempty" doc:"the history, if it is another than the answer's"`
	Index    uint64 `json:"index"`
	Time     int64  `json:"time" doc:"log time, ms since 1970 UTC"`
	LeafHash string `json:"leaf_hash"`
	Note     string `json:"note,omitempty" doc:"absent where this reader may not see it"`
}

// NoticeHistory is all that one member announced.
type NoticeHistory struct {
	Member  string         `json:"member"`
	Entries []HistoryEntry `json:"entries"`
}

// KnownAnswer is what a node adds to a history, so that a reader who holds no
// proof can work out what it means: verify.Mean.
type KnownAnswer struct {
	AsOf      int64            `json:"as_of" doc:"ms since 1970 UTC"`
	Rules     int64            `json:"rules_version"`
	Bounds    map[string]int64 `json:"bounds" doc:"of cases, in the rules in force now"`
	Judgement map[string]int64 `json:"judgement" doc:"its parameters"`
	Calendars []cases.Calendar `json:"calendars,omitempty" doc:"of the rules in force now: which days are working days"`
	Cases     []cases.Status   `json:"cases"`
	Makers    []string         `json:"makers,omitempty" doc:"members that stand for the vehicle's maker in its cases"`
	Effects   []cases.Effect   `json:"effects" doc:"of decisions in force"`
	Disputed  []string         `json:"disputed" doc:"leaf hashes of readings under an open dispute"`
}

// MeaningAnswer is what a vehicle's records add up to, for programs that don't
// work it out themselves. The fields are those of milepost verify --json.
type MeaningAnswer struct {
	Judgement json.RawMessage  `json:"judgement"`
	Recalls   []string         `json:"open_recalls" doc:"campaigns that are open on the vehicle"`
	Answers   *answers.Answers `json:"answers"`
}

// Results opens the records of a history that a node sent; nobody has proved
// them. Code: unexpected.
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

// EntriesOf are the results of one history, as what judges them takes them.
func EntriesOf(results []verify.Result, subject string) (entries []judge.Entry) {
	for _, r := range results {
		if r.Subject == subject {
			entries = append(entries, judge.Entry{Index: r.Index, Time: r.Time, Hash: verify.Hex(r.Hash), Record: r.Record})
		}
	}
	return entries
}

// Mean works out what a vehicle's history adds up to, and opens its records.
// leaseKM is what a lease contract allows in all, 0 if that is not known.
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

// BuyersAnswer answers what a buyer asks of the vehicle, by what Mean returned,
// in a unit or in that of the readings. It is as good as the node's word, and nil
// for a recall campaign, or where the node said too little.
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
		return nil // what is hidden in another history may be a dispute about this one
	}
	return buyer.Of(r, buyer.Question{VIN: a.Subject, Now: time.UnixMilli(m.AsOf), Unit: unit})
}

// AddMeaning adds the buyer's answer, and the meaning where all records are shown.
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

// InFleet makes of a vehicle's history what a fleet's figures are added up
// from.
func (a *HistoryAnswer) InFleet(v *fleet.Vehicle) error {
	m, results, err := a.Mean(0)
	if err != nil {
		return err
	}
	v.Entries, v.Workshop = EntriesOf(results, a.Subject), EntriesOf(results, "workshop/"+v.VIN)
	v.Answers, v.Judged, v.Cases = m.Answers, m.Judgement, m.Cases
	return nil
}

// Campaign works out of a campaign's history how far the recall has come.
func (a *HistoryAnswer) Campaign() (*verify.Campaign, error) {
	results, err := a.Results()
	if err == nil && a.Known == nil {
		err = fault.New("unexpected", a.Subject, "the node did not say how its cases stand")
	}
	if err != nil {
		return nil, err
	}
	return verify.CampaignOf(EntriesOf(results, a.Subject), a.Known.Cases, a.Known.AsOf), nil
}
