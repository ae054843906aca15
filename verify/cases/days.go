package cases

import (
	"slices"
	"time"
)

// Count returns a clock's length in days and the non-working dates (YYYY-MM-DD) in that period. A clock that counts
// calendar days has no non-working dates. The caller passes the calendars of the current rules.
func (s *Status) Count(t *ClockStatus, all []Calendar) (days int64, off []string) {
	def := Lookup(s.Kind)
	i := slices.IndexFunc(def.Clocks, func(k Clock) bool { return k.Name == t.Name })
	if i < 0 {
		return 0, nil
	}
	c := calendar(all, s.Calendar, s.Zone, 0)
	days = c.Left(t.Set, t.Target, def.Clocks[i].Working)
	if !def.Clocks[i].Working || c.never() {
		return days, nil
	}
	zone := ZoneAt(c.Zone, c.level)
	y, m, d := time.UnixMilli(t.Set).In(zone).Date()
	last := time.UnixMilli(t.Target).In(zone).Format(time.DateOnly)
	for day := time.Date(y, m, d+1, 0, 0, 0, 0, time.UTC); day.Format(time.DateOnly) <= last; day = day.AddDate(0, 0, 1) {
		if !c.works(day) {
			off = append(off, day.Format(time.DateOnly))
		}
	}
	return days, off
}
