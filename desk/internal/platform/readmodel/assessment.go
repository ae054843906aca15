package readmodel

import (
	"slices"

	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/buyer"
)

// Assessment summarises the facts in a vehicle's history that are relevant to deciding a case. It is stored with
// each open case.
type Assessment struct {
	Verdict  buyer.State     `json:"verdict,omitempty"`
	Complete bool            `json:"complete"`           // whether the fields below are known
	Covers   []answers.Cover `json:"covers,omitempty"`   // warranties in force on the failure date, or today
	Unclear  []answers.Cover `json:"unclear,omitempty"`  // unexpired warranties that may be over their distance limit
	ClaimKM  *int64          `json:"claim_km,omitempty"` // mileage at the failure
	HasPlan  bool            `json:"has_plan"`           // the manufacturer has published a service plan
	Missed   []MissedService `json:"missed,omitempty"`
}

// MissedService is a service of the manufacturer's plan that was late or is overdue.
type MissedService struct {
	Plan     string          `json:"plan"` // leaf hash of the plan
	Interval int             `json:"interval"`
	Service  answers.Service `json:"service"`
}

// Assess gathers the evidence for a case. Unless caseID identifies a warranty claim, it assesses the vehicle as of
// today.
func (h *History) Assess(caseID string) (a Assessment) {
	if h.Verdict != nil {
		a.Verdict = h.Verdict.State
	}
	if a.Complete = h.Complete() && h.Meaning.Answers != nil; !a.Complete {
		return a
	}
	covers := h.Meaning.Answers.Covers
	if claim := h.Meaning.Answers.Claim(caseID); claim != nil {
		covers, a.ClaimKM = claim.Covers, claim.KM
	}
	a.Covers = inForce(covers)
	a.Unclear = slices.DeleteFunc(slices.Clone(covers), func(c answers.Cover) bool { return c.State != answers.CoverUnclear })
	for _, plan := range h.Meaning.Answers.Plans {
		a.HasPlan = true
		for _, interval := range plan.Intervals {
			for _, service := range interval.Services {
				if service.Outcome == answers.Late || service.Outcome == answers.Overdue {
					a.Missed = append(a.Missed, MissedService{Plan: plan.Record, Interval: interval.No, Service: service})
				}
			}
		}
	}
	return a
}
