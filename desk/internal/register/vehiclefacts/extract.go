package vehiclefacts

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/fleet"
	"github.com/milepost-log/milepost/verify/judge"
)

// readingSpacing is the interval to which frequent readings, such as those from telematics, are reduced.
const readingSpacing = 7 * 24 * time.Hour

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
	ownership, entries := h.Ownership(), client.EntriesOf(h.InForce, h.Subject())
	f := &Facts{
		VIN: h.VIN, OwnedSince: ownership.Since, SaleLogged: ownership.LoggedAt, Recalls: h.Recalls,
		Stays: fleet.Stays(entries, client.EntriesOf(h.InForce, "workshop/"+h.VIN), h.Meaning.Judgement.Readings),
	}
	if h.Verdict != nil {
		f.addVerdict(h.Verdict)
	}
	var slots []priceSlot
	for _, e := range entries {
		switch {
		case e.Record == nil:
		case e.Record.Type == rectype.VehicleCreated:
			f.describe(e.Record.Body)
		case e.Record.Type == rectype.ServiceVisit:
			slots = append(slots, f.addVisit(e, h.Meaning.Effective)...)
		}
	}
	slices.SortStableFunc(f.Visits, func(a, b Visit) int { return a.At.Compare(b.At) })
	f.addReadings(h.Meaning.Judgement.Undisputed())
	if found := h.Meaning.Answers; found != nil {
		f.Services = found.Outstanding(0)
		if inspection := found.Inspection; inspection != nil {
			f.Due = []Due{{Kind: Inspection, Day: inspection.Until, Reached: inspection.Failed != ""}}
		}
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

func (f *Facts) addVisit(e judge.Entry, history *effective.History) (slots []priceSlot) {
	r, logged, lines := e.Record, time.UnixMilli(e.Time), recbody.LinesOf(e.Record.Body)
	visit := Visit{
		At: r.EventTime.UTC(), Workshop: r.Author, Lines: make([]Line, len(lines)),
		Repair:      answers.IsRepair(r),
		FormerOwner: r.EventTime.Before(f.OwnedSince) || !logged.After(f.SaleLogged),
	}
	for i, line := range lines {
		visit.Lines[i] = Line{Work: line.WorkType, Unpriced: line.Pay == "customer"}
		if visit.Lines[i].Unpriced && line.Cost != "" && !visit.FormerOwner {
			slots = append(slots, priceSlot{
				line: &visit.Lines[i], recordID: history.Committer(e.Hash, r, line.Cost).ID, commitment: line.Cost,
				logged: lastLogged(history.Entry(e.Hash), logged),
			})
		}
	}
	f.Visits = append(f.Visits, visit)
	return slots
}

func (f *Facts) addReadings(readings []*judge.Reading) {
	for _, r := range readings {
		at := time.Unix(r.Seconds, 0).UTC()
		if n := len(f.Readings); n >= 2 && at.Sub(f.Readings[n-2].At) < readingSpacing {
			f.Readings = f.Readings[:n-1]
		}
		f.Readings = append(f.Readings, forecast.Reading{At: at, KM: float64(judge.In("KMT", r.X))})
		f.Unit = r.Effective.Unit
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
			if step.Type == rectype.WarrantyAppealed && step.Until != 0 {
				claim.AppealUntil = time.UnixMilli(step.Until)
			}
		}
		for _, result := range h.Results {
			if r := result.Record; r != nil && r.Type == rectype.WarrantyStatus && r.Body.Get("case").Str == claim.ID {
				claim.Reason = r.Body.Get("reason").Str
			}
		}
		f.Claims = append(f.Claims, claim)
	}
}

// lastLogged returns the log time of an entry's latest correction, or else the given time.
func lastLogged(entry *effective.Entry, logged time.Time) time.Time {
	if entry == nil || len(entry.Corrections) == 0 {
		return logged
	}
	return time.UnixMilli(entry.Corrections[len(entry.Corrections)-1].Time)
}
