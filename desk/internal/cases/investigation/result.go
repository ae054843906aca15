package investigation

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/fleet"
	"github.com/milepost-log/milepost/verify/judge"
)

// Obstacle is the reason why a vehicle could not be checked.
type Obstacle string

// The obstacles. Their values are stored.
const (
	NoGrant    Obstacle = "no_grant"
	Withheld   Obstacle = "withheld" // the grant covers only part of the history
	NoReadings Obstacle = "no_readings"
	Unreadable Obstacle = "unreadable" // the node failed to serve this history; it is tried again daily
)

// Result is the outcome of checking one vehicle.
type Result struct {
	Obstacle Obstacle    `json:"obstacle,omitempty"` // if set, all other fields are empty
	Name     string      `json:"name,omitempty"`     // make and model
	Verdict  buyer.State `json:"verdict,omitempty"`
	DoubtKM  int64       `json:"doubt_km,omitempty"` // the largest distance in doubt; 0 if none or unknown
	Disputed bool        `json:"disputed,omitempty"` // a dispute about the vehicle awaits its first decision

	// Reason holds the verdict's sentence on the doubt, in each language. It is nil if the history itself is not in
	// doubt.
	Reason map[i18n.Language]string `json:"reason,omitempty"`
	// Comparisons has one element for each claim with a mileage.
	Comparisons []Comparison `json:"comparisons,omitempty"`
	// Evidence is a digest of everything that puts the mileage in doubt. It is empty if nothing does.
	Evidence string `json:"evidence,omitempty"`
}

// Comparison is a claimed mileage with the result of comparing it with the history.
type Comparison struct {
	Claim
	Outcome      string `json:"outcome"` // as in buyer.ClaimResult, or "unknown"
	DifferenceKM int64  `json:"difference_km,omitempty"`
	ReadingDay   string `json:"reading_day,omitempty"` // YYYY-MM-DD of the reading with which it was compared
}

// Conflicts reports whether the history contradicts the claim.
func (c Comparison) Conflicts() bool { return c.Outcome == "lower" || c.Outcome == "higher" }

// Describe states the outcome in a sentence.
func (c Comparison) Describe() i18n.Message {
	return i18n.M("investigation.claim."+c.Outcome, "claimed", i18n.Distance(c.Value, c.Unit),
		"difference", i18n.Distance(c.DifferenceKM, "KMT"), "day", i18n.Day(c.ReadingDay))
}

// Findings states what is in doubt: first the history, then each claim that it contradicts.
func (r Result) Findings(lang i18n.Language) (all []i18n.Message) {
	if r.Verdict == buyer.No { // these sentences answer the buyer's question, so they need a subject
		all = append(all, i18n.M("investigation.refuted", "reason", r.Reason[lang]))
	} else if r.Reason != nil {
		all = append(all, i18n.Raw(r.Reason[lang]))
	}
	for _, c := range r.Comparisons {
		if c.Conflicts() {
			all = append(all, c.Describe())
		}
	}
	return all
}

// assess checks a history, which is nil if the member may not read it.
func assess(history *readmodel.History, claims []Claim) Result {
	switch {
	case history == nil:
		return Result{Obstacle: NoGrant}
	case len(history.Results) > 0 && (!history.Complete() || history.Verdict == nil):
		return Result{Obstacle: Withheld}
	case len(history.Results) == 0, len(history.Readings()) == 0 && history.Verdict.State != buyer.No:
		return Result{Obstacle: NoReadings}
	}
	verdict := history.Verdict
	r := Result{Name: history.Name, Verdict: verdict.State, Comparisons: compare(history, claims)}
	r.Disputed = slices.ContainsFunc(history.Meaning.Cases, func(c cases.Status) bool {
		return c.Kind == "dispute" && c.Open && len(c.Decisions) == 0
	})
	if verdict.InDoubtKM != nil {
		r.DoubtKM = *verdict.InDoubtKM
	}
	if verdict.State == buyer.No || r.DoubtKM > 0 {
		r.Reason = reasons(verdict, r.DoubtKM)
	}
	for _, c := range r.Comparisons {
		if c.Conflicts() {
			r.DoubtKM = max(r.DoubtKM, c.DifferenceKM)
		}
	}
	if r.Reason != nil || r.DoubtKM > 0 {
		r.Evidence = digest(history, r.Comparisons)
	}
	return r
}

// reasons returns the sentence that gives the verdict No, or else the sentence on the largest doubt.
func reasons(verdict *buyer.Answer, doubtKM int64) map[i18n.Language]string {
	i := slices.IndexFunc(verdict.Reasons, func(r buyer.Reason) bool {
		return verdict.State == buyer.No || r.InDoubtKM == doubtKM
	})
	sentences := map[i18n.Language]string{}
	for _, lang := range i18n.Languages {
		sentences[lang] = verdict.In(string(lang)).Reasons[max(i, 0)].Sentence
	}
	return sentences
}

func compare(history *readmodel.History, claims []Claim) (all []Comparison) {
	claims = slices.DeleteFunc(slices.Clone(claims), func(c Claim) bool { return c.Value == 0 })
	if len(claims) == 0 {
		return nil
	}
	check := buyer.ClaimChecker(&verify.Report{Found: history.Meaning, Results: history.Results})
	for _, claim := range claims {
		c := Comparison{Claim: claim, Outcome: "unknown"}
		day, _ := time.Parse(time.DateOnly, claim.Day) // readList has validated it
		if x := check(judge.Value{Value: claim.Value, Unit: claim.Unit}, day); x != nil {
			c.Outcome, c.DifferenceKM, c.ReadingDay = x.Comparison, x.DifferenceKM, x.ReadingDate.Format(time.DateOnly)
		}
		all = append(all, c)
	}
	return all
}

// digest covers the verdict's doubts, the contradictions behind them, the conflicting claims, and every correction
// and decision. A routine record that changes none of these leaves it unchanged.
func digest(history *readmodel.History, comparisons []Comparison) string {
	hash := sha256.New()
	for i, reason := range history.Verdict.Reasons {
		if reason.InDoubtKM > 0 || i == 0 && history.Verdict.State == buyer.No {
			fmt.Fprintln(hash, reason.Code, reason.Date, reason.InDoubtKM)
		}
	}
	for _, x := range fleet.ConductOf(history.Meaning, history.Results).Contradictions {
		fmt.Fprintln(hash, x.Earlier, x.Later, x.Unexplained)
	}
	for _, c := range comparisons {
		if c.Conflicts() {
			fmt.Fprintln(hash, c.Value, c.Unit, c.Outcome, c.DifferenceKM)
		}
	}
	for _, entry := range history.Meaning.Effective.Changed() {
		fmt.Fprintln(hash, entry.Hash, entry.State, len(entry.Corrections))
	}
	for _, c := range history.Meaning.Cases {
		for _, decision := range c.Decisions {
			fmt.Fprintln(hash, decision.Hash)
		}
	}
	return fmt.Sprintf("%x", hash.Sum(nil)[:16])
}
