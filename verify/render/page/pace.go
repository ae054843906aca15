package page

import (
	"github.com/milepost-log/milepost/verify/judge"
)

// pace is the distance covered since the previous reading.
type pace struct {
	PerDay string // average daily distance; "" if the mileage fell or both readings are from the same day
	Way    string // the distance and the number of days
	Fell   bool
}

// paces sets the distance covered since the previous reading for each entry, allowing for corrections and replaced
// odometers. The distance is also shown for a suspect reading, but the next distance is not measured from that
// reading.
func paces(in *Input, es []*entry) {
	m := in.Report.Meaning
	if m == nil || m.Judgement == nil {
		return
	}
	x, far := indexOf(es), string(in.Unit.Far(m.Judgement))
	before := map[int]*judge.Reading{} // previous reading in each part; different parts cannot be compared
	for i := range m.Judgement.Readings {
		r := &m.Judgement.Readings[i]
		if r.Status != judge.Judged && r.Status != judge.Thinned {
			continue
		}
		last := before[r.Part]
		if last == nil || !r.Named {
			before[r.Part] = r
		}
		if e := x[r.Hash]; e != nil && last != nil && (r.X != last.X || r.Day != last.Day) {
			e.Pace = paceOf(r.X-last.X, r.Day-last.Day, far)
		}
	}
}

func paceOf(mm, days int64, far string) *pace {
	within := "in " + count(days, "day")
	if days == 0 {
		within = "on the same day"
	}
	if mm < 0 {
		return &pace{Way: unbroken("fell by " + judge.Mileage(far, -mm) + " " + within), Fell: true}
	}
	p := &pace{Way: unbroken(judge.Mileage(far, mm) + " " + within)}
	if days > 0 {
		p.PerDay = unbroken(judge.Mileage(far, mm/days))
	}
	return p
}
