package visits

import (
	"net/url"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// Details holds the optional fields of a repair order, as typed.
type Details struct {
	Purpose string `json:"purpose,omitempty"` // "book" if the draft was begun as a booking
	Day     string `json:"day,omitempty"`     // initial value of Progress.Expected
	Notes   string `json:"notes,omitempty"`   // internal notes, never sent to the log
	Rate    string `json:"rate,omitempty"`    // hourly labour rate; empty once the work is signed
	VAT     string `json:"vat,omitempty"`     // VAT rate in per cent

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
func (d *Details) fields(currency string) []detailField {
	odometerWork := append([]form.Option{{Label: i18n.M("repair.odometer.none")}},
		form.Options(OdometerWork, func(kind string) i18n.Message { return i18n.M("repair.odometer." + kind) })...)
	return []detailField{
		{"purpose", &d.Purpose, form.Field{Name: "purpose", Kind: form.Hidden}},
		{"customer", &d.Notes, form.Field{
			Name: "notes", Kind: form.TextArea, Label: i18n.M("repair.notes"), Help: i18n.M("repair.notes.hint"),
		}},
		{"booking", &d.Day, form.Field{
			Name: "expected", Kind: form.Date, Label: i18n.M("repair.expected"), Help: i18n.M("repair.expected.hint"),
		}},
		{"next", &d.NextDay, form.Field{Name: "next_day", Kind: form.Date, Label: i18n.M("repair.next.day")}},
		{"next", &d.NextMileage, form.Field{Name: "next_km", Kind: form.Mileage, Label: i18n.M("repair.mileage")}},
		{"odometer", &d.OdometerWork, form.Field{
			Name: "odometer", Kind: form.Select, Label: i18n.M("repair.odometer.work"), Options: odometerWork,
		}},
		{"odometer", &d.OdometerAfter, form.Field{Name: "km_after", Kind: form.Text, Label: i18n.M("repair.odometer.after")}},
		{"rates", &d.Rate, form.Field{Name: "rate", Kind: form.Money, Label: i18n.M("repair.rate", "currency", currency)}},
		{"rates", &d.VAT, form.Field{Name: "vat", Kind: form.Money, Label: i18n.M("repair.vat")}},
	}
}

// DetailForm returns one section of the details, with the user's input and its errors. Its Values are nil if all its
// fields are empty.
func (r *Review) DetailForm(section string) form.View {
	view := form.View{Spec: form.Spec{Name: "visit"}, Errors: r.Errors}
	values := url.Values{}
	for _, detail := range r.Details.fields(r.Currency) {
		if detail.section != section {
			continue
		}
		view.Fields = append(view.Fields, detail.Field)
		if *detail.value != "" {
			values.Set(detail.Name, *detail.value)
			view.Values = values
		}
	}
	return view
}
