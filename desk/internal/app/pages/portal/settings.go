package portal

import (
	"encoding/json"
	"maps"
	"net/url"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/clients/damage"
	"github.com/milepost-log/milepost/desk/internal/clients/reminders"
	"github.com/milepost-log/milepost/desk/internal/clients/selfservice"
	"github.com/milepost-log/milepost/desk/internal/customerdata/profiles"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/clientaccounts"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
)

// SettingsPages serves a user's mail and calendar settings, and the export and erasure of their data.
type SettingsPages struct {
	Auth        *auth.Service
	Billing     *billing.Service
	Clients     *clientaccounts.Service
	Customers   *customers.Service
	Damage      *damage.Service
	Notify      *notify.Service
	Profiles    *profiles.Service
	Calendar    *reminders.Calendar
	SelfService *selfservice.Service
}

// Routes returns the pages' routes.
func (p SettingsPages) Routes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /settings", authz.UsePortal, func(r *ui.Request) error { return p.render(r, "", nil) }),
		ui.Handle("POST /settings/mail", authz.UsePortal, p.subscribe),
		ui.Handle("POST /settings/calendar", authz.UsePortal, p.changeCalendar),
		ui.Handle("GET /settings/export", authz.UsePortal, p.export),
		ui.Handle("POST /settings/erase", authz.UsePortal, p.erase),
	}
}

type preferencesView struct {
	Mail, Erase  form.View
	CalendarLink string // set only when the link has just been created

	Saved, CanMail, HasCalendar, CanManage bool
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

func (p SettingsPages) render(r *ui.Request, calendarLink string, eraseErrors form.Errors) error {
	subscribed, err := p.Notify.Subscriptions(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	hasCalendar, err := p.Calendar.Enabled(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	page := ui.Page{Template: "portal-settings", Title: i18n.M("portal.settings"), Section: "settings", URL: "/settings"}
	return r.Render(ui.FormStatus(eraseErrors), page, preferencesView{
		Mail: subscriptionForm(subscribed), CanMail: p.Notify.CanMail(), Saved: r.FormValue("saved") != "",
		HasCalendar: hasCalendar, CalendarLink: calendarLink, CanManage: r.Principal.Can(authz.ManageClient),
		Erase: form.View{Spec: erasureSpec(r.Principal.Role), Action: "/settings/erase", Errors: eraseErrors},
	})
}

func (p SettingsPages) subscribe(r *ui.Request) error {
	var kinds []notify.Kind
	for _, kind := range r.PostForm["kind"] {
		kinds = append(kinds, notify.Kind(kind))
	}
	if err := p.Notify.Subscribe(r.Context(), r.Principal, kinds); err != nil {
		return err
	}
	return r.Redirect("/settings?saved=1")
}

func (p SettingsPages) changeCalendar(r *ui.Request) (err error) {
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
	return p.render(r, link, nil)
}

// personalData is the file in which users receive their data.
type personalData struct {
	Account       exportedContact   `json:"account"`
	Customer      exportedContact   `json:"customer"`
	Role          authz.Role        `json:"role"`
	Language      i18n.Language     `json:"language,omitempty"`
	Vehicles      []string          `json:"vehicles,omitempty"`
	Plates        map[string]string `json:"plates,omitempty"`
	Subscriptions []notify.Kind     `json:"mail_subscriptions"`

	DamageReports []damage.ExportedReport `json:"damage_reports,omitempty"`
	profiles.Export
}

type exportedContact struct {
	Name  string `json:"name"`
	Phone string `json:"phone,omitempty"`
	Email string `json:"email,omitempty"`
}

func (p SettingsPages) export(r *ui.Request) error {
	ctx, by := r.Context(), r.Principal
	user, err := p.Auth.Profile(ctx, by)
	if err != nil {
		return err
	}
	customer, err := p.Clients.Get(ctx, by, by.Client)
	if err != nil {
		return err
	}
	data := personalData{
		Account: exportedContact{Name: user.Name, Email: user.Email}, Customer: exportedContact(customer.Contact),
		Role: user.Role, Language: user.Language, Vehicles: slices.Sorted(maps.Keys(by.Vehicles)),
	}
	if data.Plates, err = p.SelfService.Plates(ctx, by); err != nil {
		return err
	}
	if data.Subscriptions, err = p.Notify.Subscriptions(ctx, by); err != nil {
		return err
	}
	if by.Role == authz.Owner { // a company's reports are not the personal data of one user
		if data.DamageReports, err = p.Damage.Export(ctx, by); err != nil {
			return err
		}
		if data.Export, err = p.Profiles.Export(ctx, by); err != nil {
			return err
		}
	}
	file, err := json.MarshalIndent(data, "", "  ")
	if err != nil {
		return err
	}
	return r.Download("personal-data.json", "application/json", file)
}

func (p SettingsPages) erase(r *ui.Request) error {
	if errs := erasureSpec(r.Principal.Role).Validate(r.PostForm, nil); len(errs) > 0 {
		return p.render(r, "", errs)
	}
	erase := p.Auth.Leave
	if r.Principal.Role == authz.Owner {
		erase = p.Customers.EraseSelf
	}
	if err := erase(r.Context(), r.Principal); err != nil {
		return err
	}
	ui.SessionCookie.Set(r, "")
	r.Session = nil
	if r.Principal.Role == authz.Owner {
		retained, err := p.Billing.Retained(r.Context(), r.Principal, r.Principal.Client)
		if err != nil {
			return err
		}
		if retained.Documents > 0 {
			return renderMessage(r, i18n.M("portal.erase.done"), retained.Explanation())
		}
	}
	return renderMessage(r, i18n.M("portal.erase.done"), i18n.M("portal.erase.limits"))
}
