package page

import "github.com/milepost-log/milepost/verify/judge"

// pace is the distance covered since the previous reading.
type pace struct {
	PerDay string // average daily distance; "" if the mileage fell or both readings are from the same day
	Way    string // the distance and the number of days
	Fell   bool
}

// setPaces sets the distance covered since the previous reading for each entry, allowing for corrections and replaced
// odometers. The distance is also shown for a suspect reading, but the next distance is not measured from that
// reading.
func setPaces(r *reporter) {
	readings := r.meaning.Judgement.Readings
	before := map[int]*judge.Reading{} // previous reading in each part; different parts cannot be compared
	for i := range readings {
		reading := &readings[i]
		if reading.Status != judge.Judged && reading.Status != judge.Thinned {
			continue
		}
		last := before[reading.Part]
		if last == nil || !reading.Named {
			before[reading.Part] = reading
		}
		if e := r.byHash[reading.Hash]; e != nil && last != nil && (reading.X != last.X || reading.Day != last.Day) {
			e.Pace = paceOf(r, reading.X-last.X, reading.Day-last.Day)
		}
	}
}

func paceOf(r *reporter, mm, days int64) *pace {
	p, id := &pace{Fell: mm < 0}, "pace.rose"
	if p.Fell {
		id, mm = "pace.fell", -mm
	}
	if days == 0 {
		id += ".same_day"
	} else if !p.Fell {
		p.PerDay = r.T("pace.daily", "distance", r.distance(mm/days))
	}
	p.Way = r.Plural(id, days, "distance", r.distance(mm))
	return p
}
