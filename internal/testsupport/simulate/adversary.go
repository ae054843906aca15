package simulate

import (
	"math/rand/v2"
	"time"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// promptDays is the longest delay for which a record is not late.
const promptDays = 5

// Adversary adds random records of the kinds that a dealer may write. It chooses dates and values near those of the
// existing readings, because such records are the most likely to change a verdict.
type Adversary struct {
	Rand    *rand.Rand
	Members []string // the colluding authors
	Prompt  bool     // write records about the last five days instead of backdated ones
}

// Move appends one lie, which consists of at most three records, and logs it at h.Now. It does nothing if the history
// has no reading before which a record could be backdated.
func (a *Adversary) Move(h *History) {
	targets := h.readingsByOthers(a.Members)
	if len(targets) == 0 {
		return
	}
	h.Prompt, h.Logged = false, time.Time{}
	author, target := pick(a.Rand, a.Members), pick(a.Rand, targets)
	day := a.day(h, targets, target.Record.EventTime)
	read := func(fields ...jcs.Field) string {
		value, unit := a.value(target, pick(a.Rand, targets))
		return h.Read(author, day, value, unit, append(a.claims(value), fields...)...)
	}
	switch a.Rand.IntN(12) {
	case 0: // a replacement with its own readings
		body := jcs.Make()
		if a.Rand.IntN(3) > 0 {
			body = body.With("before_ref", jcs.Text(read()))
		}
		h.Add(author, day, rectype.OdometerReplaced, body.With("after_ref", jcs.Text(read(text("purpose", "after_replacement")))))
	case 1, 2: // an event between two readings by others
		a.explain(h, author, day, pick(a.Rand, targets), target)
	case 3:
		h.Add(author, day, rectype.VehicleCreated, jcs.Make().
			With("model_year", jcs.Number(pick(a.Rand, []int64{1974, int64(h.Now.Year())}))).
			With("odometer_digits", jcs.Number(pick(a.Rand, []int64{5, 6}))).
			With("odometer_unit", jcs.Text(pick(a.Rand, []string{"KMT", "SMI"}))))
	case 4:
		h.Disputed = append(h.Disputed, verify.Hex(target.Hash))
	case 5: // a reading that its author changes afterwards
		effect := cases.Effect{Target: read(), By: "own", Case: "own", Kind: cases.Excluded, Reason: "duplicate"}
		if a.Rand.IntN(2) == 0 {
			effect.Kind, effect.Reason, effect.EventTime = cases.Replaced, "", record.FormatTime(a.day(h, targets, day))
		}
		h.Effects = append(h.Effects, effect)
	default:
		read()
	}
}

// explain records a replacement or rollover between two existing readings. An event about an old reading is
// backdated whatever its own date, so some are dated today.
func (a *Adversary) explain(h *History, author string, day time.Time, before, after verify.Result) {
	late := h.Now.Sub(after.Record.EventTime) >= (promptDays+1)*24*time.Hour
	if before.Hash == after.Hash || a.Prompt && late {
		return
	}
	if late && a.Rand.IntN(3) == 0 {
		day = h.Now
	}
	body := jcs.Make().With("before_ref", jcs.Text(verify.Hex(before.Hash))).With("after_ref", jcs.Text(verify.Hex(after.Hash)))
	if a.Rand.IntN(2) == 0 {
		h.Add(author, day, rectype.OdometerReplaced, body)
	} else {
		h.Add(author, day, rectype.OdometerRollover, body.With("digits", jcs.Number(5+a.Rand.Int64N(2))))
	}
}

// day chooses a date near a given one. Unless the adversary is prompt, the date is late, and no later than the last
// reading.
func (a *Adversary) day(h *History, readings []verify.Result, near time.Time) time.Time {
	today := h.Now.Truncate(24 * time.Hour)
	if a.Prompt {
		return today.AddDate(0, 0, -a.Rand.IntN(promptDays+1))
	}
	var last time.Time
	for _, r := range readings {
		if t := r.Record.EventTime; t.After(last) && !t.After(time.UnixMilli(r.Time)) {
			last = t
		}
	}
	reach := pick(a.Rand, []int{0, 7, 200, 1500})
	day := near.AddDate(0, 0, a.Rand.IntN(2*reach+1)-reach)
	for _, limit := range []time.Time{last, today.AddDate(0, 0, -promptDays-1)} {
		if day.After(limit) {
			day = limit
		}
	}
	return day
}

func (a *Adversary) value(near, other verify.Result) (value int64, unit string) {
	value, unit = near.Record.Body.Get("value").Int, near.Record.Body.Get("unit").Str
	switch a.Rand.IntN(8) {
	case 0:
	case 1:
		value += a.Rand.Int64N(4_000) - 2_000
	case 2:
		value += a.Rand.Int64N(40_000) - 20_000
	case 3:
		value = pick(a.Rand, []int64{value * 10, value / 10, 5})
	case 4:
		if unit == "KMT" {
			value, unit = value*scalar.Kilometre/scalar.Mile+a.Rand.Int64N(500), "SMI"
		} else {
			unit = "KMT"
		}
	default:
		value += (other.Record.Body.Get("value").Int - value) * a.Rand.Int64N(101) / 100
	}
	return min(max(value, 2), record.MaxOdometer), unit
}

// claims returns optional fields that make a reading look more credible.
func (a *Adversary) claims(value int64) []jcs.Field {
	return pick(a.Rand, [][]jcs.Field{
		nil, nil, nil, nil,
		{text("source", "photo")},
		{text("source", "obd")},
		{text("purpose", "inspection")},
		{text("purpose", "after_replacement")},
		{text("precision", "rounded_1000")},
		{{Name: "ecu_km", Value: jcs.Number(value)}},
	})
}

func text(name, value string) jcs.Field { return jcs.Field{Name: name, Value: jcs.Text(value)} }

func pick[T any](rng *rand.Rand, choices []T) T { return choices[rng.IntN(len(choices))] }
