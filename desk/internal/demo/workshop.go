package demo

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
)

// job is a kind of work.
type job struct {
	description, operation string
	workType, serviceType  string // the log's codes
	hundredthsOfHour       int64
	parts                  int64 // price of the parts for a car of 25,000 euros, in cents
	part                   string
	overnight              bool // the vehicle stays until the end of the week
}

var (
	annualService = job{"Annual service", "OIL", "service", "maintenance", 120, 89_50, "Service kit", false}
	frontBrakes   = job{"Front brake discs and pads", "BRK-F", "brakes", "repair", 150, 214_00, "Discs and pads", true}
	rearBrakes    = job{"Rear brake pads", "BRK-R", "brakes", "repair", 80, 64_90, "Brake pads", false}
	tyres         = job{"Two front tyres", "TYR", "tyres", "tyres", 70, 196_00, "Pair of tyres", false}
	battery       = job{"Replace the battery", "BAT", "battery", "repair", 30, 149_00, "Battery", false}
	clutch        = job{"Clutch", "CLU", "clutch", "repair", 450, 468_00, "Clutch kit", true}
	suspension    = job{"Suspension", "SUS", "suspension", "repair", 240, 238_00, "Arm and joints", true}
	bodywork      = job{"Bodywork on the rear door", "BDY", "body", "body", 380, 310_00, "Paint and materials", true}

	// repairs lists the unplanned jobs, in proportion to their frequency.
	repairs = []job{frontBrakes, frontBrakes, rearBrakes, tyres, tyres, battery, battery, clutch, suspension, bodywork}
)

// fields returns the job as the first line of the check-in form.
func (j job) fields(v *vehicle, payer string) []string {
	price := int64(float64(j.parts)*(0.5+v.price/50_000)) / 10 * 10
	fields := []string{"work0", j.description, "operation0", j.operation, "hours0", euros(j.hundredthsOfHour), "pay0", payer}
	if j.part == "" {
		return fields
	}
	return append(fields, "number0_0", "", "name0_0", j.part, "price0_0", euros(price))
}

type plannedOrder struct {
	*vehicle
	job
}

// orderBook holds the orders that the garage has handled at its desk, by the Friday of their week.
type orderBook map[int][]plannedOrder

// scheduleOrders lets the garage check in, finish and invoice each week's orders.
func (w *world) scheduleOrders(book orderBook) {
	number := 1800
	for _, friday := range slices.Backward(slices.Sorted(maps.Keys(book))) {
		planned, first := book[friday], number
		number += len(planned)
		var ids []string
		w.at(w.ago(friday+w.between(1, 3), 8).Add(25*time.Minute), func() { ids = w.checkInAll(planned, first) })
		w.at(w.ago(friday, 17), func() {
			w.finishAll(ids)
			for i, id := range ids {
				w.invoice(id, planned[i].vehicle, friday)
			}
		})
	}
}

// checkInAll checks the vehicles in concurrently, so that their records share a batch. It also completes the short
// jobs. It returns the orders' IDs.
func (w *world) checkInAll(planned []plannedOrder, firstNumber int) (ids []string) {
	var checkIns errgroup.Group
	for i, p := range planned {
		intent := visits.Complete
		if p.overnight {
			intent = visits.CheckIn
		}
		fields := append(p.fields(p.vehicle, "customer"),
			"km", fmt.Sprint(p.km(w.now())), "order", fmt.Sprint("OR-", firstNumber+i))
		if p.recalled {
			p.recalled = false
			fields = append(fields, "work1", "Replace the fuel line clip", "campaign1", earlierRecall, "pay1", "campaign")
		}
		edit := w.orderForm(p.vin, intent, fields...)
		ids = append(ids, edit.ID)
		checkIns.Go(func() error { return w.users["reception"].saveOrder(w.ctx, edit) })
	}
	w.check(checkIns.Wait())
	return ids
}

// finishAll closes the orders that are still open, and hands the vehicles back.
func (w *world) finishAll(ids []string) {
	var closings errgroup.Group
	for _, id := range ids {
		closings.Go(func() error { return w.users["reception"].finishOrder(w.ctx, id, true) })
	}
	w.check(closings.Wait())
}

// orderForm fills in the check-in form. The pairs are alternating field names and values.
func (w *world) orderForm(vin string, intent visits.Intent, pairs ...string) visits.Edit {
	view := form.View{ID: w.newID(), Spec: form.Spec{Name: string(intent)}}
	return visits.ParseEdit(fill(view, append(pairs, "vin", vin, "unit", "KMT", "rate", "78", "vat", "20")...).Values)
}

// saveOrder submits the check-in form, and acknowledges any warnings.
func (u user) saveOrder(ctx context.Context, edit visits.Edit) error {
	blocked, err := u.desk.Visits.Save(ctx, u.Principal, edit)
	if blocked != nil {
		for _, warning := range blocked.Warnings {
			edit.Acknowledged = append(edit.Acknowledged, warning.Token)
		}
		if blocked, err = u.desk.Visits.Save(ctx, u.Principal, edit); blocked != nil {
			err = blocked.Errors
		}
	}
	if err != nil {
		return fmt.Errorf("check %s in: %w", edit.VIN, err)
	}
	return u.await(ctx, edit.ID)
}

func (u user) finishOrder(ctx context.Context, id string, collected bool) error {
	order, err := u.desk.Visits.Get(ctx, u.Principal, id)
	if err != nil || !order.Editable() {
		return err
	}
	if err := u.desk.Visits.Finish(ctx, u.Principal, id, order.Revision, collected); err != nil {
		return fmt.Errorf("finish the order %s: %w", order.Order, err)
	}
	return u.await(ctx, id)
}

// openOrder enters an order at the garage and moves it to a stage. The pairs are fields of the check-in form.
func (w *world) openOrder(vin string, stage visits.Stage, pairs ...string) {
	u, intent := w.users["reception"], visits.CheckIn
	if stage == visits.Booked {
		intent = visits.Book
	}
	edit := w.orderForm(vin, intent, pairs...)
	if !w.check(u.saveOrder(w.ctx, edit)) {
		return
	}
	if stage == visits.AwaitingParts || stage == visits.InProgress || stage == visits.Ready {
		w.check(u.approveByPhone(w.ctx, edit.ID))
	}
	if stage == visits.Ready {
		w.check(u.finishOrder(w.ctx, edit.ID, false))
		return
	}
	order, err := u.desk.Visits.Get(w.ctx, u.Principal, edit.ID)
	if w.check(err) && order.Stage != stage {
		next := visits.Progress{Stage: stage, Expected: order.Expected, Time: order.Time}
		w.check(u.desk.Visits.SetProgress(w.ctx, u.Principal, edit.ID, order.Progress, next, false))
		w.check(u.await(w.ctx, edit.ID))
	}
}

// approveByPhone records that the customer has approved an order's jobs, if any need that.
func (u user) approveByPhone(ctx context.Context, id string) error {
	order, err := u.desk.Visits.Get(ctx, u.Principal, id)
	if err != nil || len(order.Estimate().Jobs) == 0 {
		return err
	}
	answer := visits.Answer{Estimate: order.EstimateKey(), All: work.Approved, Channel: visits.ByPhone}
	return u.desk.Visits.Record(ctx, u.Principal, id, answer)
}

// setUpWorkshop enters the garage's rates, service packages and opening hours.
func setUpWorkshop(w *world) {
	rates := url.Values{
		"name0": {"Mechanical"}, "rate0": {"78"}, "name1": {"Electrical"}, "rate1": {"92"}, "vat0": {"0"}, "prefix": {"OR-"},
	}
	calendar := url.Values{"capacity": {"12"}}
	for day := time.Monday; day <= time.Saturday; day++ {
		calendar.Set(work.JobField("hours", int(day)), "8-18")
	}
	packages := work.Sheet{Currency: "EUR", Jobs: []work.Job{
		{Work: "Oil and filter change", Hours: "0.8", Operation: "OIL", Lines: []work.Line{
			{ID: "oil", Name: "Engine oil 5W-30", Quantity: "4.5", Unit: "LTR", Price: "14"},
			{ID: "filter", Name: "Oil filter", Price: "12"},
		}},
		{Work: "Air conditioning recharge", Hours: "0.7", Rate: "0", Price: "89"},
		{Work: "Wheel alignment", Hours: "0.9"},
	}}
	settings := w.desks[garage].Setup
	w.check(errors.Join(
		settings.SaveRates(w.ctx, administrator, 0, "EUR", rates),
		settings.SaveCalendar(w.ctx, administrator, 1, calendar),
		settings.SavePackages(w.ctx, administrator, 2, packages),
	))
}

// fillWorkshop enters the current orders, in every stage.
func fillWorkshop(w *world) {
	waterPump := job{description: "Replace the water pump", hundredthsOfHour: 250, parts: 186_40, part: "Water pump"}
	diagnosis := job{description: "Diagnosis", hundredthsOfHour: 50}
	for _, order := range []struct {
		number, vehicle int
		stage           visits.Stage
		arrived, due    int // days ago, and days from now
		job             job
		payer, notes    string
	}{
		{2036, 14, visits.AwaitingParts, 4, 2, suspension, "customer", "Knocks over speed bumps."},
		{2038, 1, visits.InProgress, 0, 0, annualService, "customer", ""},
		{2039, firstStory + 8, visits.Ready, 1, 0, tyres, "customer", "Collects after 17:00."},
		{2040, 10, visits.Ready, 1, 0, annualService, "customer", ""},
		{2041, 2, visits.AwaitingParts, 2, 3, waterPump, "warranty", "Loses coolant overnight."},
		{2042, firstStory + 9, visits.InProgress, 1, 1, clutch, "customer", "Has the courtesy car."},
		{2043, firstStory + 10, visits.Diagnosing, 0, 0, diagnosis, "customer", "Engine warning light when cold."},
		{2044, ownersCar, visits.AwaitingApproval, 0, 1, frontBrakes, "customer", "Failed its inspection."},
		{2045, firstStory + 11, visits.Diagnosing, 0, 1, diagnosis, "customer", "Whistles above 90 km/h."},
		{2047, 8, visits.Booked, 0, 2, annualService, "customer", "Service and recall."},
		{2048, firstStory + 12, visits.Booked, 0, 0, battery, "customer", "Waits at reception."},
		{2049, firstVan, visits.AwaitingApproval, 0, 2, clutch, "customer", "Slips in third gear."},
	} {
		arrival := w.present
		if order.arrived > 0 {
			arrival = w.ago(order.arrived, 9)
		}
		w.at(arrival, func() {
			v := w.vehicle(order.vehicle)
			fields := append(order.job.fields(v, order.payer),
				"order", fmt.Sprint("OR-", order.number), "expected", w.day(order.due), "notes", order.notes)
			if order.stage == visits.Booked {
				fields = append(fields, "time", fmt.Sprint(8+order.number%3, ":30"))
			} else {
				fields = append(fields, "km", fmt.Sprint(v.km(arrival)))
			}
			if order.vehicle == ownersCar {
				fields = append(fields, "work1", "Replace the wiper blades", "price1", "29.50")
			}
			w.openOrder(v.vin, order.stage, fields...)
		})
	}
}
