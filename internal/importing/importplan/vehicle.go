package importplan

import (
	"context"
	"math"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
)

// vehiclePlanner decides the status of each row for one vehicle.
type vehiclePlanner struct {
	*builder
	*history

	// The survey method fills in these fields during a first pass over the vehicle's rows.
	spreads     map[int64]spread    // range of mileages at each Unix time, excluding telematics rows
	completions map[string][]moment // completion times by order number
	overlaps    bool                // the file repeats at least one logged reading
	lowest      int64               // lowest mileage, in metres

	share          share
	telematicsDays map[int64]bool
	plannedLines   map[readingKey]int // maps each new reading to its line number in the file
	planned        []plannedReading   // the new readings, in file order
	costs          map[string]string  // maps each logged cost commitment to its amount; nil until needed
	costsFetched   bool               // the node has been asked for amounts
}

// readingKey identifies a reading. Rows that describe the same reading have equal keys.
type readingKey struct {
	time, unit, result, purpose string
	value                       int64
}

func keyOf(d importer.Draft) readingKey {
	if d.Order != nil {
		// Ignore the purpose, as the record ID does, so that work orders with different purposes can share a
		// reading.
		d.Purpose = ""
	}
	return readingKey{d.EventTime, d.Unit, d.Result, d.Purpose, d.Value}
}

type plannedReading struct {
	index int // index into Plan.entries
	draft importer.Draft
}

func (b *builder) planVehicle(ctx context.Context, h *history, rows []int) error {
	v := &vehiclePlanner{
		builder: b, history: h, share: newShare(h), lowest: math.MaxInt64,
		spreads: map[int64]spread{}, telematicsDays: map[int64]bool{},
		plannedLines: map[readingKey]int{}, completions: map[string][]moment{},
	}
	for _, r := range h.readings {
		if r.source == "telematics" {
			v.telematicsDays[r.at.day()] = true
		}
	}
	for _, i := range rows {
		v.survey(b.plan.load(i))
	}
	for _, i := range rows {
		e := b.plan.load(i)
		if err := v.planEntry(ctx, i, &e); err != nil {
			return err
		}
		if e.Status == Changed && b.confirmed(confirmKeepLogged) {
			e.Status, e.Reason.Hint = Skipped, ""
		}
		b.plan.store(i, e)
	}
	return v.checkVerdict(ctx)
}

// planEntry runs the checks in order, and stops as soon as a check decides that the entry will not be signed. It
// first checks whether the row is already logged, so that rows imported by a previous version are never reported as
// rejected.
func (v *vehiclePlanner) planEntry(ctx context.Context, index int, e *Entry) error {
	logged := v.findReading(e.Draft)
	switch {
	case logged != nil && e.Draft.Order == nil:
		e.setPresent()
		if logged.purpose != e.Draft.Purpose || logged.source != e.Draft.Source {
			e.note("the reading is on the log with the purpose " + logged.purpose + " and the source " + logged.source)
		}
	case logged != nil:
		e.Logged = logged.LoggedReading
	}
	if e.Draft.Order != nil {
		if err := v.compareOrder(ctx, index, e); err != nil {
			return err
		}
	}
	for _, check := range []func(*Entry){
		v.checkDates, v.checkMoved, v.checkAgainstLog, v.checkRepeated, v.checkAgainstFile, v.checkAttachments, v.checkSize,
	} {
		if e.Status.Signs() {
			check(e)
		}
	}
	if e.Status.Signs() {
		v.accept(index, e)
	}
	return nil
}

func (e *Entry) setPresent() {
	e.Status, e.Reason, e.Logged = Present, Reason{Code: "present", Text: "already on the log"}, LoggedReading{}
}

// addsReading reports whether signing an entry creates a reading. It is false for a work order that refers to an
// existing reading.
func (v *vehiclePlanner) addsReading(e *Entry) bool {
	return e.Logged.Hash == "" && (e.Draft.Order == nil || v.plannedLines[keyOf(e.Draft)] == 0)
}

// accept records that an entry will be signed.
func (v *vehiclePlanner) accept(index int, e *Entry) {
	d := e.Draft
	if d.Order != nil {
		checkHiddenTotal(e)
	}
	if !v.addsReading(e) {
		if e.Logged.Hash == "" {
			v.plan.sharedReadings[d.ID] = true
		}
		return
	}
	if len(v.planned) == 0 && d.VIN.CheckDigit() == record.CheckBad {
		e.suspect(Reason{
			Code: "check_digit", Text: "the check digit of " + string(d.VIN) + " does not match",
			Hint: "compare the VIN with the vehicle",
		})
	}
	v.plannedLines[keyOf(d)] = e.Lines[0]
	v.planned = append(v.planned, plannedReading{index, d})
	if isTelematics(d) {
		v.telematicsDays[momentOf(d.EventTime).day()] = true
	}
}

func isTelematics(d importer.Draft) bool { return d.Source == "telematics" && d.Order == nil }
