package clients

import (
	"net/http"
	"net/url"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// settingsPages serves a user's mail and calendar settings, and the export and erasure of their data.
type settingsPages struct{ *Area }

func (p settingsPages) routes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /settings", authz.UsePortal, func(r *ui.Request) error { return p.render(r, "") }),
		ui.Handle("GET /settings/data", authz.UsePortal, blank(p.renderData)),
		ui.Handle("POST /settings/mail", authz.UsePortal, p.subscribe),
		ui.Handle("POST /settings/calendar", authz.UsePortal, p.changeCalendar),
		ui.Handle("GET /settings/export", authz.UsePortal, p.export),
		ui.Handle("POST /settings/erase", authz.UsePortal, p.erase),
	}
}

type preferencesView struct {
	Mail         form.View
	CalendarLink string // set only when the link has just been created

	Saved, CanMail, HasCalendar bool
}

func subscriptionForm(subscribed []notify.Kind) form.View {
	field, values := form.Field{Name: "kind", Kind: form.Checkboxes, Label: i18n.M("portal.mail")}, url.Values{}
	for _, kind := range notify.Kinds {
		field.Options = append(field.Options, form.Option{Value: string(kind), Label: kind.Label()})
	}
	for _, kind := range subscribed {
		values.Add(field.Name, string(kind))
	}
	spec := form.Spec{Name: "mail", Fields: []form.Field{field}, Submit: i18n.M("people.save")}
	return form.View{Spec: spec, Action: "/settings/mail", Values: values}
}

func erasureSpec(role authz.Role) form.Spec {
	effect := i18n.M("portal.erase.account")
	if role == authz.Owner {
		effect = i18n.M("portal.erase.owner")
	}
	return form.Spec{
		Name: "erase", Title: i18n.M("portal.erase"), Submit: i18n.M("portal.erase"), Footnote: i18n.M("portal.erase.limits"),
		Fields: []form.Field{{
			Name: "confirm", Kind: form.Checkboxes, Label: effect, Required: true,
			Options: []form.Option{{Value: "yes", Label: i18n.M("customer.erase.confirm")}},
		}},
	}
}

func (p settingsPages) render(r *ui.Request, calendarLink string) error {
	subscribed, err := p.Notify.Subscriptions(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	hasCalendar, err := p.Calendar.Enabled(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	page := ui.Page{Template: "portal-settings", Title: i18n.M("portal.settings"), Section: "settings", URL: "/settings"}
	return r.Render(http.StatusOK, page, preferencesView{
		Mail: subscriptionForm(subscribed), CanMail: p.Notify.CanMail(), Saved: r.FormValue("saved") != "",
		HasCalendar: hasCalendar, CalendarLink: calendarLink,
	})
}

func (p settingsPages) renderData(r *ui.Request, errs form.Errors) error {
	page := ui.Page{Template: "portal-data", Title: i18n.M("portal.data"), Section: "settings", URL: "/settings/data"}
	return r.Render(ui.FormStatus(errs), page,
		form.View{Spec: erasureSpec(r.Principal.Role), Action: "/settings/erase", Errors: errs})
}

func (p settingsPages) subscribe(r *ui.Request) error {
	var kinds []notify.Kind
	for _, kind := range r.PostForm["kind"] {
		kinds = append(kinds, notify.Kind(kind))
	}
	if err := p.Notify.Subscribe(r.Context(), r.Principal, kinds); err != nil {
		return err
	}
	return r.Redirect("/settings?saved=1")
}

func (p settingsPages) changeCalendar(r *ui.Request) (err error) {
	var link string
	switch r.PostFormValue("do") {
	case "enable":
		link, err = p.Calendar.Enable(r.Context(), r.Principal)
	case "disable":
		err = p.Calendar.Disable(r.Context(), r.Principal)
	}
	if err != nil {
		return err
	}
	return p.render(r, link)
}

func (p settingsPages) export(r *ui.Request) error {
	file, err := p.Customers.ExportSelf(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	return r.Download("personal-data.json", "application/json", file)
}

func (p settingsPages) erase(r *ui.Request) error {
	if errs := erasureSpec(r.Principal.Role).Validate(r.PostForm, nil); len(errs) > 0 {
		return p.renderData(r, errs)
	}
	erase := p.PortalAuth.Leave
	if r.Principal.Role == authz.Owner {
		erase = p.Customers.EraseSelf
	}
	if err := erase(r.Context(), r.Principal); err != nil {
		return err
	}
	ui.SessionCookie.Set(r, "")
	r.Session = nil
	if r.Principal.Role == authz.Owner {
		notices, err := p.Customers.Notices(r.Context(), r.Principal, r.Principal.Client)
		if err != nil {
			return err
		}
		if len(notices) > 0 {
			return renderMessage(r, i18n.M("portal.erase.done"), notices[0].Text)
		}
	}
	return renderMessage(r, i18n.M("portal.erase.done"), i18n.M("portal.erase.limits"))
}
