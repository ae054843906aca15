package vehiclefacts

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/fleet"
	"github.com/milepost-log/milepost/verify/judge"
)

const (
	mmPerKM = 1_000_000

	// readingSpacing is the interval to which frequent readings, such as those from telematics, are reduced.
	readingSpacing = 7 * 24 * time.Hour
)

// priceSlot is a work line whose price the current owner may see. The price is filled in if the opening of its
// commitment can be found.
type priceSlot struct {
	line                 *Line
	recordID, commitment string
	logged               time.Time
}

// extract returns a history's facts without prices. It also returns the work lines whose prices the caller should
// fill in.
func extract(h *readmodel.History) (*Facts, []priceSlot) {
	ownership, entries := h.Ownership(), client.EntriesOf(h.Results, h.Subject())
	f := &Facts{
		VIN: h.VIN, OwnedSince: ownership.Since, SaleLogged: ownership.LoggedAt, Recalls: h.Recalls,
		Stays: fleet.Stays(entries, client.EntriesOf(h.Results, "workshop/"+h.VIN), h.Meaning.Judgement.Readings),
	}
	if h.Verdict != nil {
		f.addVerdict(h.Verdict)
	}
	var slots []priceSlot
	for _, e := range entries {
		switch {
		case e.Record == nil:
		case e.Record.Type == "vehicle.created/1":
			f.describe(e.Record.Body)
		case e.Record.Type == "service.visit/1":
			slots = append(slots, f.addVisit(e)...)
		}
	}
	slices.SortStableFunc(f.Visits, func(a, b Visit) int { return a.At.Compare(b.At) })
	offsetKM := f.addReadings(h.Readings())
	if found := h.Meaning.Answers; found != nil {
		f.addDue(found, offsetKM)
		f.Marked, f.MissedService = len(found.Marks) > 0, len(h.Assess("").Missed) > 0
		for _, cover := range h.Covers() {
			f.Covers = append(f.Covers, Cover{Name: cover.Coverage, Ends: cover.Ends, LimitKM: cover.LimitKM})
		}
	}
	return f, slots
}

func (f *Facts) addVerdict(verdict *buyer.Answer) {
	if f.Verdict = verdict.State; f.Verdict == buyer.Yes {
		return
	}
	f.Doubt = map[i18n.Language]string{}
	for _, language := range i18n.Languages {
		f.Doubt[language] = verdict.In(string(language)).Sentence
	}
}

func (f *Facts) describe(created jcs.Value) {
	f.Make, f.Model, f.Fuel = created.Get("make").Str, created.Get("model").Str, created.Get("fuel").Str
	f.Year = int(created.Get("model_year").Int)
	if registered, err := time.Parse(time.DateOnly, created.Get("first_registration").Str); err == nil {
		f.Year = registered.Year()
	}
}

func (f *Facts) addVisit(e judge.Entry) (slots []priceSlot) {
	r, logged, lines := e.Record, time.UnixMilli(e.Time), e.Record.Body.Get("lines").List
	visit := Visit{
		At: r.EventTime.UTC(), Workshop: r.Author, Lines: make([]Line, len(lines)),
		Repair:      !slices.Contains([]string{"maintenance", "inspection", "recall"}, r.Body.Get("service_type").Str),
		FormerOwner: r.EventTime.Before(f.OwnedSince) || !logged.After(f.SaleLogged),
	}
	for i, line := range lines {
		visit.Lines[i] = Line{Work: line.Get("work_type").Str, Unpriced: line.Get("pay").Str == "customer"}
		if visit.Lines[i].Unpriced && line.Has("cost") && !visit.FormerOwner {
			slots = append(slots, priceSlot{
				line: &visit.Lines[i], recordID: r.ID, commitment: line.Get("cost").Str, logged: logged,
			})
		}
	}
	f.Visits = append(f.Visits, visit)
	return slots
}

// addReadings stores the uncontested readings that are comparable with the latest reading. It returns the difference
// between the vehicle's total distance and the value on its current odometer.
func (f *Facts) addReadings(readings []judge.Reading) (offsetKM int64) {
	part := 0
	for _, r := range readings {
		if r.Status != judge.Judged || r.Named || r.BothSides {
			continue
		}
		if r.Part != part {
			f.Readings, part = nil, r.Part
		}
		at := time.Unix(r.Seconds, 0).UTC()
		if n := len(f.Readings); n >= 2 && at.Sub(f.Readings[n-2].At) < readingSpacing {
			f.Readings = f.Readings[:n-1]
		}
		f.Readings = append(f.Readings, forecast.Reading{At: at, KM: float64(r.X / mmPerKM)})
		f.Unit, offsetKM = r.Effective.Unit, r.Offset()/mmPerKM
	}
	return offsetKM
}

// addDue adds the outstanding services from the manufacturer's plans. If no plan applies, it uses the next service
// that a workshop last recommended.
func (f *Facts) addDue(found *answers.Answers, offsetKM int64) {
	for _, plan := range found.Plans {
		for _, interval := range plan.Intervals {
			service := interval.Services[len(interval.Services)-1]
			due := Due{Kind: Service, Day: service.DueDay}
			due.Reached = service.Outcome == answers.Due || service.Outcome == answers.Overdue
			if service.DueKM != nil {
				due.KM = *service.DueKM
			}
			f.Due = append(f.Due, due)
		}
	}
	if next := found.Next; next != nil && next.Since == "" && len(found.Plans) == 0 {
		due := Due{Kind: Service, Day: next.Day, Reached: next.Outcome == answers.Due || next.Outcome == answers.Overdue}
		if next.KM > 0 {
			due.KM = next.KM + offsetKM
		}
		f.Due = append(f.Due, due)
	}
	if inspection := found.Inspection; inspection != nil {
		f.Due = append(f.Due, Due{Kind: Inspection, Day: inspection.Until, Reached: inspection.Failed != ""})
	}
}

func (f *Facts) addClaims(h *readmodel.History, host string) {
	for _, status := range h.Meaning.Cases {
		claim := Claim{
			ID: status.Case, Opened: time.UnixMilli(status.Opened), State: status.State, ReplacedBy: status.Replaced,
		}
		if status.Kind != "warranty" || status.By.Member != host || !claim.Opened.After(f.SaleLogged) {
			continue
		}
		for _, step := range cases.Next(&status) {
			if step.Type == "warranty.appealed/1" && step.Until != 0 {
				claim.AppealUntil = time.UnixMilli(step.Until)
			}
		}
		for _, result := range h.Results {
			if r := result.Record; r != nil && r.Type == "warranty.status/1" && r.Body.Get("case").Str == claim.ID {
				claim.Reason = r.Body.Get("reason").Str
			}
		}
		f.Claims = append(f.Claims, claim)
	}
}
