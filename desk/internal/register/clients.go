package register

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/clientaccounts"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/media"
)

// clientPages serves the pages on which staff admit owners and companies to the portal.
type clientPages struct{ *Area }

var errNoPortal = i18n.NewError("not_found", i18n.M("client.no_portal"))

func (p clientPages) routes() []ui.Route {
	route := func(pattern string, handler ui.Handler) ui.Route {
		if p.PortalURL == nil {
			handler = func(*ui.Request) error { return errNoPortal }
		}
		return ui.Handle(pattern, authz.ManagePortal, handler)
	}
	return []ui.Route{
		route("GET /clients", p.list),
		route("GET /clients/{customer}", func(r *ui.Request) error { return p.renderClient(r, nil) }),
		route("POST /clients/{customer}", p.admit),
		route("POST /clients/{customer}/withdraw", p.withdraw),
		route("GET /applications/{application}", func(r *ui.Request) error { return p.renderApplication(r, nil) }),
		route("POST /applications/{application}", p.approve),
		route("POST /applications/{application}/decline", p.decline),
		route("GET /applications/{application}/documents/{number}", p.document),
	}
}

func clientPath(id int64) string { return fmt.Sprintf("/clients/%d", id) }

func applicationID(r *ui.Request) int64 { return r.PathID("application") }

type clientsView struct {
	URL                           *url.URL
	Key                           auth.Setup
	Applications                  store.Page[clientaccounts.Application]
	Clients                       store.Page[clientaccounts.Client]
	ApplicationPager, ClientPager ui.Pager
}

func (p clientPages) list(r *ui.Request) (err error) {
	ctx, view := r.Context(), clientsView{URL: p.PortalURL}
	if view.Applications, err = p.Clients.Applications(ctx, r.Principal, r.FormValue("applications")); err != nil {
		return err
	}
	if view.Clients, err = p.Clients.List(ctx, r.Principal, r.FormValue("after")); err != nil {
		return err
	}
	if view.Key, err = p.PortalAuth.PortalKey(ctx); err != nil {
		return err
	}
	view.ApplicationPager = r.Pager("applications", view.Applications.Next)
	view.ClientPager = r.Pager("after", view.Clients.Next)
	return r.Render(http.StatusOK, ui.Page{Template: "clients", Title: i18n.M("client.portal"), Section: "customers"}, view)
}

type clientView struct {
	clientaccounts.Client
	Key      auth.Setup
	Vehicles []vehicles.Summary
	Pager    ui.Pager
	Forms    []form.View
}

// prefilled sets the initial values of a form's fields.
func prefilled(spec form.Spec, values url.Values) form.Spec {
	for i, field := range spec.Fields {
		spec.Fields[i].Value = values.Get(field.Name)
	}
	return spec
}

func (p clientPages) renderClient(r *ui.Request, errs form.Errors) (err error) {
	ctx, view := r.Context(), clientView{}
	if view.Client, err = p.Clients.Get(ctx, r.Principal, clientID(r)); err != nil {
		return err
	}
	assigned, err := p.Clients.Vehicles(ctx, r.Principal, view.ID, r.FormValue("after"))
	if err != nil {
		return err
	}
	for _, vin := range assigned.Items {
		vehicle, err := p.Vehicles.Identify(ctx, r.Principal, vin)
		if err != nil {
			return err
		}
		view.Vehicles = append(view.Vehicles, vehicle)
	}
	view.Pager = r.Pager("after", assigned.Next)
	if view.Key, err = p.PortalAuth.PortalKey(ctx); err != nil {
		return err
	}
	if view.Kind != "" {
		view.Forms = []form.View{postedView(r, clientaccounts.AdmissionForm(view.Kind, true), errs)}
	} else if view.Forms, err = p.admissionForms(r, view.Client, errs); err != nil {
		return err
	}
	page := ui.Page{Template: "client", Title: i18n.M("client.access"), Section: "customers", URL: r.URL.Path}
	return r.Render(ui.FormStatus(errs), page, view)
}

// admissionForms returns the admission forms, prefilled with the customer's address and latest vehicles.
func (p clientPages) admissionForms(r *ui.Request, customer clientaccounts.Client, errs form.Errors) ([]form.View, error) {
	registered, err := p.Vehicles.OfCustomer(r.Context(), r.Principal, customer.ID, "")
	var vins []string
	for _, vehicle := range registered.Items {
		if !vehicle.Sold {
			vins = append(vins, vehicle.VIN)
		}
	}
	known := url.Values{"email": {customer.Email}, "vins": {strings.Join(vins, "\n")}}
	return []form.View{
		postedView(r, prefilled(clientaccounts.AdmissionForm(clientaccounts.Owner, false), known), errs),
		postedView(r, prefilled(clientaccounts.AdmissionForm(clientaccounts.Company, false), known), errs),
	}, err
}

func (p clientPages) admit(r *ui.Request) error {
	invitations, err := p.Clients.Admit(r.Context(), r.Principal, clientID(r), r.PostForm, r.Printer.Language)
	if errs, ok := errors.AsType[form.Errors](err); ok {
		return p.renderClient(r, errs)
	}
	if err != nil {
		return err
	}
	if len(invitations) == 0 {
		return r.Redirect(r.URL.Path)
	}
	return renderInvitations(r, r.URL.Path, invitations...)
}

func (p clientPages) withdraw(r *ui.Request) error {
	if err := p.Clients.Withdraw(r.Context(), r.Principal, clientID(r), r.PostFormValue("vin")); err != nil {
		return err
	}
	return r.Redirect(clientPath(clientID(r)))
}

type applicationView struct {
	clientaccounts.Application
	Approve, Decline form.View
}

func (p clientPages) renderApplication(r *ui.Request, errs form.Errors) error {
	application, err := p.Clients.Application(r.Context(), r.Principal, applicationID(r))
	if err != nil {
		return err
	}
	decline := form.Spec{Name: "decline", Title: i18n.M("application.decline"), Submit: i18n.M("application.decline")}
	if p.Clients.Notify.CanMail() {
		decline.Fields = []form.Field{{Name: "reason", Kind: form.TextArea, Label: i18n.M("application.reason")}}
	}
	page := ui.Page{Template: "application", Title: i18n.M("application.list"), Section: "customers", URL: r.URL.Path}
	return r.Render(ui.FormStatus(errs), page, applicationView{
		Application: application,
		Approve:     postedView(r, prefilled(clientaccounts.AdmissionForm(application.Kind, false), application.Values), errs),
		Decline:     form.View{Spec: decline, Action: r.URL.Path + "/decline"},
	})
}

func (p clientPages) approve(r *ui.Request) error {
	customer, invitations, err := p.Clients.Approve(r.Context(), r.Principal, applicationID(r), r.PostForm)
	if errs, ok := errors.AsType[form.Errors](err); ok {
		return p.renderApplication(r, errs)
	}
	if err != nil {
		return err
	}
	return renderInvitations(r, clientPath(customer), invitations...)
}

func (p clientPages) decline(r *ui.Request) error {
	if err := p.Clients.Decline(r.Context(), r.Principal, applicationID(r), r.PostFormValue("reason")); err != nil {
		return err
	}
	return r.Redirect("/clients")
}

// document serves an application's file. Photos are displayed inline; other files are sent as downloads, because the
// uploader is not trusted.
func (p clientPages) document(r *ui.Request) error {
	file, err := p.Clients.Document(r.Context(), r.Principal, applicationID(r), int(r.PathID("number")))
	if err != nil {
		return err
	}
	content, err := p.Attachments.Content(r.Context(), file)
	if err != nil {
		return err
	}
	if media.Displayable(file.MediaType) {
		return r.Send(http.StatusOK, file.MediaType, content)
	}
	return r.Download(file.Kind+media.Extension(file.MediaType), "application/octet-stream", content)
}
