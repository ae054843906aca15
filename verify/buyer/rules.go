package buyer

import (
	"slices"

	"github.com/milepost-log/milepost/verify/internal/mileage"
)

// scope determines the views of a history to which a rule applies.
type scope int

const (
	// everyView rules find contradictions. The worst result of any view counts, so backdating cannot remove one.
	everyView scope = iota
	// wholeHistory rules apply to all records together.
	wholeHistory
	// thinEvidence rules are like wholeHistory rules, but are skipped if the mileage is already refuted or if the
	// strength of the evidence is unknown.
	thinEvidence
)

// rules lists the rules in order of seriousness.
var rules = []struct {
	scope scope
	apply func(*car) *finding
}{
	{everyView, (*car).decidedRollback},
	{wholeHistory, (*car).certifiedFalse},
	{everyView, (*car).unexplainedDecrease},
	{everyView, (*car).dashboardLower},
	{wholeHistory, (*car).stolen},
	{wholeHistory, (*car).withheld},
	{wholeHistory, (*car).unknownRecord},
	{everyView, (*car).twoSeries},
	{everyView, (*car).controlUnit},
	{everyView, (*car).document},
	{everyView, (*car).selfCorrection},
	{wholeHistory, (*car).discredited},
	{everyView, (*car).exceedsLimits},
	{everyView, (*car).leap},
	{wholeHistory, (*car).disputed},
	{wholeHistory, (*car).setAside},
	{everyView, (*car).replaced},
	{everyView, (*car).rolledOver},
	{everyView, (*car).entryError},
	{everyView, (*car).unitMixed},
	{everyView, (*car).unitChanged},
	{everyView, (*car).smallDecrease},
	{everyView, (*car).dashboardDoubtful},
	{wholeHistory, (*car).dashboardHigher},
	{wholeHistory, (*car).unreadable},
	{wholeHistory, (*car).fewReadings},
	{wholeHistory, (*car).writtenOff},
	{wholeHistory, (*car).oldFile},
	{thinEvidence, (*car).jump},
	{thinEvidence, (*car).gap},
	{everyView, (*car).stationary},
	{thinEvidence, (*car).shortHistory},
	{thinEvidence, (*car).singleSource},
	{thinEvidence, (*car).stale},
}

// findings returns at least one finding, most serious first.
func (c *car) findings() []finding {
	var views []*car
	for _, v := range slices.Backward(c.analysis.Views) {
		views = append(views, c.seenAs(v))
	}
	all := c.applyRules(views)
	if !slices.ContainsFunc(all, func(f finding) bool { return f.state == No || f.code == "single_source" }) {
		all = append(all, c.lateRecords(all)...)
	}
	if f := c.vinNotCompared(); f != nil {
		all = append(all, *f)
	}
	if len(all) == 0 {
		return []finding{*c.supported()}
	}
	return all
}

// applyRules returns the problems that the rules find. If several views have the same problem, the largest counts,
// and the first among equals.
func (c *car) applyRules(views []*car) (all []finding) {
	comparable := c.report.Withheld == 0 && c.fewReadings() == nil
	for _, rule := range rules {
		refuted := len(all) > 0 && all[0].state == No
		if rule.scope == thinEvidence && (refuted || !comparable) {
			continue
		}
		sources := []*car{c}
		if rule.scope == everyView {
			sources = views
		}
		var worst *finding
		for _, source := range sources {
			if f := rule.apply(source); f != nil && (worst == nil || f.doubt > worst.doubt) {
				worst, f.source = f, source
			}
		}
		if worst != nil {
			all = append(all, *worst)
		}
	}
	if len(all) == 0 && (c.reference == nil || c.total == nil || !c.view.Consistent()) {
		all = append(all, *newFinding(Careful, "few_readings", nil).variant("unreliable").advise("advice.documents"))
	}
	return all
}

// seenAs returns the car with the readings of another view.
func (c *car) seenAs(v *mileage.View) *car {
	other := *c
	other.view, other.judgement, other.reference = v, v.Judgement, v.Reference()
	return &other
}
