package words

import (
	"cmp"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify/answers"
)

func (p Printer) coverState(c *answers.Cover) string {
	if c.Sale == nil {
		return p.Code("cover.state", c.State)
	}
	id := "cover.ended." + c.Sale.Kind
	if !locale.Has(id) {
		id = "cover.ended.sale"
	}
	return p.T(id, "date", c.Sale.Day)
}

func (p Printer) covers(covers []answers.Cover) (lines []string) {
	for _, c := range covers {
		period := p.T("cover.period", "start", c.Starts, "end", c.Ends)
		if c.LimitKM > 0 {
			period = p.either(period, p.km(c.LimitKM))
		}
		groups := p.T("cover.groups", "groups", p.Codes("code", c.Groups))
		if len(c.Exclusions) > 0 {
			groups = p.T("cover.groups_without", "groups", p.Codes("code", c.Groups), "exclusions", p.Codes("code", c.Exclusions))
		}
		lines = append(lines, p.Clauses(
			p.Labelled(p.Code("code", c.Coverage), locale.List(p.coverState(&c), period, groups)),
			cmp.Or(p.When(c.Sale != nil, "cover.was_personal"), p.When(!c.Transferable, "cover.is_personal")),
		))
	}
	return lines
}

// CoverAtFailure describes the warranty cover on a claim's failure date. The leaf hash identifies the claim. The
// result is "" if that record is not a warranty claim.
func (p Printer) CoverAtFailure(a *answers.Answers, hash string) string {
	if a == nil || a.Claim(hash) == nil {
		return ""
	}
	claim := a.Claim(hash)
	mileage := p.T("failure.unknown")
	if claim.KM != nil {
		mileage = p.T("failure.at", "distance", p.km(*claim.KM))
	}
	var covers []string
	for _, c := range claim.Covers {
		state := p.coverState(&c)
		if c.State == answers.CoverInForce { // in the past, so without emphasis
			state = p.T("cover.state.valid")
		}
		covers = append(covers, p.T("failure.state", "coverage", p.Code("code", c.Coverage), "state", state))
	}
	return p.T("failure.cover", "date", claim.Day, "mileage", locale.List(mileage, p.When(claim.Doubt, "failure.doubt")),
		"covers", cmp.Or(p.Clauses(covers...), p.T("failure.uncovered")))
}
