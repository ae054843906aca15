package clients

import (
	"errors"
	"net/http"
	"net/url"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/clients/selfservice"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/workshop"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
)

// openRepair is a repair order as its customer sees it.
type openRepair struct {
	Order          *visits.Visit
	Plate, Vehicle string // set only where the page is not about one vehicle
	Status         i18n.Message
	Steps          []repairStep     // empty for a booking
	Jobs           []work.PricedJob // the customer's; empty while the workshop is still preparing the estimate
	Bill, Estimate work.Bill        // Estimate is the part that awaits the customer's decision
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
		CanDecide: order.AwaitsAnswer() && r.Principal.Can(authz.RequestService),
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
	preparing := order.Stage == visits.Diagnosing && !order.Asked
	if !repair.CanDecide && (preparing || !r.Principal.Can(authz.ViewInvoices)) {
		return repair
	}
	// Once there has been an estimate, changes appear only when the workshop asks for their approval.
	sheet := order.Sheet
	if order.Asked && !order.AwaitsAnswer() {
		sheet = sheet.AsDecided()
	}
	repair.Jobs = slices.DeleteFunc(sheet.Priced(), func(job work.PricedJob) bool { return job.Payer() != work.Customer })
	repair.Bill, repair.Estimate = sheet.Bill(), sheet.Estimate()
	return repair
}

// repairView is the data of portal-repair.html.
type repairView struct {
	openRepair
	Decisions []workshop.Activity
	Chosen    url.Values // the choices of a rejected answer
	Error     i18n.Message
	Owned     bool // the user still has access to the vehicle
}

func (p vehiclePages) repair(r *ui.Request) error {
	return p.renderRepair(r, http.StatusOK, i18n.Message{})
}

func (p vehiclePages) renderRepair(r *ui.Request, status int, problem i18n.Message) error {
	order, err := p.SelfService.Repair(r.Context(), r.Principal, r.PathValue("id"))
	if err != nil {
		return err
	}
	view := repairView{openRepair: describeRepair(r, order), Error: problem}
	if status != http.StatusConflict {
		view.Chosen = r.PostForm
	}
	view.Owned = r.Principal.RequireVehicle(authz.UsePortal, order.Vehicle) == nil
	if r.Principal.Can(authz.ViewInvoices) || r.Principal.Can(authz.RequestService) {
		decisions, err := p.SelfService.Decisions(r.Context(), order)
		if err != nil {
			return err
		}
		for _, decision := range decisions {
			if decision.Channel != visits.InPortal {
				decision.Author = "" // a member of staff
			}
			if decision.Channel == visits.ByLimit && !r.Principal.Can(authz.ViewInvoices) {
				decision.Receipt = 0
			}
			view.Decisions = append(view.Decisions, workshop.DescribeEvent(decision))
		}
	}
	return r.Render(status, r.Page("portal-repair", vehicleSection(r), i18n.M("portal.repair.title")), view)
}

func (p vehiclePages) decide(r *ui.Request) error {
	id, answer := r.PathValue("id"), workshop.ReadAnswer(r)
	if answer.Estimate == "" && answer.Revision < 1 {
		return drafts.ErrInvalidForm
	}
	answer.Note = ""
	err := p.SelfService.Decide(r.Context(), r.Principal, id, answer)
	if problems, ok := errors.AsType[form.Errors](err); ok {
		return p.renderRepair(r, ui.FormStatus(problems), problems[""])
	}
	if errors.Is(err, visits.ErrEstimateChanged) {
		return p.renderRepair(r, http.StatusConflict, visits.ErrEstimateChanged.Message)
	}
	if err != nil {
		return err
	}
	return r.Redirect(selfservice.RepairPath(id))
}
