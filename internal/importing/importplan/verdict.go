package importplan

import (
	"context"
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/judge"
)

// breakCodes gives the warning code for each cause of a break in the mileage.
var breakCodes = map[string]string{
	judge.Drop: judge.WarnDrop, judge.TooFast: judge.WarnRate, judge.ImpossibleSpeed: judge.WarnRateImpossible,
}

var defaultParams = judge.ParamsOf(nil)

const hintVerdict = "check the mileage, unit, date and vehicle: a record on the log cannot be removed"

// checkVerdict marks the new readings that would worsen the vehicle's verdict. If the member wrote the whole
// history, the readings are judged locally. Otherwise the node judges them, because the member may not be allowed to
// read the other records. The node cannot compare readings across requests, so a series that needs several requests
// is also judged locally.
func (v *vehiclePlanner) checkVerdict(ctx context.Context) error {
	if len(v.planned) == 0 {
		return nil
	}
	nodeJudges := (v.shared || v.hasCases) && v.canCheck()
	if (!nodeJudges || len(v.planned) > maxChecked) && len(v.entries)+len(v.planned) > 1 {
		v.judgeLocally()
	}
	return v.queueChecks(ctx, v.planned, nodeJudges)
}

func (v *vehiclePlanner) judgeLocally() {
	entries, indexes := v.withPlanned()
	j := judge.Judge(&judge.History{Entries: entries}, defaultParams, v.now.UnixMilli())
	if len(j.Breaks) == 0 && len(v.readings) == 0 {
		return // there is no verdict yet that could get worse
	}
	after := v.verdict(entries)
	readings := map[string]judge.Value{}
	for _, r := range j.Readings {
		readings[r.Hash] = r.Effective
	}
	describe := func(hash string) string {
		r := readings[hash]
		return fmt.Sprintf("%s (%.10s)", Mileage(r.Value, r.Unit), r.EventTime)
	}
	warned := false
	for _, b := range j.Breaks {
		move := b.Move("from " + describe(b.From) + " to " + describe(b.To))
		reason := Reason{breakCodes[b.Why], fmt.Sprintf("%s: %s; the verdict would be %q", v.vin, move, after.State), hintVerdict}
		for _, hash := range suspects(b, indexes) {
			warned = true
			v.plan.update(indexes[hash], func(e *Entry) { e.suspect(reason) })
		}
	}
	if warned || after.State == buyer.Yes {
		return
	}
	if before := v.verdict(v.entries); before.State == buyer.Yes || before.State != buyer.No && after.State == buyer.No {
		text := fmt.Sprintf("the verdict of %s would change from %q to %q: %s", v.vin, before.State, after.State, after.Sentence)
		v.plan.update(v.planned[0].index, func(e *Entry) { e.suspect(Reason{WarnVerdictWorse, text, hintVerdict}) })
	}
}

// suspects returns the new readings that cause a contradiction in the mileage. These are normally the readings that
// the judgement omits from its consistent series. If it omits no new reading, they are the readings at which the
// mileage falls or jumps.
func suspects(b judge.Break, planned map[string]int) []string {
	onlyNew := func(hashes ...string) []string {
		return slices.DeleteFunc(slices.Clone(hashes), func(hash string) bool {
			_, isNew := planned[hash]
			return !isNew
		})
	}
	if named := onlyNew(b.Readings...); len(named) > 0 {
		return named
	}
	return onlyNew(b.From, b.To)
}

// withPlanned returns the history as it would be after the import. The new readings get placeholder leaf hashes. The
// returned map gives the position in the plan for each placeholder.
func (v *vehiclePlanner) withPlanned() (entries []judge.Entry, indexes map[string]int) {
	entries, indexes = slices.Clone(v.entries), map[string]int{}
	var logIndex uint64
	if len(entries) > 0 {
		logIndex = entries[len(entries)-1].Index
	}
	for _, p := range v.planned {
		d, hash := p.draft.Record(), fmt.Sprintf("%064x", p.index)
		logIndex++
		indexes[hash] = p.index
		entries = append(entries, judge.Entry{Index: logIndex, Time: v.now.UnixMilli(), Hash: hash, Record: &record.Record{
			Author: v.Author.Member, ID: d.ID, Type: d.Type, Def: record.Lookup(d.Type), Subjects: d.Subjects, Body: d.Body,
			EventTime: momentOf(d.EventTime).Time, Precision: d.Precision, Captured: v.now,
		}})
	}
	return entries, indexes
}

// verdict returns the answer that a buyer would get for a history.
func (v *vehiclePlanner) verdict(entries []judge.Entry) *buyer.Answer {
	subject := record.VehicleSubject(string(v.vin))
	known := &verify.Known{Entries: entries, Rules: &verify.Rules{}, VIN: string(v.vin), AsOf: v.now.UnixMilli()}
	report := &verify.Report{
		Genuine: true, Subject: subject, AsOf: v.now.Unix(), Records: len(entries), Found: verify.Mean(known),
	}
	for _, e := range entries {
		result := verify.Result{Subject: subject, Index: e.Index, Time: e.Time, Verdict: verify.Valid, Record: e.Record}
		hash, _ := hex.DecodeString(e.Hash)
		copy(result.Hash[:], hash)
		report.Results = append(report.Results, result)
	}
	return buyer.Of(report, buyer.Question{VIN: subject, Now: v.now})
}
