package importplan

import (
	"context"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/judge"
)

// maxChecked is the number of records that a node checks in one request.
const maxChecked = 256

// verdictWarnings are the node's warnings that affect a verdict. All others are advisory.
var verdictWarnings = []string{judge.WarnDrop, judge.WarnRate, judge.WarnRateImpossible, "jump", "static"}

// nodeCheck is a new reading that the node will check.
type nodeCheck struct {
	plannedReading
	decisive bool // if true, the response can change the entry's status; if false, it only adds notes
}

// canCheck reports whether records can be sent to a node for checking. This needs a signing key, because a node
// checks only signed records.
func (b *builder) canCheck() bool { return b.Log != nil && b.Author.Key != nil }

// queueChecks queues one vehicle's readings for the node to check. They share a request if possible, so that the
// node can compare them with each other.
func (b *builder) queueChecks(ctx context.Context, readings []plannedReading, decisive bool) error {
	if !b.canCheck() || !decisive && b.Advise <= 0 {
		return nil
	}
	for group := range slices.Chunk(readings, maxChecked) {
		if len(b.checks)+len(group) > maxChecked {
			if err := b.flushChecks(ctx); err != nil {
				return err
			}
		}
		for _, r := range group {
			b.checks = append(b.checks, nodeCheck{r, decisive})
		}
	}
	return nil
}

func (b *builder) flushChecks(ctx context.Context) error {
	if len(b.checks) == 0 {
		return nil
	}
	notes := make([][]byte, len(b.checks))
	for i, c := range b.checks {
		var err error
		if notes[i], err = b.sign(c.draft.Record(), nil); err != nil {
			return err
		}
	}
	results, err := b.check(ctx, notes)
	if err != nil {
		return err
	}
	for i, c := range b.checks {
		b.plan.update(c.index, func(e *Entry) { b.applyCheck(e, results[i], c.decisive) })
		b.Advise--
	}
	b.checks = b.checks[:0]
	return nil
}

func (b *builder) applyCheck(e *Entry, result client.CheckedRecord, decisive bool) {
	if reason, refused := refusal(result); refused && decisive {
		e.Status, e.Reason = Rejected, reason
	}
	for _, w := range result.Warnings {
		switch {
		case decisive && slices.Contains(verdictWarnings, w.Code):
			e.suspect(Reason{w.Code, string(e.Draft.VIN) + ": " + w.Text, hintVerdict})
		case b.Advise > 0 && w.Code != e.Reason.Code && w.Code != "check_digit":
			e.Notes = append(e.Notes, Reason{Code: w.Code, Text: w.Text})
		}
	}
}

// refusal returns the reason why the node would refuse a record. A reused ID is not treated as a refusal, because it
// means that the record is already logged.
func refusal(result client.CheckedRecord) (reason Reason, refused bool) {
	if e := result.Error; e != nil && e.Code != "id_reused" {
		return Reason{e.Code, e.Error, e.Hint}, true
	}
	return Reason{}, false
}

func (b *builder) check(ctx context.Context, notes [][]byte) (results []client.CheckedRecord, err error) {
	err = client.Again(ctx, func() error {
		answer, err := b.Log.Check(ctx, notes...)
		if err == nil {
			results = answer.Records
		}
		return err
	})
	return results, err
}

// checkAuthority asks the node whether the author may write the first new entry. If not, it rejects every entry. One
// accepted entry is not enough, because a device's key may be restricted to a single vehicle. The check therefore
// continues until the node has accepted entries for two vehicles.
func (b *builder) checkAuthority(ctx context.Context) error {
	if !b.canCheck() {
		return nil
	}
	var general Reason              // a refusal that applies to every vehicle
	byVehicle := map[int32]Reason{} // refusal for each checked vehicle; the zero Reason means accepted
	for i, accepted := 0, 0; i < len(b.plan.entries) && accepted < 2; i++ {
		packed := b.plan.entries[i]
		if !packed.status().Signs() {
			continue
		}
		reason, checked := byVehicle[packed.vehicle]
		if general.Code != "" {
			reason = general
		} else if !checked {
			var err error
			switch reason, err = b.probe(ctx, b.plan.load(i)); {
			case err != nil:
				return err
			case reason.Code == "":
				accepted++
			case !strings.HasPrefix(reason.Text, "subjects:"):
				general = reason
			}
			byVehicle[packed.vehicle] = reason
		}
		if reason.Code != "" {
			b.plan.update(i, func(e *Entry) { e.Status, e.Reason = Rejected, reason })
		}
	}
	return nil
}

// probe returns the reason why the node would refuse the author of an entry, or the empty Reason.
func (b *builder) probe(ctx context.Context, e Entry) (Reason, error) {
	e.Draft.Files = nil
	records, err := b.plan.NewSigner(nil).Sign(e)
	if err != nil {
		return Reason{}, err
	}
	var notes [][]byte
	for _, r := range records {
		notes = append(notes, r.Note)
	}
	results, err := b.check(ctx, notes)
	for _, result := range results {
		if result.Error == nil {
			continue
		}
		// These refusals concern only this row.
		if result.Error.Code == "future" || result.Error.Code == "id_reused" ||
			result.Error.Code == "unknown_type" && e.Draft.Value > record.MaxOdometer {
			break
		}
		reason, _ := refusal(result)
		return reason, nil
	}
	return Reason{}, err
}
