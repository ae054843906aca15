package mileage

import (
	"math"
	"slices"
	"time"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/judge"
)

// LateRecord is a record that its author may have invented afterwards. A late record cannot earn the verdict Yes
// while it is fresh. A backdated record also never softens a contradiction, because its author could already see the
// readings that it had to match.
type LateRecord struct {
	Record     *record.Record
	Hash       string // leaf hash in hex
	Day        int64  // date of the event, after any correction
	LogDay     int64
	Backdated  bool
	CountsFrom int64 // first day on which the record can earn the verdict Yes
	Fresh      bool  // the file was made before CountsFrom
}

// DescribesVehicle reports whether the record holds the vehicle's particulars, as opposed to a mileage.
func (r *LateRecord) DescribesVehicle() bool { return r.Record.Type == rectype.VehicleCreated }

// RestartsOdometer reports whether the record is a replacement or a rollover.
func (r *LateRecord) RestartsOdometer() bool { return isEvent(r.Record) }

// batch identifies the records that one member logged on one day.
type batch struct {
	author string
	logDay int64
}

func (r *LateRecord) batch() batch { return batch{r.Record.Author, r.LogDay} }

// horizon tracks the latest date of the readings logged so far. It can ignore one batch, so that the order of the
// rows in an imported archive does not matter.
type horizon struct {
	leader        batch // the batch with the latest reading
	latest, other int64 // date of the latest reading, and of the latest one outside the leading batch
}

const never = math.MinInt64

func (h *horizon) add(b batch, day int64) {
	switch {
	case b == h.leader:
		h.latest = max(h.latest, day)
	case day > h.latest:
		h.leader, h.latest, h.other = b, day, h.latest
	default:
		h.other = max(h.other, day)
	}
}

func (h *horizon) outside(b batch) int64 {
	if b == h.leader {
		return h.other
	}
	return h.latest
}

// lateRecords lists the late records in log order.
func (h *history) lateRecords() (all []LateRecord) {
	byHash, today := readings(h.meaning.Judgement), Day(time.UnixMilli(h.meaning.AsOf).UTC())
	seen := horizon{latest: never, other: never}
	for _, e := range h.entries {
		r := LateRecord{Record: e.Record, Hash: e.hash, Day: Day(e.Record.EventTime), LogDay: e.logDay}
		reading, excuse := byHash[e.hash], false
		switch {
		case reading != nil:
			r.Day = reading.Day
		case isEvent(e.Record):
			// An event changes the meaning of the reading after it, whatever date the event itself has.
			if after := byHash[e.Record.Body.Get("after_ref").Str]; after != nil {
				r.Day = min(r.Day, after.Day)
			}
			// If another member had already logged a decrease, the event may be an excuse for it, however prompt it is.
			if lower := h.firstDecrease(e, byHash[e.Record.Body.Get("before_ref").Str]); lower != nil {
				r.Day, excuse = min(r.Day, lower.Day), true
			}
		case !r.DescribesVehicle():
			continue
		}
		late := r.LogDay-r.Day > promptDays
		r.Backdated = late && r.Day <= seen.outside(r.batch())
		late = late || excuse
		if r.DescribesVehicle() {
			late = seen.latest != never
			r.Backdated = late
		}
		if reading != nil && hasValue(reading) {
			seen.add(r.batch(), min(r.Day, r.LogDay))
		}
		if late && (reading == nil || hasValue(reading)) && !h.exempt(e.hash, e.Record.Author) {
			r.CountsFrom = h.countsFrom(&r)
			r.Fresh = today < r.CountsFrom
			all = append(all, r)
		}
	}
	return all
}

// firstDecrease returns the earliest reading by another member that was logged before an event, and is both later and
// lower than the event's last reading of the old odometer. That last reading may be nil.
func (h *history) firstDecrease(event entry, before *judge.Reading) (first *judge.Reading) {
	if before == nil || !hasValue(before) {
		return nil
	}
	for i := range h.meaning.Judgement.Readings {
		r := &h.meaning.Judgement.Readings[i]
		later := r.Day >= before.Day && r.Index < event.Index && (first == nil || r.Day < first.Day)
		if later && r.Author != event.Record.Author && hasValue(r) && Length(before.Effective)-Length(r.Effective) > smallDifference {
			first = r
		}
	}
	return first
}

func hasValue(r *judge.Reading) bool { return r.Status == judge.Judged || r.Status == judge.Thinned }

// countsFrom returns the day on which a late record stops being fresh. A trader could simply wait before selling, so
// a record that it logged around the time of a trade also waits until that trade is long past.
func (h *history) countsFrom(r *LateRecord) int64 {
	day := r.LogDay + freshDays
	for _, traded := range h.trades[r.Record.Author] {
		if traded <= r.LogDay+tradeDays {
			day = max(day, traded+tradeDays)
		}
	}
	return day
}

// cuts returns the positions in a list of late records at which the history is judged again. There is one at the
// start of each batch. Beyond the limit, there is one only after each member's last batch, so that nobody can dilute
// another member's evidence by logging many batches. The result has at most 2*limit positions.
func cuts(records []LateRecord, limit int) (all []int) {
	last := map[string]int{} // by member, the position of its last record
	for i, r := range records {
		last[r.Record.Author] = i
	}
	for i := range records {
		startsBatch := i == 0 || records[i].batch() != records[i-1].batch()
		if startsBatch && (len(all) < limit || len(all) < 2*limit && last[records[i-1].Record.Author] == i-1) {
			all = append(all, i)
		}
	}
	return all
}

func only(records []LateRecord, selected func(LateRecord) bool) []LateRecord {
	return slices.DeleteFunc(slices.Clone(records), func(r LateRecord) bool { return !selected(r) })
}
