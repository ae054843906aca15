package trade

import (
	"fmt"
	"net/http"
	"net/url"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/internal/scalar"
)

const (
	settingsPath = "/parts/settings"
	tokensPath   = "/tokens"
)

// Dashboard is the data of the "shop-dashboard" template.
type Dashboard struct {
	Company   bool // false for a private owner, who has no shortcuts
	Shortcuts []ui.Cell
}

// Dashboard returns the pages that the user has pinned to the portal's home page.
func (a *Area) Dashboard(r *ui.Request) (Dashboard, error) {
	if !r.Principal.Can(parts.ViewParts) {
		return Dashboard{}, nil
	}
	d := Dashboard{Company: true}
	offered, err := a.Orders.Shortcuts(r.Context(), r.Principal)
	for _, shortcut := range offered {
		if shortcut.Pinned {
			d.Shortcuts = append(d.Shortcuts, link(shortcut.Label(), shortcut.URL))
		}
	}
	return d, err
}

func (p shopPages) settings(r *ui.Request, v *view) error {
	settings, err := p.Orders.Settings(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	v.Title = label("settings")
	if r.Principal.Client != 0 {
		if err := p.addShortcuts(r, v); err != nil {
			return err
		}
		v.add(limits(r.Principal, settings))
	}
	delivery := section{Title: label("method"), Table: newTable("method", "fee", "days")}
	for _, t := range settings.Tariffs {
		fee := scalar.Amount{Hundredths: t.Fee, Currency: settings.Currency}
		addRow(&delivery.Table, ui.Cell{Text: t.Method.Label()}, ui.MoneyCell(fee), ui.NumberCell(t.Days))
	}
	if r.Principal.Can(parts.PriceParts) {
		delivery.Forms = []*form.View{foldedForm("tariff",
			choice("method", options("method.", orders.Methods...)), required("fee", form.Money), required("days", form.Text))}
	}
	v.add(delivery)
	return p.addTokens(r, v)
}

func (p shopPages) addShortcuts(r *ui.Request, v *view) error {
	offered, err := p.Orders.Shortcuts(r.Context(), r.Principal)
	field, pinned := optional("shortcuts", form.Checkboxes), url.Values{}
	for _, shortcut := range offered {
		field.Options = append(field.Options, form.Option{Value: shortcut.Name, Label: shortcut.Label()})
		if shortcut.Pinned {
			pinned.Add(field.Name, shortcut.Name)
		}
	}
	f := openForm("pin", field)
	f.Values = pinned
	v.add(section{Forms: []*form.View{f}})
	return err
}

func limits(by authz.Principal, settings orders.Settings) section {
	s := section{Title: label("limit"), Text: label("limits.help"), Table: newTable("role", "limit")}
	var roles []form.Option
	for _, role := range authz.CompanyRoles {
		cell := ui.Cell{Text: label("no_limit"), Numeric: true}
		if limit, ok := settings.Limits[role]; ok {
			cell = ui.MoneyCell(scalar.Amount{Hundredths: limit, Currency: settings.Currency})
		}
		addRow(&s.Table, ui.Cell{Text: role.Label()}, cell)
		roles = append(roles, form.Option{Value: string(role), Label: role.Label()})
	}
	if by.Can(authz.ManageClient) {
		s.Forms = []*form.View{foldedForm("limit", choice("role", roles), withHelp(optional("limit", form.Money)))}
	}
	return s
}

// functionTokens is the page on which business functions, which cannot open the parts settings, manage their tokens.
func (p shopPages) functionTokens(r *ui.Request, v *view) error {
	v.Title = i18n.M("factimport.api")
	return p.addTokens(r, v)
}

func (p shopPages) addTokens(r *ui.Request, v *view) error {
	issued, err := p.Tokens.List(r.Context(), r.Principal)
	scopes := required("scopes", form.Checkboxes)
	for _, scope := range p.Tokens.ScopesOf(r.Principal) {
		scopes.Options = append(scopes.Options, form.Option{Value: scope, Label: i18n.Raw(scope)})
	}
	s := section{
		Title: label("tokens"), Text: label("tokens.help"), Table: newTable("name", "scopes", "expires"),
		Links: []ui.Cell{link(i18n.Raw("OpenAPI"), "/api/v1/openapi.json")},
		Forms: []*form.View{foldedForm("token", required("name", form.Text), scopes)},
	}
	var revocable []form.Option
	for _, t := range issued {
		addRow(&s.Table, ui.TextCell(t.Name), ui.Cell{Text: i18n.Value(t.Scopes)}, ui.DateCell(t.Expires))
		revocable = append(revocable, form.Option{Value: fmt.Sprint(t.ID), Label: i18n.Raw(t.Name)})
	}
	if revocable != nil {
		s.Forms = append(s.Forms, foldedForm("revoke", choice("token", revocable)))
	}
	v.add(s)
	return err
}

func (p shopPages) postSettings(r *ui.Request, in input) error {
	ctx, by := r.Context(), r.Principal
	settings, err := p.Orders.Settings(ctx, by)
	if err != nil {
		return err
	}
	switch in.text("do") {
	case "pin":
		return proceed(r, "/", p.Orders.Pin(ctx, by, in.Values["shortcuts"]))
	case "limit":
		var limit *int64
		if in.text("limit") != "" {
			limit = new(in.hundredths("limit", settings.Currency))
		}
		return proceed(r, settingsPath, p.Orders.SetLimit(ctx, by, authz.Role(in.text("role")), limit))
	case "tariff":
		return proceed(r, settingsPath, p.Orders.SetTariff(ctx, by, orders.Tariff{
			Method: orders.Method(in.text("method")), Fee: in.hundredths("fee", settings.Currency), Days: in.number("days"),
		}))
	}
	return p.postTokens(r, in)
}

func (p shopPages) postTokens(r *ui.Request, in input) error {
	ctx, by := r.Context(), r.Principal
	switch in.text("do") {
	case "revoke":
		return proceed(r, r.URL.Path, p.Tokens.Revoke(ctx, by, in.number("token")))
	case "token":
		secret, err := p.Tokens.Create(ctx, by, in.text("name"), in.Values["scopes"])
		if err != nil {
			return err
		}
		created := form.Fact{Tone: "good", Text: label("token.copy"), Detail: i18n.Raw(secret)}
		return (&view{Title: label("tokens"), Notices: []form.Fact{created}}).render(r, http.StatusOK)
	}
	return errUnknownForm
}
