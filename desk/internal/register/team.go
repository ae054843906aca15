package register

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/clientaccounts"
)

// teamPages serves the page on which a client's portal accounts are managed.
type teamPages struct{ *Area }

// routes returns the routes for staff, which name the client in the path.
func (p teamPages) routes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /clients/{customer}/team", authz.ManagePortal, p.show),
		ui.Handle("POST /clients/{customer}/team", authz.ManagePortal, p.change),
	}
}

// portalRoutes returns the routes for a company's own administrators.
func (p teamPages) portalRoutes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /team", authz.ManageClient, p.show),
		ui.Handle("POST /team", authz.ManageClient, p.change),
	}
}

func clientID(r *ui.Request) int64 {
	return cmp.Or(r.Principal.Client, r.PathID("customer"))
}

type teamView struct {
	auth.Overview
	Client                     clientaccounts.Client
	Access                     map[int64]form.View // access forms, keyed by account number; only for a company
	Invite                     form.View
	UserPager, InvitationPager ui.Pager
}

// teamAccessFields are the inputs for a role and approval limit. A private owner has neither.
func teamAccessFields(r *ui.Request, kind clientaccounts.Kind, current authz.Principal) []form.Field {
	if kind != clientaccounts.Company {
		return []form.Field{{Name: "role", Kind: form.Hidden, Value: string(authz.Owner)}}
	}
	roles := form.Field{
		Name: "role", Kind: form.Radio, Label: i18n.M("people.role"), Value: string(current.Role), Required: true,
	}
	for _, role := range authz.CompanyRoles {
		label := i18n.M("people.role_option", "role", role.Label(), "description", role.Description())
		roles.Options = append(roles.Options, form.Option{Value: string(role), Label: label})
	}
	limit := form.Field{Name: "limit", Kind: form.Money, Label: i18n.M("people.limit"), Help: i18n.M("team.limit")}
	if current.Limit != nil {
		limit.Value = r.Printer.Money(*current.Limit)
	}
	return []form.Field{roles, limit}
}

// postedView prepares one of a page's forms for display. If the user has just posted this form, the view includes
// the user's input and errors.
func postedView(r *ui.Request, spec form.Spec, errs form.Errors) form.View {
	if errs != nil && r.PostFormValue("do") == spec.Name {
		return form.View{Spec: spec, Values: r.PostForm, Errors: errs}
	}
	return form.View{Spec: spec}
}

func (p teamPages) show(r *ui.Request) error { return p.render(r, nil) }

func (p teamPages) render(r *ui.Request, errs form.Errors) (err error) {
	view := teamView{Access: map[int64]form.View{}}
	if view.Client, err = p.Clients.Get(r.Context(), r.Principal, clientID(r)); err != nil {
		return err
	}
	admin, kind := p.PortalAuth.ForClient(r.Principal, view.Client.ID), view.Client.Kind
	if view.Overview, err = admin.Overview(r.Context(), r.FormValue("after"), r.FormValue("invitations")); err != nil {
		return err
	}
	view.UserPager, view.InvitationPager = r.Pager("after", view.Users.Next), r.Pager("invitations", view.Invitations.Next)

	r.PostForm.Del("revision") // Once a conflict has been reported, saving again overrides the other change.
	for _, user := range view.Users.Items {
		view.Access[user.Account] = postedView(r, form.Spec{
			Name: fmt.Sprintf("access-%d", user.Account), Submit: i18n.M("people.save"),
			Fields: append(teamAccessFields(r, kind, user.Principal),
				form.Revision(user.Revision)),
		}, errs)
	}
	view.Invite = postedView(r, form.Spec{
		Name: "invite", Submit: i18n.M("people.invite.submit"),
		Fields: append([]form.Field{
			{Name: "name", Kind: form.Text, Label: i18n.M("auth.name"), Required: true},
			{Name: "email", Kind: form.Email, Label: i18n.M("auth.email")},
		}, teamAccessFields(r, kind, authz.Principal{})...),
	}, errs)
	page := ui.Page{Template: "team", Title: i18n.M("team.title"), Section: "settings", URL: r.URL.Path}
	if r.Principal.Role.IsStaff() {
		page.Section = "customers"
	}
	return r.Render(ui.FormStatus(errs), page, view)
}

// change performs the action named in the "do" field. The value is a verb and an ID, such as "reset-12". A new
// invitation has no ID.
func (p teamPages) change(r *ui.Request) (err error) {
	ctx, admin := r.Context(), p.PortalAuth.ForClient(r.Principal, clientID(r))
	var invitation clientaccounts.Invitation
	switch verb, id, _ := strings.Cut(r.PostFormValue("do"), "-"); verb {
	case "invite":
		identity, access := platform.ReadIdentity(r), platform.ReadAccess(r)
		invitation, err = p.Clients.Invite(ctx, r.Principal, clientID(r), identity, access, r.Printer.Language)
	case "reset":
		// This link also replaces the second factor, so it is never sent by mail.
		if invitation.Name, err = p.PortalAuth.Name(ctx, ui.WholeNumber(id)); err == nil {
			invitation.Link, err = admin.Reset(ctx, ui.WholeNumber(id))
		}
	case "access":
		err = admin.SetAccess(ctx, ui.WholeNumber(id), r.Revision(), platform.ReadAccess(r))
	case "close":
		err = admin.Close(ctx, ui.WholeNumber(id))
	case "revoke":
		err = admin.RevokeInvitation(ctx, ui.WholeNumber(id))
	default:
		return ui.ErrNotFound
	}
	if errs, ok := errors.AsType[form.Errors](err); ok {
		return p.render(r, errs)
	}
	if err != nil {
		return err
	}
	if invitation.Link == "" {
		return r.Redirect(r.URL.Path)
	}
	return renderInvitations(r, r.URL.Path, invitation)
}

type invitationsView struct {
	Invitations []clientaccounts.Invitation
	Back        string
}

func renderInvitations(r *ui.Request, back string, invitations ...clientaccounts.Invitation) error {
	page := ui.Page{Template: "client-invitations", Title: i18n.M("invitation.title"), URL: back}
	return r.Render(http.StatusOK, page, invitationsView{Invitations: invitations, Back: back})
}
