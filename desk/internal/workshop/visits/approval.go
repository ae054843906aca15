package visits

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/receipt"
	"github.com/milepost-log/milepost/record"
)

// RecordDecisions lets a user record a customer's decision, or bill a job without one.
var RecordDecisions = authz.Permit("orders.decide", authz.Administrator, authz.Reception)

// Channel is the way in which a decision arrived. Its values are stored.
type Channel string

// The channels.
const (
	InPortal  Channel = "portal"
	ByLimit   Channel = "limit" // automatically, within a company's limit
	ByPhone   Channel = "phone"
	AtCounter Channel = "counter"
	InWriting Channel = "writing"
)

// StaffChannels lists the channels for which staff record decisions.
var StaffChannels = []Channel{AtCounter, ByPhone, InWriting}

const maxNote = 200

// Answer is a response to an estimate.
type Answer struct {
	// Estimate is Visit.EstimateKey when the estimate was shown. An earlier release's form has Revision instead.
	Estimate string
	Revision int64

	All  work.Verdict            // applies to every job that awaits a decision; optional
	Jobs map[string]work.Verdict // by job ID

	Channel Channel
	Account int64          // the portal user, or the member of staff who records the answer
	Note    string         // the person who decided, if that is not the customer, or the reason for an override
	Facts   []receipt.Fact // additional content of the receipt
}

// EstimateKey changes whenever anything changes on which a decision is based.
func (v *Visit) EstimateKey() string {
	key := fmt.Sprintln(v.Customer)
	for _, job := range v.Priced() {
		if job.Payer() == work.Customer {
			key += fmt.Sprintf("%s %q %v %s\n", job.ID, job.Work, job.Gross, job.Decision.Verdict)
		}
	}
	return digest(key)
}

// Verdicts lists the decisions that staff can record for a job. Logged work can no longer be declined, and work that was
// declined cannot be added to the log in this way.
func (v *Visit) Verdicts(job work.PricedJob) []work.Verdict {
	switch open := v.Editable(); {
	case job.Payer() != work.Customer, v.Stage == "", v.Stage == Cancelled, job.Standing == work.NotNeeded:
		return nil
	case job.Standing.Open() && open:
		return []work.Verdict{work.Approved, work.Declined, work.Overridden}
	case job.Standing.Open():
		return []work.Verdict{work.Approved, work.Overridden}
	case job.Standing == work.Refused && open:
		return []work.Verdict{work.Approved, work.Reopened}
	case job.Standing == work.Agreed && open:
		return []work.Verdict{work.Declined, work.Reopened}
	case job.Standing == work.Unasked && open:
		return []work.Verdict{work.Approved, work.Declined}
	case job.Standing == work.Unasked && !job.Incomplete:
		return []work.Verdict{work.Approved}
	}
	return nil
}

// verdictOn returns the answer's verdict on a job, or "".
func (a Answer) verdictOn(job work.PricedJob) work.Verdict {
	if a.All == "" || a.All == work.Approved && a.Jobs[job.ID] != "" { // approving everything spares a job marked otherwise
		return a.Jobs[job.ID]
	}
	if job.Standing.Open() {
		return a.All
	}
	return ""
}

// Outcome returns what the customer would pay after the answer.
func (a Answer) Outcome(v *Visit) work.Bill {
	return v.Sum(func(job work.PricedJob) bool {
		return job.Payer() == work.Customer && a.verdictOn(job) != work.Declined
	})
}

// Approves reports whether the answer approves any job.
func (a Answer) Approves(v *Visit) bool {
	return slices.ContainsFunc(v.Priced(), func(job work.PricedJob) bool { return a.verdictOn(job) == work.Approved })
}

// token identifies the request, so that repeating it changes nothing.
func (a Answer) token() string {
	return digest(fmt.Sprint(a.Estimate, a.Revision, a.All, a.Jobs, a.Account))
}

// Record stores a customer's decisions on behalf of the customer. Invalid input is reported as form.Errors.
func (s *Service) Record(ctx context.Context, by authz.Principal, id string, answer Answer) error {
	if err := by.Require(RecordDecisions); err != nil {
		return err
	}
	answer.Account, answer.Note = by.Account, work.SingleLine(answer.Note)
	return s.commit(ctx, id, func(tx *submit.Tx) error {
		v, err := load(tx.Tx, by, id)
		if err != nil {
			return err
		}
		if repeated, err := v.checkCurrent(tx.Tx, answer); repeated || err != nil {
			return err
		}
		if err := v.checkRecorded(answer).Err(); err != nil {
			return err
		}
		if _, err := v.decide(tx.Tx, answer, "order.decision_recorded"); err != nil {
			return err
		}
		return s.advance(tx, by, v, v.afterDecision())
	})
}

func (v *Visit) checkRecorded(answer Answer) form.Errors {
	problems, given := form.Errors{}, map[work.Verdict]bool{}
	for _, job := range v.Priced() {
		verdict := answer.verdictOn(job)
		if verdict == "" {
			continue
		}
		given[verdict] = true
		noVAT := job.VAT+v.VAT == "" && !v.Gross
		if !slices.Contains(v.Verdicts(job), verdict) {
			problems[""] = errChanged.Message
		} else if (verdict == work.Approved || verdict == work.Overridden) && (job.Incomplete || noVAT) {
			problems[""] = i18n.M("repair.error.decide_unpriced", "work", job.Work)
		}
	}
	switch {
	case len(given) == 0:
		problems[""] = i18n.M("repair.error.no_decision")
	case (given[work.Approved] || given[work.Declined]) && !slices.Contains(StaffChannels, answer.Channel):
		problems["channel"] = i18n.M("repair.error.channel")
	case given[work.Overridden] && answer.Note == "":
		problems["note"] = i18n.M("repair.error.override")
	case !form.IsText(answer.Note, maxNote):
		problems["note"] = i18n.M("form.too_long", "limit", maxNote)
	}
	return problems
}

// DecideEstimate applies a client's answer to an estimate, and returns the ID of its receipt, or 0 for a repeated
// request. It fails with desk_conflict if the estimate has changed since it was shown, and with form.Errors unless the
// answer approves or declines each job of the estimate. The action is the audit event's.
func (s *Service) DecideEstimate(tx *store.Tx, id string, answer Answer, action string) (receiptID int64, err error) {
	v, err := loadUnchecked(tx, id)
	if err != nil {
		return 0, err
	}
	if repeated, err := v.checkCurrent(tx, answer); repeated || err != nil {
		return 0, err
	}
	if !v.AwaitsAnswer() {
		return 0, errChanged
	}
	for _, job := range v.Priced() {
		switch verdict := answer.verdictOn(job); {
		case !job.Standing.Open() && verdict != "":
			return 0, errChanged
		case job.Standing.Open() && verdict != work.Approved && verdict != work.Declined:
			return 0, form.Errors{"": i18n.M("repair.error.each_job")}
		}
	}
	if receiptID, err = v.decide(tx, answer, action); err != nil {
		return 0, err
	}
	return receiptID, s.advanceForClient(tx, answer.Account, v, v.afterDecision())
}

// AwaitsAnswer reports whether the customer has a complete estimate to decide.
func (v *Visit) AwaitsAnswer() bool {
	return v.Stage == AwaitingApproval && len(v.Estimate().Jobs) > 0 && len(v.Missing())+len(v.Invalid()) == 0
}

// checkCurrent fails if the estimate has changed since it was shown, unless this very answer changed it.
func (v *Visit) checkCurrent(tx *store.Tx, answer Answer) (repeated bool, err error) {
	if answer.Estimate == v.EstimateKey() || answer.Estimate == "" && answer.Revision == v.Revision {
		return false, nil
	}
	repeated, err = store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM visit_events WHERE visit = ? AND token = ?)`,
		v.ID, answer.token())
	if err == nil && !repeated {
		err = ErrEstimateChanged
	}
	return repeated, err
}

// ErrEstimateChanged reports an answer to an estimate that is no longer current.
var ErrEstimateChanged = i18n.NewError("desk_conflict", i18n.M("repair.error.estimate_changed"))

// decide applies a valid answer, and adds it to the trail with one receipt for all its jobs.
func (v *Visit) decide(tx *store.Tx, answer Answer, action string) (receiptID int64, err error) {
	var events []Event
	facts := []receipt.Fact{{Name: "order", Value: v.Order}, {Name: "channel", Value: string(answer.Channel)}}
	amount := v.Sum(func(job work.PricedJob) bool { return answer.verdictOn(job) == work.Approved }).Gross
	for _, job := range v.Priced() {
		verdict := answer.verdictOn(job)
		if verdict == "" {
			continue
		}
		event := Event{
			Account: answer.Account, Kind: string(verdict), Job: job.ID, Work: job.Work, Amount: job.Gross,
			Note: answer.Note, token: answer.token(),
		}
		if verdict == work.Approved || verdict == work.Declined {
			event.Channel = answer.Channel
		}
		stated := fmt.Sprintf("%s: %s", verdict, job.Work)
		if !job.Gross.IsZero() {
			stated += " at " + job.Gross.String()
		}
		v.Decide(job, verdict)
		events, facts = append(events, event), append(facts,
			receipt.Fact{Name: fmt.Sprint("line ", len(events)+1), Value: stated})
	}
	if !amount.IsZero() {
		facts = append(facts, receipt.Fact{Name: "amount", Value: amount.String()})
	}
	if v.Customer != 0 {
		customer, err := customers.Current(tx, v.Customer)
		if err != nil {
			return 0, err
		}
		facts = append(facts, receipt.Fact{Name: "buyer", Value: customer.Name}, receipt.Fact{Name: "note", Value: answer.Note})
	}
	audited := audit.Event{Account: answer.Account, Action: action, Subject: record.VehicleSubject(v.Vehicle)}
	if receiptID, err = receipts.Record(tx, audited, v.Customer, append(facts, answer.Facts...)...); err != nil {
		return 0, err
	}
	for _, event := range events {
		event.Receipt = receiptID
		err = errors.Join(err, v.note(tx, event))
	}
	if v.Revision++; v.Editable() && v.HasWork() && v.State == Closed {
		v.State = Open // the customer has changed their mind after an order was closed without work
	}
	return receiptID, err
}

// afterDecision returns the progress once the jobs are decided. An order returns to Diagnosing if no work is left.
func (v *Visit) afterDecision() Progress {
	next := v.Progress
	if v.State != Open || len(v.Estimate().Jobs) > 0 || v.Stage != AwaitingApproval && v.Stage != Diagnosing {
		return next
	}
	if next.Stage = Diagnosing; v.HasWork() {
		next.Stage = InProgress
	}
	return next
}

// prepareEstimate checks that the order has something to decide, and offers declined jobs again at a new price.
func (v *Visit) prepareEstimate(tx *store.Tx, by authz.Principal) error {
	for _, job := range v.Priced() {
		if job.Declined() && job.Gross != job.Decision.Gross {
			if err := v.setVerdict(tx, by, job, work.Reopened); err != nil {
				return err
			}
		}
	}
	switch {
	case len(v.Missing())+len(v.Invalid()) > 0, len(v.Bill().Jobs) == 0 && !v.HasDeclined():
		return form.Errors{"stage": i18n.M("repair.error.no_estimate")}
	case len(v.Estimate().Jobs) == 0:
		return form.Errors{"stage": i18n.M("repair.error.all_decided")}
	}
	v.Asked = true
	return nil
}

// waiveApproval records that the undecided jobs of a closing order are billed without an approval.
func (v *Visit) waiveApproval(tx *store.Tx, by authz.Principal) (err error) {
	for _, job := range v.Estimate().Jobs {
		if !v.Asked { // otherwise a program has closed the order, and its invoice waits for the decisions
			err = errors.Join(err, v.setVerdict(tx, by, job, work.Waived))
		}
	}
	return err
}

// reopenDecisions ends the approvals of an order that has passed to another customer. Declined work of a closed order
// was not done, so it stays declined.
func (v *Visit) reopenDecisions(tx *store.Tx, by authz.Principal) (err error) {
	for _, job := range v.Priced() {
		if job.Decision.Verdict == work.Approved || job.Declined() && v.Editable() {
			err = errors.Join(err, v.setVerdict(tx, by, job, work.Reopened))
		}
	}
	return err
}

func (v *Visit) setVerdict(tx *store.Tx, by authz.Principal, job work.PricedJob, verdict work.Verdict) error {
	v.Decide(job, verdict)
	return v.note(tx, Event{Account: by.Account, Kind: string(verdict), Job: job.ID, Work: job.Work, Amount: job.Gross})
}
