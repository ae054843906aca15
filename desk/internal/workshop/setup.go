package workshop

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/workshop/diary"
	"github.com/milepost-log/milepost/desk/internal/workshop/setup"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/locale"
)

// setupPages serves the workshop's settings.
type setupPages struct{ *Area }

type settingsView struct {
	form.View
	Saved bool
}

func renderSettings(r *ui.Request, spec form.Spec, errs form.Errors) error {
	view := settingsView{r.Present(spec, errs), r.FormValue("saved") != ""}
	return r.Render(ui.FormStatus(errs), r.Page("workshop-settings", "settings", spec.Title), view)
}

func savedURL(r *ui.Request) string { return r.URL.EscapedPath() + "?saved=1" }

func (p setupPages) currency(r *ui.Request) string {
	return i18n.CurrencyOf(p.Log.Host(r.Context()).Country)
}

// spareRows is the number of empty rows below a list of settings. Saving shows as many again.
const spareRows = 2

type ratesPage struct{ setupPages }

func (p ratesPage) Render(r *ui.Request, errs form.Errors) error {
	settings, err := p.Setup.Settings(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	spec := form.Spec{
		Name: "rates", Title: i18n.M("workshop.rates"), Submit: i18n.M("workshop.save"), Footnote: i18n.M("workshop.rates.hint"),
	}
	labour := append(settings.Labour, make([]setup.LabourRate, spareRows)...)
	for row, rate := range labour[:min(len(labour), setup.MaxRates)] {
		name := i18n.M("workshop.rate.name")
		if row == 0 {
			name = i18n.M("workshop.rate.default")
		}
		spec.Fields = append(spec.Fields,
			form.Field{Name: work.JobField("name", row), Kind: form.Text, Label: name, Value: rate.Name, Inline: true},
			form.Field{
				Name: work.JobField("rate", row), Kind: form.Money, Value: rate.Price, Inline: true,
				Label: i18n.M("repair.rate", "currency", p.currency(r)),
			},
			rowEnd)
	}
	vat := append(settings.VAT, make([]string, spareRows)...)
	for row, rate := range vat[:min(len(vat), setup.MaxRates)] {
		spec.Fields = append(spec.Fields,
			form.Field{
				Name: work.JobField("vat", row), Kind: form.Text, Label: i18n.M("workshop.vat"), Value: rate, Inline: true,
			})
	}
	spec.Fields = append(spec.Fields,
		form.Field{Name: "prefix", Kind: form.Text, Label: i18n.M("workshop.prefix"), Value: settings.Prefix},
		form.Revision(settings.Revision))
	return renderSettings(r, spec, errs)
}

// rowEnd ends a row of inline fields.
var rowEnd = form.Field{Name: "row", Kind: form.Hidden}

func (p ratesPage) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	return savedURL(r), p.Setup.SaveRates(r.Context(), r.Principal, r.Revision(), p.currency(r), r.PostForm)
}

type calendarPage struct{ setupPages }

func (p calendarPage) Render(r *ui.Request, errs form.Errors) error {
	settings, err := p.Setup.Settings(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	calendar := settings.Calendar
	spec := form.Spec{
		Name: "calendar", Title: i18n.M("workshop.calendar"), Submit: i18n.M("workshop.save"),
		Facts: []form.Fact{{Tone: "none", Text: i18n.M("workshop.hours"), Detail: i18n.M("workshop.hours.hint")}},
	}
	monday, _ := time.Parse(time.DateOnly, diary.Monday(p.today(r)))
	for i := range daysInWeek {
		day := monday.AddDate(0, 0, i)
		spec.Fields = append(spec.Fields, form.Field{
			Name: work.JobField("hours", int(day.Weekday())), Kind: form.Text, Inline: true,
			Label: i18n.Raw(locale.Capitalise(r.Printer.Language.Weekday(day))),
			Value: diary.FormatHours(calendar.Hours[day.Weekday()]),
		})
	}
	capacity := form.Field{
		Name: "capacity", Kind: form.Text, Label: i18n.M("workshop.capacity"), Help: i18n.M("workshop.capacity.hint"),
	}
	if calendar.Capacity > 0 {
		capacity.Value = strconv.Itoa(calendar.Capacity)
	}
	spec.Fields = append(spec.Fields, capacity, form.Revision(settings.Revision))
	// Closures that ended over a year ago are dropped at the next save.
	holidays := slices.DeleteFunc(calendar.Holidays, func(h diary.Period) bool { return h.To < diary.AddDays(p.today(r), -366) })
	holidays = append(holidays, make([]diary.Period, spareRows)...)
	for row, holiday := range holidays[:min(len(holidays), diary.MaxHolidays)] {
		spec.Fields = append(spec.Fields,
			form.Field{
				Name: work.JobField("from", row), Kind: form.Date, Label: i18n.M("workshop.holiday.from"), Value: holiday.From, Inline: true,
			},
			form.Field{
				Name: work.JobField("to", row), Kind: form.Date, Label: i18n.M("workshop.holiday.to"), Value: holiday.To, Inline: true,
			},
			rowEnd)
	}
	return renderSettings(r, spec, errs)
}

func (p calendarPage) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	return savedURL(r), p.Setup.SaveCalendar(r.Context(), r.Principal, r.Revision(), r.PostForm)
}

func (p setupPages) showPackages(r *ui.Request) error {
	settings, err := p.Setup.Settings(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	return p.renderPackages(r, work.Sheet{Jobs: settings.Packages}, settings.Revision, nil)
}

func (p setupPages) savePackages(r *ui.Request) error {
	r.ResolveAmounts(work.PriceFields(r.PostForm)...)
	packages := work.Sheet{Jobs: work.ParseJobs(r.PostForm), Currency: p.currency(r)}
	for row, job := range packages.Jobs {
		packages.Jobs[row].ID = cmp.Or(job.ID, visits.NewJobID(r.PostFormValue("editor"), row))
	}
	packages.Remove(r.PostFormValue("remove"))
	if packages.Jobs = packages.FilledJobs(); !r.Posted("save") {
		return p.renderPackages(r, packages, r.Revision(), nil)
	}
	err := p.Setup.SavePackages(r.Context(), r.Principal, r.Revision(), packages)
	if problems, ok := errors.AsType[form.Errors](err); ok {
		return p.renderPackages(r, packages, r.Revision(), problems)
	}
	if err != nil {
		return err
	}
	return r.Redirect(savedURL(r))
}

func (p setupPages) renderPackages(r *ui.Request, packages work.Sheet, revision int64, problems form.Errors) error {
	settings, err := p.Visits.Settings(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	view := struct {
		Work     jobEditor
		Editor   string
		Revision int64
		Saved    bool
	}{Editor: p.Visits.NewEditor(), Revision: revision, Saved: r.FormValue("saved") != ""}
	packages.Currency = p.currency(r)
	view.Work = newJobEditor(r, packages, settings, problems, "/workshop/packages", view.Editor)
	for i := range view.Work.Rows {
		view.Work.Rows[i].Priced = nil // rates and catalogue prices apply when an order uses the package
	}
	return r.Render(ui.FormStatus(problems), r.Page("workshop-packages", "settings", i18n.M("workshop.packages")), view)
}

func (p setupPages) steps(r *ui.Request) ([]ui.SetupStep, error) {
	if !p.Visits.Available(r.Context()) {
		return nil, nil
	}
	settings, err := p.Setup.Settings(r.Context(), r.Principal)
	return []ui.SetupStep{{
		Text: i18n.M("workshop.setup"), Detail: i18n.M("workshop.setup.help"), URL: "/workshop/rates",
		Done: len(settings.Labour) > 0,
	}}, err
}
