package work

import (
	"slices"

	"github.com/milepost-log/milepost/internal/scalar"
)

// Verdict is the kind of a decision about a job. Its values are stored.
type Verdict string

// The verdicts.
const (
	Approved   Verdict = "approved"
	Declined   Verdict = "declined"
	Overridden Verdict = "overridden" // staff bill the job without the customer's approval, and have given a reason
	Waived     Verdict = "waived"     // the order was closed without any estimate
	Reopened   Verdict = "reopened"   // the earlier decision no longer applies
)

// Decision is the latest decision about a job.
type Decision struct {
	Verdict Verdict       `json:"verdict,omitempty"`
	Gross   scalar.Amount `json:"gross,omitzero"` // the job's price with VAT at that time
	Net     scalar.Amount `json:"net,omitzero"`
	Work    string        `json:"work,omitempty"` // the job's description at that time
}

// Standing is the result of comparing a job with its decision.
type Standing string

// The standings.
const (
	NotNeeded Standing = "not_needed" // the customer does not pay for the job
	Undecided Standing = "undecided"
	Exceeded  Standing = "exceeded" // the price has risen since the approval or override
	Agreed    Standing = "agreed"
	Unasked   Standing = "unasked" // billed under an override or a waiver
	Refused   Standing = "refused"
)

// Open reports whether the job awaits a decision.
func (s Standing) Open() bool { return s == Undecided || s == Exceeded }

// Tone returns the tone of the standing's badge.
func (s Standing) Tone() string {
	switch {
	case s.Open():
		return "warn"
	case s == Agreed:
		return "good"
	}
	return "none"
}

func (p PricedJob) standing() Standing {
	limit := p.Decision.Gross
	covered := p.PriceErased || !p.Incomplete && p.Gross.Currency == limit.Currency && p.Gross.Hundredths <= limit.Hundredths
	switch verdict := p.Decision.Verdict; {
	case p.Payer() != Customer:
		return NotNeeded
	case verdict == Declined:
		return Refused
	case verdict == Waived, verdict == Overridden && covered:
		return Unasked
	case verdict == Approved && covered:
		return Agreed
	case verdict == Approved, verdict == Overridden:
		return Exceeded
	case !p.Incomplete && p.Gross.Hundredths <= 0:
		return NotNeeded // free work
	}
	return Undecided
}

// Estimate adds up the jobs that await a decision.
func (s Sheet) Estimate() Bill { return s.Sum(func(p PricedJob) bool { return p.Standing.Open() }) }

// Agreed adds up the customer's jobs that may be billed.
func (s Sheet) Agreed() Bill {
	return s.Sum(func(p PricedJob) bool { return p.Payer() == Customer && !p.Standing.Open() })
}

// AsDecided returns the sheet without the changes about which the customer has not been asked: it omits undecided jobs,
// and a job that has become dearer has only its decided price.
func (s Sheet) AsDecided() Sheet {
	priced := s.Priced()
	s.Jobs = nil
	for _, job := range priced {
		decision := job.Decision
		if !job.Standing.Open() {
			s.Jobs = append(s.Jobs, job.Job)
		} else if job.Standing == Exceeded && !decision.Net.IsZero() {
			s.Jobs = append(s.Jobs, Job{ID: job.ID, Work: decision.Work, Price: decision.Net.String(), VAT: job.VAT, Decision: decision})
		}
	}
	return s
}

// HasDeclined reports whether the customer has refused any job.
func (s Sheet) HasDeclined() bool { return slices.ContainsFunc(s.Jobs, Job.Declined) }

// Decide records a verdict on a job at its current price.
func (s *Sheet) Decide(job PricedJob, verdict Verdict) {
	s.Job(job.ID).Decision = Decision{Verdict: verdict, Gross: job.Gross, Net: job.Net, Work: job.Work}
	s.Asked = s.Asked || verdict == Approved || verdict == Declined
}
