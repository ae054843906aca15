package buyer

import (
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify/internal/mileage"
	"github.com/milepost-log/milepost/verify/judge"
)

// answer fills in the verdict on a genuine history.
func (c *car) answer(a *Answer) {
	findings := c.findings()
	a.Beside, a.LastRead = c.otherFacts(), c.figure(c.lastEntered())
	a.Compared, a.Notes, a.DashboardUnit = c.compared(findings), c.expired(findings), c.unit
	a.LastReading, a.Decrease, a.Damage = c.lastReading(), c.largestDecrease(), c.worstDamage()
	a.explain(findings)
	c.adviseOnFacts(a)

	var decisive []*mileage.View // the views that supply the figures
	if c.total != nil {
		a.TotalKM, decisive = new(kilometres(c.total.Distance())), append(decisive, c.total.Source)
	}
	switch minimum, source := c.analysis.Minimum(); {
	case a.State == No && c.total != nil:
		a.Covered, a.CoveredAtLeastKM = c.figure(c.distance(c.total.Distance())), a.TotalKM
	case a.State != No && minimum != nil:
		shown := c.distance(minimum.Displayed())
		a.Dashboard, a.DashboardAtLeastKM = c.figure(shown), new(kilometres(minimum.Displayed()))
		decisive = append(decisive, source)
		if a.Compared == nil && shown.Value > 0 {
			a.Do = append(a.Do, c.lang.Text("advice.minimum", locale.Args{"reading": shown}))
		}
	}
	c.stateDoubt(a, findings)
	var backdated int
	if a.NotCounted, backdated = c.notCounted(findings, decisive...); backdated > 0 {
		a.More = append(a.More, c.lang.Text("not_counted", locale.Args{"count": locale.Number(backdated)}))
	}
	a.Evidence = c.evidence(a.Uncounted())
	if a.Compared != nil && a.State != Yes && a.Compared.Sentence != a.Sentence {
		a.More = appendNew(a.More, a.Compared.Sentence)
	}
}

// explain sets the answer's state and sentences from the findings. The most serious finding must come first.
func (a *Answer) explain(findings []finding) {
	lang := a.question.language()
	a.State = findings[0].state
	for i, f := range findings {
		reason := f.reason(lang)
		a.Reasons = append(a.Reasons, reason)
		switch {
		case i == 0:
			a.Sentence = reason.Sentence
		case a.State == No && f.code != "stolen" && f.code != "two_series":
			continue // less serious findings would distract from the verdict No
		case !f.inOtherFacts:
			a.More = append(a.More, reason.Sentence)
		}
		if i == 0 || f.explained {
			for _, id := range f.details {
				a.More = append(a.More, lang.Text(id, f.args))
			}
		}
		for _, id := range f.advice {
			a.Do = appendNew(a.Do, lang.Text(id, f.args))
		}
	}
}

// adviseOnFacts adds the advice for serious facts other than the mileage. It comes first if the mileage is sound.
func (c *car) adviseOnFacts(a *Answer) {
	var advice []string
	for _, fact := range a.Beside {
		if id := fact.Code + ".advice"; fact.Sign == Bad && locale.Has(id) && !slices.Contains(a.Do, c.lang.T(id)) {
			advice = append(advice, c.lang.T(id))
		}
	}
	if a.State == Yes {
		a.Do = append(advice, a.Do...)
	} else {
		a.Do = append(a.Do, advice...)
	}
}

func appendNew(list []string, s string) []string {
	if slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}

// stateDoubt reports the largest distance that any finding puts in doubt. The verdict No states its size already.
func (c *car) stateDoubt(a *Answer, findings []finding) {
	var doubt int64
	for _, f := range findings {
		doubt = max(doubt, f.doubt)
	}
	if c.distance(doubt).Value == 0 {
		return
	}
	a.InDoubtKM = new(kilometres(doubt))
	if a.State != No {
		a.More = append(a.More, c.lang.Text("in_doubt", locale.Args{"distance": c.distance(doubt)}))
	}
}

// expired returns a note for each old, small finding, unless another view still reports it.
func (c *car) expired(findings []finding) (notes []Reason) {
	add := func(f *finding, message string) {
		if !slices.ContainsFunc(findings, func(other finding) bool { return other.code == f.code }) {
			f.summary = message
			notes = append(notes, f.reason(c.lang))
		}
	}
	for _, x := range c.view.Expired() {
		if x.Distance() < 0 {
			add(c.aboutStep(Yes, "small_decrease", x.Step), "expired.decrease")
		} else {
			add(c.aboutStep(Yes, "leapt", x.Step), "expired.increase")
		}
	}
	if d := c.view.Stationary(); d != nil && d.Expired {
		add(c.aboutPace("stationary", d, ""), "expired.stationary")
	}
	return notes
}

func (c *car) lastReading() *DatedDistance {
	r := c.last(func(r *judge.Reading) bool { return r.Status == judge.Judged })
	if r == nil {
		return nil
	}
	return &DatedDistance{kilometres(mileage.Length(r.Effective)), isoDate(r.Day)}
}

func (c *car) largestDecrease() (largest *DatedDistance) {
	for _, v := range c.analysis.Views {
		for _, x := range v.Anomalies {
			size := kilometres(max(0, -x.Distance()))
			if size > 0 && x.Cause != mileage.Rollover && (largest == nil || size > largest.KM) {
				largest = &DatedDistance{size, isoDate(x.To.Day)}
			}
		}
	}
	return largest
}

func (c *car) worstDamage() *Damage {
	for _, kind := range writeOffs {
		if m := c.mark(kind); m != nil {
			return &Damage{kind, m.Day}
		}
	}
	if all := c.damages(); len(all) > 0 {
		return &Damage{strings.Clone(all[0].severity), all[0].day} // do not retain the record's text
	}
	return nil
}

func (c *car) evidence(uncounted map[string]string) *Evidence {
	coverage := c.analysis.Coverage(func(hash string) bool { return uncounted[hash] != "" })
	if coverage.Readings+coverage.Late == 0 {
		return nil
	}
	e := &Evidence{
		Sources: coverage.Sources, Readings: coverage.Readings, LateReadings: coverage.Late, DaysCovered: coverage.Days,
		LongestGapDays: max(coverage.LongestGap, c.today-coverage.LastDay),
	}
	age := locale.Message{ID: "evidence.age_unknown"}
	if c.report.AsOf > 0 {
		e.FileAgeDays = new(max(0, c.today-mileage.Day(c.asOf())))
		age = locale.Message{ID: "evidence.age", Args: locale.Args{"age": locale.Days(*e.FileAgeDays)}}
		if *e.FileAgeDays == 0 {
			age.ID = "evidence.today"
		}
	}
	e.Sentence = strings.Join(append(e.clauses(c.lang), age.Format(c.lang)), " · ")
	return e
}

// clauses describes the readings. It leaves out a period or gap of less than a day.
func (e *Evidence) clauses(lang locale.Language) []string {
	late := lang.Plural("evidence.late", int64(e.LateReadings))
	if e.Readings == 0 {
		return []string{lang.T("evidence.only_late"), late}
	}
	period := lang.T("evidence.single_day")
	if e.DaysCovered > 0 {
		period = lang.Text("evidence.period", locale.Args{"period": locale.Days(e.DaysCovered)})
	}
	clauses := []string{lang.Plural("evidence.sources", int64(e.Sources)), period}
	if e.LongestGapDays > 0 {
		clauses = append(clauses, lang.Text("evidence.gap", locale.Args{"gap": locale.Days(e.LongestGapDays)}))
	}
	if e.LateReadings > 0 {
		clauses = append(clauses, late)
	}
	return clauses
}

func kilometres(mm int64) int64 { return judge.In("KMT", mm) }

func isoDate(day int64) string { return mileage.Date(day).Format(time.DateOnly) }
