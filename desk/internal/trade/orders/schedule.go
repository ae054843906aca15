package orders

import (
	"slices"
	"sort"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// Schedule holds the buyer's conditions for the delivery of one line.
type Schedule struct {
	Earliest string `json:"earliest,omitempty" doc:"the line is not delivered before this day"`
	Latest   string `json:"latest,omitempty" doc:"a later promised day is reported as a change"`
	Whole    bool   `json:"whole,omitempty" doc:"the quantity is delivered in one shipment"`
}

// maxWaitDays limits how far ahead a buyer can reserve stock, in working days.
const maxWaitDays = 260

func (s Schedule) check(index int) error {
	for name, day := range map[string]string{"earliest": s.Earliest, "latest": s.Latest} {
		if _, err := time.Parse(time.DateOnly, day); day != "" && (err != nil || day < s.Earliest) {
			return form.Errors{ItemField(index, name): i18n.M("parts.error.period")}
		}
	}
	return nil
}

// waitDays returns the working days from today until a line can leave without arriving early.
func (op operation) waitDays(s Schedule, tariff Tariff) int64 {
	if s.Earliest == "" {
		return 0
	}
	return int64(sort.Search(maxWaitDays, func(days int) bool { return op.day(int64(days)+tariff.Days) >= s.Earliest }))
}

// checkShipment enforces the buyer's conditions on the quantity of a line that is being shipped.
func (op operation) checkShipment(l Line, field string, quantity int64) error {
	switch {
	case l.Whole && quantity != l.Outstanding():
		return form.Errors{field: i18n.M("parts.error.whole")}
	case op.day(0) < l.Dispatch:
		return form.Errors{field: i18n.M("parts.error.early", "date", i18n.Day(l.Dispatch))}
	}
	return nil
}

// shippable reports whether some of the line can leave on a day.
func (l Line) shippable(day string) bool {
	return l.Reserved() > 0 && l.Dispatch <= day && !(l.Whole && l.BackOrdered() > 0)
}

func (l Line) deviations() (changes []i18n.Message) {
	if l.Latest != "" && l.Promised > l.Latest && l.Cancelled < l.Quantity {
		changes = append(changes, i18n.M("parts.changed.late",
			"number", l.Number, "promised", i18n.Day(l.Promised), "requested", i18n.Day(l.Latest)))
	}
	if l.Cancelled > 0 {
		changes = append(changes, i18n.M("parts.changed.cancelled", "number", l.Number, "quantity", l.Cancelled))
	}
	return changes
}

// Deviations lists the ways in which an order differs from the buyer's request.
func (o *Order) Deviations() (changes []i18n.Message) {
	if o.State == Cancelled {
		return nil
	}
	for _, l := range o.Lines {
		changes = append(changes, l.deviations()...)
	}
	if o.Expected != nil && *o.Expected != o.Total().Hundredths {
		changes = append(changes, i18n.M("parts.changed.total", "total", o.Total(), "expected", o.Amount(*o.Expected)))
	}
	if o.Declined != nil {
		changes = append(changes, i18n.M("parts.changed.terms", "elements", o.Declined))
	}
	if slices.ContainsFunc(o.Events, func(e Event) bool { return e.Action == "parts.redirected" }) {
		changes = append(changes, i18n.M("parts.changed.address", "address", o.Address))
	}
	return changes
}
