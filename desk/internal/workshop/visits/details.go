package visits

import (
	"net/url"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// Details holds the optional fields of a repair order, as typed.
type Details struct {
	Purpose  string `json:"purpose,omitempty"`  // "book" if the draft was begun as a booking
	Day      string `json:"day,omitempty"`      // initial value of Progress.Expected
	Clock    string `json:"time,omitempty"`     // initial value of Progress.Time
	Notes    string `json:"notes,omitempty"`    // internal notes, never sent to the log
	Comeback string `json:"comeback,omitempty"` // ID of the earlier order whose work has failed

	OdometerWork  string `json:"odometer_work,omitempty"`  // one of OdometerWork
	OdometerAfter string `json:"odometer_after,omitempty"` // the reading after the odometer work
	NextDay       string `json:"next_day,omitempty"`       // when the next service is due
	NextMileage   string `json:"next_mileage,omitempty"`
}

// detailField connects one of the Details to its control.
type detailField struct {
	section string // the part of the check-in form that shows the control
	value   *string
	form.Field
}

// fields describes the controls of the details. A new detail needs only a line here to be shown, parsed and stored.
func (in *Input) fields(currency string) []detailField {
	odometerWork := append([]form.Option{{Label: i18n.M("repair.odometer.none")}},
		form.Options(OdometerWork, func(kind string) i18n.Message { return i18n.M("repair.odometer." + kind) })...)
	return []detailField{
		{"purpose", &in.Purpose, form.Field{Name: "purpose", Kind: form.Hidden}},
		{"customer", &in.Notes, form.Field{
			Name: "notes", Kind: form.TextArea, Label: i18n.M("repair.notes"), Help: i18n.M("repair.notes.hint"),
		}},
		{"booking", &in.Day, form.Field{
			Name: "expected", Kind: form.Date, Label: i18n.M("repair.expected"), Help: i18n.M("repair.expected.hint"),
		}},
		{"booking", &in.Clock, form.Field{Name: "time", Kind: form.Time, Label: i18n.M("repair.time")}},
		{"comeback", &in.Comeback, form.Field{Name: "comeback", Kind: form.Select, Label: i18n.M("repair.comeback")}},
		{"next", &in.NextDay, form.Field{Name: "next_day", Kind: form.Date, Label: i18n.M("repair.next.day")}},
		{"next", &in.NextMileage, form.Field{Name: "next_km", Kind: form.Mileage, Label: i18n.M("repair.mileage")}},
		{"odometer", &in.OdometerWork, form.Field{
			Name: "odometer", Kind: form.Select, Label: i18n.M("repair.odometer.work"), Options: odometerWork,
		}},
		{"odometer", &in.OdometerAfter, form.Field{Name: "km_after", Kind: form.Text, Label: i18n.M("repair.odometer.after")}},
		{"rates", &in.Rate, form.Field{Name: "rate", Kind: form.Money, Label: i18n.M("repair.rate", "currency", currency)}},
		{"rates", &in.VAT, form.Field{Name: "vat", Kind: form.Money, Label: i18n.M("repair.vat")}},
	}
}

// DetailForm returns one section of the details, with the user's input and its errors. Its Values are nil if all its
// fields are empty.
func (r *Review) DetailForm(section string) form.View {
	view := form.View{Spec: form.Spec{Name: "visit"}, Errors: r.Errors}
	values := url.Values{}
	for _, detail := range r.Input.fields(r.Currency) {
		if detail.section != section {
			continue
		}
		if section == "comeback" {
			detail.Options = r.comebackOptions()
		}
		view.Fields = append(view.Fields, detail.Field)
		if *detail.value != "" {
			values.Set(detail.Name, *detail.value)
			view.Values = values
		}
	}
	return view
}

func (r *Review) comebackOptions() []form.Option {
	options := []form.Option{{Label: i18n.M("repair.comeback.none")}}
	for _, order := range r.Earlier {
		label := i18n.Join(i18n.Raw(order.Order), i18n.Value(i18n.Date(order.CreatedAt)), i18n.Raw(order.Done()[0].Work))
		options = append(options, form.Option{Value: order.ID, Label: label})
	}
	return options
}
