package casework

import (
	"context"
	"net/url"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// ClaimDetail is the part of a case's page that only a warranty claim has.
type ClaimDetail struct {
	Lines    []ClaimLine
	Figures  *readmodel.Figures // nil unless the user may see prices
	Warnings []i18n.Message

	OrderURL string // the repair order on this desk, if the user may see it
	// DifferenceURL opens a claim for the rest of the reduced lines. It is set only if the decision cannot be appealed,
	// because the log allows an appeal only against the refusal of a line.
	DifferenceURL string
}

// ClaimLine is one line of a claim.
type ClaimLine struct {
	Work, Details     i18n.Message
	Claimed, Approved readmodel.Figure
	AmendURL          string // the page on which refused work is charged to someone else; may be empty
}

func (s *Service) describeClaim(ctx context.Context, c *caseFile) (*ClaimDetail, error) {
	d := &ClaimDetail{}
	if c.user.Can(authz.ViewPrices) {
		d.Figures = &c.money.Figures
	}
	d.Warnings = slices.DeleteFunc([]i18n.Message{Warning(c.money.Figures), duplicateWarning(c.related)}, i18n.Message.IsZero)
	if c.workWasRemoved() {
		d.Warnings = append(d.Warnings, i18n.M("claim.work_removed", "order", c.opening().Get("order_no").Str))
	}
	order, err := s.orderOf(ctx, c)
	if err != nil {
		return nil, err
	}
	if order != nil {
		d.OrderURL = order.Path()
	}
	mayClaim := c.By.Member == c.host && c.user.CanSubmit(rectype.WarrantyClaim)
	for i, body := range c.claimLines() {
		line := ClaimLine{Work: describeWork(body), Details: c.lineDetails(body), Claimed: c.money.claimed[i]}
		if i < len(c.money.inForce.lines) {
			line.Approved = c.money.inForce.lines[i]
		}
		charged := order != nil && chargedToCustomer(order, body)
		if charged {
			d.Warnings = append(d.Warnings, i18n.M("claim.charged_to_customer", "work", line.Work, "order", order.Order))
		}
		if mayClaim && c.money.isReduced(c.money.inForce, i) {
			if order != nil && c.State != "appealed" && !charged {
				line.AmendURL = "/visit/" + url.PathEscape(order.ID) + "/amend"
			}
			if len(c.Decisions) == 1 && c.Decisions[0].Outcome == "approved" {
				d.DifferenceURL = vehicles.Path(c.history.VIN) + "/open/claim?difference=" + c.Case
			}
		}
		d.Lines = append(d.Lines, line)
	}
	return d, nil
}

// workWasRemoved reports whether the claimed order's visit was withdrawn or struck out, and has not been logged again.
func (c *caseFile) workWasRemoved() (removed bool) {
	for _, result := range c.history.Results {
		r := result.Record
		if r == nil || r.Type != rectype.ServiceVisit || r.Author != c.By.Member ||
			r.Body.Get("order_no").Str != c.opening().Get("order_no").Str {
			continue
		}
		if removed = c.history.Meaning.Effective.Version(verify.Hex(r.Hash), r) == nil; !removed {
			break
		}
	}
	return removed
}

// chargedToCustomer reports whether the order's customer pays for a claimed line. A line whose description matches no
// job counts as charged if the order has no work for the manufacturer at all.
func chargedToCustomer(order *visits.Visit, line jcs.Value) bool {
	jobs := order.Done()
	if i := slices.IndexFunc(jobs, func(job work.Job) bool { return search.Same(job.Work, line.Get("correction").Str) }); i >= 0 {
		return jobs[i].Payer() == work.Customer
	}
	return len(order.Bill().Jobs) > 0 && !slices.ContainsFunc(jobs, work.Job.Claimable)
}

// orderOf returns the repair order whose number the member's own claim states, or nil.
func (s *Service) orderOf(ctx context.Context, c *caseFile) (*visits.Visit, error) {
	if c.By.Member != c.host || !c.user.Can(authz.ViewVisits) {
		return nil, nil
	}
	for after := ""; ; {
		page, _, err := s.cfg.Visits.OfVehicle(ctx, c.user, c.history.VIN, after)
		for _, order := range page.Items {
			if order.Order == c.opening().Get("order_no").Str {
				return order, nil
			}
		}
		if after = page.Next; after == "" || err != nil {
			return nil, err
		}
	}
}

// lineDetails lists a line's component or recall, hours, operation and parts.
func (c *caseFile) lineDetails(line jcs.Value) i18n.Message {
	details := []i18n.Message{vehicles.CodeLabel("component", line.Get("work_type").Str)}
	if campaign := line.Get("campaign").Str; campaign != "" {
		details[0] = i18n.M("claim.recall.not_remedied", "campaign", campaign)
		if state := recallStates(c.history)[campaign]; state == "remedied" {
			details[0] = i18n.M("claim.recall.remedied", "campaign", campaign)
		} else if !c.history.Complete() {
			details[0] = i18n.M("claim.recall", "campaign", campaign)
		}
	}
	if line.Has("hours_100") {
		details = append(details, i18n.M("claim.line.hours", "hours", i18n.Hundredths(line.Get("hours_100").Int)))
	}
	if line.Has("op_code") {
		details = append(details, i18n.M("claim.line.operation", "code", line.Get("op_code").Str))
	}
	for _, part := range line.Get("parts").List {
		details = append(details, i18n.M("claim.line.part",
			"quantity", i18n.Hundredths(part.Get("quantity_100").Int), "part", part.Get("no").Str))
	}
	return i18n.Join(details...)
}
