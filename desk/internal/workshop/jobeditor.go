package workshop

import (
	"cmp"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/workshop/setup"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/scalar"
)

// jobEditor is the data of the template "job-editor".
type jobEditor struct {
	Rows       []jobRow
	Errors     form.Errors
	Action     string // receives the buttons that show the form again
	ShowPrices bool
	Asked      bool
	Packages   []work.Job

	settings setup.Settings
	sheet    work.Sheet
}

// jobRow is a job on the form.
type jobRow struct {
	work.Job
	Row       int
	Stored    bool            // false for the empty row at the end
	Priced    *work.PricedJob // nil if the job is empty
	Conflicts []conflictView
	Focus     bool
	NewLine   string // ID of the empty line that the user has just asked for
}

// Number returns the job's position, counting from 1.
func (r jobRow) Number() int { return r.Row + 1 }

// newJobEditor shows a sheet's jobs and an empty one. It adds an empty line to the job that the button "more" names.
func newJobEditor(r *ui.Request, sheet work.Sheet, settings setup.Settings, problems form.Errors, action, editor string) jobEditor {
	e := jobEditor{
		Errors: problems, Action: action, ShowPrices: r.Principal.Can(authz.ViewPrices), Asked: sheet.Asked,
		settings: settings, sheet: sheet,
	}
	for row, job := range sheet.Clone().Jobs {
		e.Rows = append(e.Rows, jobRow{Job: job, Row: row, Stored: true})
	}
	for _, priced := range sheet.Priced() {
		e.Rows[priced.Row].Priced = &priced
	}
	more := r.PostForm.Get("more")
	if row := len(e.Rows); row < work.MaxJobs {
		e.Rows = append(e.Rows, jobRow{Job: work.Job{ID: visits.NewJobID(editor, row)}, Row: row, Focus: more == "1"})
	}
	if more == "" || more == "1" {
		return e
	}
	target := &e.Rows[len(e.Rows)-1] // a job that is still empty has not been stored
	if i := slices.IndexFunc(e.Rows, func(row jobRow) bool { return row.ID == more }); i >= 0 {
		target = &e.Rows[i]
	}
	if len(target.Lines) < work.MaxLines {
		target.NewLine = visits.NewJobID(editor, work.MaxJobs)
		target.Lines = append(target.Lines, work.Line{ID: target.NewLine})
	}
	return e
}

// Error returns the error of a job's field.
func (e jobEditor) Error(field string, row int) i18n.Message {
	return e.Errors[work.JobField(field, row)]
}

// Payers lists the codes of the payers.
func (jobEditor) Payers() []string { return work.Payers }

// Origins lists the codes of the parts' origins.
func (jobEditor) Origins() []string { return work.PartOrigins }

// Suggested lists common descriptions of work.
func (jobEditor) Suggested() []i18n.Message { return visits.SuggestedWork() }

// FirstPackages returns the packages that get a button. The others are chosen by their name.
func (e jobEditor) FirstPackages() []work.Job { return e.Packages[:min(len(e.Packages), 6)] }

// choice returns a selection that always offers the current value, even if the settings no longer have it.
func choice(current string, currentLabel i18n.Message, options ...form.Option) form.Control {
	if !slices.ContainsFunc(options, func(o form.Option) bool { return o.Value == current }) {
		options = append(options, form.Option{Value: current, Label: currentLabel})
	}
	return form.Control{Field: form.Field{Options: options}, Selected: []string{current}}
}

// RateOptions offers the labour rates.
func (e jobEditor) RateOptions(current string) form.Control {
	options := []form.Option{{Label: i18n.M("work.rate.order")}}
	for _, rate := range e.settings.Labour {
		price, _ := scalar.ParseAmount(rate.Price, e.sheet.Currency)
		options = append(options, form.Option{Value: rate.Price, Label: i18n.Join(i18n.Raw(rate.Name), i18n.Value(price))})
	}
	return choice(current, i18n.Raw(current), append(options, form.Option{Value: "0", Label: i18n.M("work.rate.included")})...)
}

// VATOptions offers the VAT rates.
func (e jobEditor) VATOptions(current string) form.Control {
	label := func(rate string) i18n.Message {
		percent, _ := work.ParsePercent(rate)
		return i18n.M("repair.vat.amount", "rate", i18n.Hundredths(percent))
	}
	options := append([]form.Option{{Label: i18n.M("work.rate.order")}}, form.Options(e.settings.VAT, label)...)
	return choice(current, label(current), options...)
}

// UnitOptions offers the units of a part.
func (jobEditor) UnitOptions(current string) form.Control {
	return choice(current, i18n.Raw(current), form.Options(work.Units, func(unit string) i18n.Message {
		return i18n.M("work.unit." + strings.ToLower(cmp.Or(unit, "piece")))
	})...)
}

// conflictView is the data of the template "conflicts".
type conflictView struct {
	visits.Conflict
	Text, Accept, Reject i18n.Message // Accept is zero if the value cannot be used
	Action               string
}

// fieldLabels names the values whose label is not "repair." and the field's name.
var fieldLabels = map[string]string{
	"work": "work.job", "pay": "visit.payer", "part": "work.included_parts", "rate": "work.rate", "price": "work.price",
	"discount": "work.discount",
	"vat":      "work.vat", "number": "work.part_number", "name": "work.part_name", "quantity": "work.quantity",
	"vin": "visit.vin", "km": "repair.mileage", "order": "visit.order", "plate": "visit.plate", "customer": "visit.customer",
	"phone": "visit.phone", "known": "visit.customer", "role": "visit.customer", "purpose": "repair.title",
	"next_day": "repair.next.day", "next_km": "vehicle.next_service", "km_after": "repair.odometer.after",
}

func describeConflicts(v *visits.Visit, job, action string) (views []conflictView) {
	for _, c := range v.ConflictsOf(job) {
		view := conflictView{Conflict: c, Action: action}
		field := i18n.M(cmp.Or(fieldLabels[c.Field()], "repair."+c.Field()))
		value := func(text string) i18n.Message {
			switch {
			case text == "":
				return i18n.M("repair.conflict.empty")
			case c.Field() == "pay":
				return i18n.M("visit.payer." + text)
			}
			return i18n.Raw(text)
		}
		switch {
		case c.Hidden:
			view.Text = i18n.M("repair.conflict.hidden", "field", field)
		case c.Field() == "":
			view.Text = i18n.M("repair.conflict.removed")
			view.Accept, view.Reject = i18n.M("work.remove_job"), i18n.M("repair.conflict.retain")
		case !c.Acceptable(v):
			view.Text, view.Reject = i18n.M("repair.conflict.mileage", "name", c.Author, "value",
				c.Value), i18n.M("repair.late.dismiss")
		default:
			view.Text = i18n.M("repair.conflict", "field", field, "name", c.Author, "value", value(c.Value), "stored",
				value(v.Stored(c)))
			view.Accept = i18n.M("repair.conflict.use", "value", value(c.Value))
			view.Reject = i18n.M("repair.conflict.use", "value", value(v.Stored(c)))
		}
		views = append(views, view)
	}
	return views
}
