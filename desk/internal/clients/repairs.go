package clients

import (
	"net/http"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/clients/selfservice"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// openRepair is a repair order as its customer sees it.
type openRepair struct {
	Order          *visits.Visit
	Plate, Vehicle string // set only where the page is not about one vehicle
	Status         i18n.Message
	Steps          []repairStep // empty for a booking
	Bill           visits.Bill  // empty while the workshop is still preparing the estimate
	CanDecide      bool
}

type repairStep struct {
	Label         i18n.Message
	Done, Current bool
}

// stepOfStage gives the position of each stage among the steps that customers see.
var stepOfStage = map[visits.Stage]int{
	visits.Diagnosing: 0, visits.AwaitingApproval: 1, visits.AwaitingParts: 2, visits.InProgress: 2, visits.Ready: 3,
	visits.Collected: 4,
}

func describeRepair(r *ui.Request, order *visits.Visit) openRepair {
	repair := openRepair{
		Order: order, Status: selfservice.DescribeProgress(order.Progress),
		CanDecide: order.Stage == visits.AwaitingApproval && r.Principal.Can(authz.RequestService),
	}
	reached, checkedIn := stepOfStage[order.Stage]
	if !checkedIn {
		return repair
	}
	for i, label := range []i18n.Message{
		i18n.M("portal.step.checked_in"), i18n.M("portal.step.estimate"), i18n.M("portal.step.repair"),
		i18n.M("portal.step.ready"),
	} {
		repair.Steps = append(repair.Steps, repairStep{Label: label, Done: i < reached, Current: i == reached})
	}
	if repair.CanDecide || order.Stage != visits.Diagnosing && r.Principal.Can(authz.ViewInvoices) {
		repair.Bill = order.Bill()
	}
	return repair
}

func (p vehiclePages) repair(r *ui.Request) error {
	order, err := p.SelfService.Repair(r.Context(), r.Principal, r.PathValue("id"))
	if err != nil {
		return err
	}
	page := r.Page("portal-repair", vehicleSection(r), i18n.M("portal.repair.title"))
	return r.Render(http.StatusOK, page, describeRepair(r, order))
}

func (p vehiclePages) decide(r *ui.Request) error {
	id, decision := r.PathValue("id"), r.PostFormValue("decision")
	revision, err := strconv.ParseInt(r.PostFormValue("revision"), 10, 64)
	if err != nil || decision != "approve" && decision != "decline" {
		return drafts.ErrInvalidForm
	}
	if err := p.SelfService.Decide(r.Context(), r.Principal, id, revision, decision == "approve"); err != nil {
		return err
	}
	return r.Redirect(selfservice.RepairPath(id))
}
