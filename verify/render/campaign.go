package render

import (
	"strings"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// Campaign describes the progress of each recall published under a campaign number.
func Campaign(c *verify.Campaign) []Answer { return answersOf(english.Campaign(c)) }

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

// vinOf is the VIN of the vehicle that a case is about.
func vinOf(s *cases.Status) string {
	_, vin, _ := strings.Cut(s.Subject, "/")
	return vin
}
