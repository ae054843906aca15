package customerdata

import (
	"fmt"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/internal/scalar"
)

// consentMonths is the duration of a consent that is given in the portal, and the default for staff.
const consentMonths = 24

// consentPage shows and changes a customer's consents. In the portal, the wording, source and expiry are fixed. Staff
// enter those of the form or conversation in which the customer decided.
type consentPage struct{ pages }

// consentItem is a decision, prepared for display.
type consentItem struct {
	consent.State
	Title, Status i18n.Message
	Tone          string
	ReceiptPath   string
}

func (p pages) consentItems(states []consent.State) (items []consentItem) {
	for _, state := range states {
		var channels []i18n.Message
		for _, channel := range state.Channels {
			channels = append(channels, consent.ChannelLabel(channel))
		}
		item := consentItem{
			State: state, ReceiptPath: receipts.Path(state.Receipt),
			Title: i18n.M("consent.scope", "purpose", state.Purpose.Label(), "channels", channels),
		}
		switch expires := i18n.Day(state.Expires.Format(time.DateOnly)); {
		case !state.Granted:
			item.Tone, item.Status = "bad", i18n.M("consent.withdrawn")
		case state.Expires.After(p.Now()):
			item.Tone, item.Status = "good", i18n.M("consent.granted", "date", expires)
		default:
			item.Tone, item.Status = "warn", i18n.M("consent.expired", "date", expires)
		}
		items = append(items, item)
	}
	return items
}

// consentForm is a form with the wording to which a portal user agrees by submitting it.
type consentForm struct {
	form.View
	Wording i18n.Message
}

func inPortal(r *ui.Request) bool { return r.Principal.Client != 0 }

func (p consentPage) Render(r *ui.Request, errs form.Errors) error {
	view := struct {
		Customer int64 // 0 in the portal
		Name     string
		Items    []consentItem
		Forms    []consentForm
		Receipt  int64 // of the decision that was just saved
	}{Receipt: max(ui.WholeNumber(r.FormValue("saved")), 0)}
	customer, section := r.Principal.Client, "settings"
	if !inPortal(r) {
		stored, err := p.Customers.Get(r.Context(), r.Principal, r.PathID("customer"))
		if err != nil {
			return err
		}
		if stored.ID != r.PathID("customer") { // the record has been merged
			return r.Redirect(profilePath(stored.ID) + "/consent")
		}
		customer, section, view.Customer, view.Name = stored.ID, "customers", stored.ID, stored.Name
	}
	states, err := p.Consent.States(r.Context(), r.Principal, customer)
	if err != nil {
		return err
	}
	view.Items = p.consentItems(states)
	if consent.MayDecide(r.Principal, customer) {
		for _, grant := range []bool{true, false} {
			view.Forms = append(view.Forms, consentForm{r.Present(p.spec(r, grant), errs), wording(r, grant)})
		}
	}
	return r.Render(ui.FormStatus(errs), r.Page("consent", section, i18n.M("consent.title")), view)
}

func wording(r *ui.Request, grant bool) i18n.Message {
	if grant {
		return i18n.M("consent.wording.grant", "host", r.HostName, "months", consentMonths)
	}
	return i18n.M("consent.wording.withdraw")
}

func (p consentPage) defaultExpiry() time.Time { return p.Now().UTC().AddDate(0, consentMonths, 0) }

func (p consentPage) spec(r *ui.Request, grant bool) form.Spec {
	explain := func(purpose consent.Purpose) i18n.Message { return i18n.M("consent.purpose." + string(purpose)) }
	spec := form.Spec{Name: "grant", Title: i18n.M("consent.grant"), Fields: []form.Field{
		{
			Name: "purpose", Kind: form.Radio, Label: i18n.M("flows.purpose"), Required: true,
			Options: form.Options(consent.Purposes, explain),
		},
		{
			Name: "channel", Kind: form.Checkboxes, Label: i18n.M("consent.channels"), Required: true,
			Options: form.Options(consent.Channels, consent.ChannelLabel),
		},
	}}
	if !grant {
		spec.Name, spec.Title, spec.Footnote = "withdraw", i18n.M("sharing.withdraw"), i18n.M("sharing.withdraw.help")
	}
	spec.Submit = spec.Title
	if inPortal(r) {
		return spec
	}
	spec.Fields = append(spec.Fields,
		form.Field{
			Name: "wording", Kind: form.TextArea, Label: i18n.M("consent.wording"), Required: true,
			Help: i18n.M("consent.wording.help"), Value: r.Printer.Text(wording(r, grant)),
		},
		form.Field{
			Name: "source", Kind: form.Text, Label: i18n.M("consent.source"), Required: true,
			Help: i18n.M("consent.source.help"),
		})
	if grant {
		spec.Fields = append(spec.Fields, form.Field{
			Name: "expires", Kind: form.Date, Label: i18n.M("consent.expires"), Required: true,
			Value: p.defaultExpiry().Format(time.DateOnly),
		})
	}
	return spec
}

func (p consentPage) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	posted := func(name string) string { return strings.TrimSpace(r.PostFormValue(name)) }
	d := consent.Decision{
		Customer: r.PathID("customer"), Purpose: consent.Purpose(posted("purpose")), Channels: r.PostForm["channel"],
		Granted: posted("do") == "grant", Wording: posted("wording"), Source: posted("source"),
	}
	expires, _ := time.Parse(time.DateOnly, scalar.NormaliseDay(posted("expires"))) // the service rejects the zero time
	if inPortal(r) {
		d.Customer, d.Wording, d.Source = r.Principal.Client, r.Printer.Text(wording(r, d.Granted)), "portal"
		expires = p.defaultExpiry()
	}
	if d.Granted {
		d.Expires = expires
	}
	id, err := p.Consent.Set(r.Context(), r.Principal, d)
	return fmt.Sprint(r.URL.Path, "?saved=", id), err
}
