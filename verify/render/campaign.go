package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// Campaign describes the progress of each recall published under a campaign number.
func Campaign(c *verify.Campaign) (out []Answer) {
	if c == nil {
		return nil
	}
	for i := range c.Recalls {
		r := &c.Recalls[i]
		b, kind := r.Published.Body, "Recall"
		if b.Get("safety").Int == 1 {
			kind = "Safety recall"
		}
		a := Answer{Title: fmt.Sprintf("%s %s by %s, %s", kind, b.Get("campaign").Str, r.Status.By.Member, r.Status.Words), Lines: []string{
			"published on " + logDay(r.Status.Opened), "component: " + b.Get("component").Str, "defect: " + b.Get("defect").Str,
			"consequence: " + b.Get("consequence").Str, "remedy: " + b.Get("remedy").Str,
			fmt.Sprintf("%s listed of %s affected%s", counted(len(r.Vehicles), "vehicle"), record.Thousands(b.Get("affected").Int), late(&r.Status)),
		}}
		open := 0
		for _, v := range r.Vehicles {
			if v.Open {
				open++
			}
		}
		if all := len(r.Vehicles); all > 0 { // print the totals first, because the lists may be long
			a.Lines = append(a.Lines, fmt.Sprintf("%s carried out or lifted, %s still open", record.Thousands(int64(all-open)), record.Thousands(int64(open))))
		}
		for _, g := range byState(r.Vehicles) {
			a.Lines = append(a.Lines, fmt.Sprintf("%s, %s: %s", counted(len(g.vins), "vehicle"), g.words, strings.Join(g.vins, " ")))
		}
		out = append(out, a)
	}
	return out
}

// CampaignText formats Campaign for a terminal.
func CampaignText(c *verify.Campaign) string {
	if len(c.Recalls) == 0 {
		return "No recall of this number is on the log.\n"
	}
	var b strings.Builder
	for i, a := range Campaign(c) {
		if i > 0 {
			b.WriteByte('\n')
		}
		b.WriteString(hang(a.Title, 0, 2))
		for _, l := range a.Lines {
			b.WriteString(hang(l, 2, 4))
		}
	}
	return b.String()
}

// standing is a group of vehicles in the same recall state.
type standing struct {
	words string
	vins  []string
}

// byState groups vehicles by recall state, open states first.
func byState(all []cases.Status) (groups []standing) {
	for _, open := range []bool{true, false} {
		for i := range all {
			v := &all[i]
			if v.Open != open {
				continue
			}
			words := v.Words + late(v)
			at := slices.IndexFunc(groups, func(g standing) bool { return g.words == words })
			if at < 0 {
				at, groups = len(groups), append(groups, standing{words: words})
			}
			groups[at].vins = append(groups[at].vins, vinOf(v))
		}
	}
	return groups
}

// late returns a note on an overdue case, or "".
func late(s *cases.Status) string {
	if since := s.OverdueSince(); since != 0 {
		return ", OVERDUE since " + logDay(since)
	}
	return ""
}

// vinOf is the VIN of the vehicle that a case is about.
func vinOf(s *cases.Status) string {
	_, vin, _ := strings.Cut(s.Subject, "/")
	return vin
}
