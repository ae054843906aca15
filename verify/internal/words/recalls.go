package words

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// OpenRecalls describes a vehicle's open recalls. It reports "none" only if no record is withheld.
func (p Printer) OpenRecalls(m *verify.Meaning) string {
	var open []string
	for _, campaign := range cases.OpenRecalls(m.Cases) {
		open = append(open, strings.TrimPrefix(campaign, "campaign/"))
	}
	list, withheld := locale.List(open...), p.counted("recalls.withheld", int64(m.Judgement.Withheld))
	switch {
	case withheld != "" && list == "":
		list = p.T("recalls.unknown", "withheld", withheld)
	case withheld != "":
		list = p.T("recalls.partial", "list", list, "withheld", withheld)
	case list == "":
		list = p.T("recalls.none")
	}
	return p.T("recalls.open", "time", Moment(m.AsOf), "list", list)
}

// Campaign describes the progress of each recall published under a campaign number.
func (p Printer) Campaign(c *verify.Campaign) (topics []Topic) {
	if c == nil {
		return nil
	}
	for i := range c.Recalls {
		recall := &c.Recalls[i]
		body, title := recall.Published.Body, "campaign.title"
		if body.Get("safety").Int == 1 {
			title = "campaign.title.safety"
		}
		lines := []string{p.T("campaign.published", "date", LogDay(recall.Status.Opened))}
		for _, field := range []string{"component", "defect", "consequence", "remedy"} {
			lines = append(lines, p.Labelled(p.Code("campaign", field), body.Get(field).Str))
		}
		listed := p.T("campaign.listed", "vehicles", p.Plural("campaign.vehicles", int64(len(recall.Vehicles))),
			"affected", p.Number(body.Get("affected").Int))
		topics = append(topics, Topic{
			Title: p.T(title,
				"campaign", body.Get("campaign").Str, "author", recall.Status.By.Member, "state", p.CaseState(&recall.Status)),
			Lines: append(append(lines, locale.List(listed, p.overdue(&recall.Status))), p.progress(recall.Vehicles)...),
		})
	}
	return topics
}

// progress lists the recalled vehicles by state, open states first. The totals come before the lists, which may be long.
func (p Printer) progress(vehicles []cases.Status) []string {
	if len(vehicles) == 0 {
		return nil
	}
	var states []string
	vins, count := map[string][]string{}, map[bool]int64{}
	for _, open := range []bool{true, false} {
		for i := range vehicles {
			if v := &vehicles[i]; v.Open == open {
				state := locale.List(p.CaseState(v), p.overdue(v))
				if vins[state] == nil {
					states = append(states, state)
				}
				_, vin, _ := strings.Cut(v.Subject, "/")
				vins[state] = append(vins[state], vin)
				count[open]++
			}
		}
	}
	lines := []string{p.T("campaign.progress", "done", p.Number(count[false]), "open", p.Number(count[true]))}
	for _, state := range states {
		label := locale.List(p.Plural("campaign.vehicles", int64(len(vins[state]))), state)
		lines = append(lines, p.Labelled(label, strings.Join(vins[state], " ")))
	}
	if slices.ContainsFunc(vehicles, func(v cases.Status) bool { return v.State == "remedied" }) {
		lines = append(lines, p.T("campaign.corrections"))
	}
	return lines
}

func (p Printer) overdue(s *cases.Status) string {
	since := s.OverdueSince()
	return p.When(since != 0, "campaign.overdue", "date", LogDay(since))
}
