package platform

import (
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// accessFields are the inputs for a role and its scope.
func accessFields(current auth.Access) []form.Field {
	var roles []form.Option
	for _, role := range authz.AssignableRoles() {
		label := i18n.M("people.role_option", "role", role.Label(), "description", role.Description())
		roles = append(roles, form.Option{Value: string(role), Label: label})
	}
	return []form.Field{
		{
			Name: "role", Kind: form.Radio, Value: string(current.Role), Required: true,
			Label: i18n.M("people.role"), Options: roles,
		},
		{
			Name: "limit", Kind: form.Money, Value: current.Limit,
			Label: i18n.M("people.limit"), Help: i18n.M("people.limit.help"),
		},
		{
			Name: "cars", Kind: form.TextArea, Value: current.Vehicles,
			Label: i18n.M("people.vehicles"), Help: i18n.M("people.vehicles.help"),
		},
	}
}

// ReadAccess returns the posted role, approval limit and vehicles of an account.
func ReadAccess(r *ui.Request) auth.Access {
	field := r.PostFormValue
	return auth.Access{Role: authz.Role(field("role")), Limit: field("limit"), Vehicles: field("cars")}
}

type peopleView struct {
	auth.Overview
	Columns                    []ui.Column
	UserPager, InvitationPager ui.Pager
	Invite                     form.View
}

func (p accountPages) showPeople(r *ui.Request) error { return p.renderPeople(r, nil) }

func (p accountPages) renderPeople(r *ui.Request, errs form.Errors) error {
	overview, err := p.Auth.As(r.Principal).SortedOverview(r.Context(), r.Sort("after"),
		r.FormValue("after"), r.FormValue("invitations"))
	if err != nil {
		return err
	}
	name := form.Field{Name: "name", Kind: form.Text, Label: i18n.M("auth.name"), Required: true}
	spec := form.Spec{
		Name: "invite", Submit: i18n.M("people.invite.submit"),
		Fields: slices.Insert(accessFields(auth.Access{}), 0, name),
	}
	page := ui.Page{Template: "people", Title: i18n.M("menu.people"), Section: "people", URL: "/people"}
	columns := ui.NewTable(ui.Pager{},
		i18n.M("auth.name"), i18n.M("auth.email"), i18n.M("people.role"), i18n.M("people.number"), i18n.M("menu.status")).Columns
	for i, name := range []string{"name", "email", "role", "number"} {
		r.MakeSortable(&columns[i], "after", name)
		columns[i].URL = page.URL + columns[i].URL // the page is also the response to a POST to another path
	}
	return r.Render(ui.FormStatus(errs), page, peopleView{
		Columns:         columns,
		Overview:        overview,
		UserPager:       r.PagerAt(page.URL, "after", overview.Users.Next),
		InvitationPager: r.PagerAt(page.URL, "invitations", overview.Invitations.Next),
		Invite:          form.View{Spec: spec, Action: "/people/invite", Values: r.PostForm, Errors: errs},
	})
}

type invitedView struct {
	Name, Link string
	Reset      bool
}

func renderInvited(r *ui.Request, view invitedView) error {
	title := i18n.M("people.invited", "name", view.Name)
	return r.Render(http.StatusOK, ui.Page{Template: "invited", Title: title, Section: "people", URL: "/people"}, view)
}

func (p accountPages) invite(r *ui.Request) error {
	name := r.PostFormValue("name")
	link, err := p.Auth.As(r.Principal).Invite(r.Context(), name, ReadAccess(r))
	if errs, ok := errors.AsType[form.Errors](err); ok {
		return p.renderPeople(r, errs)
	}
	if err != nil {
		return err
	}
	return renderInvited(r, invitedView{Name: name, Link: link})
}

func (p accountPages) revokeInvitation(r *ui.Request) error {
	if err := p.Auth.As(r.Principal).RevokeInvitation(r.Context(), r.PathID("invitation")); err != nil {
		return err
	}
	return r.Redirect("/people")
}

type personView struct {
	auth.ManagedUser
	Access form.View
}

func (p accountPages) showPerson(r *ui.Request) error { return p.renderPerson(r, nil) }

func (p accountPages) renderPerson(r *ui.Request, errs form.Errors) error {
	user, err := p.Auth.As(r.Principal).User(r.Context(), r.PathID("no"))
	if err != nil {
		return err
	}
	current := auth.Access{Role: user.Role, Vehicles: strings.Join(slices.Sorted(maps.Keys(user.Vehicles)), "\n")}
	if user.Limit != nil {
		current.Limit = r.Printer.Money(*user.Limit)
	}
	r.PostForm.Del("revision") // Once a conflict has been reported, saving again overrides the other change.
	revision := form.Revision(user.Revision)
	spec := form.Spec{Name: "access", Fields: append(accessFields(current), revision), Submit: i18n.M("people.save")}
	page := ui.Page{Template: "person", Title: i18n.Raw(user.Name), Section: "people", URL: r.URL.Path}
	return r.Render(ui.FormStatus(errs), page, personView{
		ManagedUser: user, Access: form.View{Spec: spec, Values: r.PostForm, Errors: errs},
	})
}

func (p accountPages) changePerson(r *ui.Request) (err error) {
	admin, account := p.Auth.As(r.Principal), r.PathID("no")
	switch r.PostFormValue("act") {
	case "again":
		return p.resetPerson(r, account)
	case "close":
		err = admin.Close(r.Context(), account)
	default:
		err = admin.SetAccess(r.Context(), account, r.Revision(), ReadAccess(r))
	}
	if errs, ok := errors.AsType[form.Errors](err); ok {
		return p.renderPerson(r, errs)
	}
	if err != nil {
		return err
	}
	return r.Redirect("/people")
}

func (p accountPages) resetPerson(r *ui.Request, account int64) error {
	admin := p.Auth.As(r.Principal)
	user, err := admin.User(r.Context(), account)
	if err != nil {
		return err
	}
	link, err := admin.Reset(r.Context(), account)
	if err != nil {
		return err
	}
	return renderInvited(r, invitedView{Name: user.Name, Link: link, Reset: true})
}

func (p accountPages) downloadRequests(r *ui.Request) error {
	requests, err := p.Auth.As(r.Principal).Requests(r.Context())
	if err != nil {
		return err
	}
	data, err := json.MarshalIndent(requests, "", "  ")
	if err != nil {
		return err
	}
	return r.Download("desk.requests", "application/octet-stream", data)
}

// setup lists the steps that give a new desk its staff.
func (p accountPages) setup(r *ui.Request) ([]ui.SetupStep, error) {
	overview, err := p.Auth.As(r.Principal).Overview(r.Context(), "", "")
	users := overview.Users.Items
	unregistered := slices.ContainsFunc(users, func(user auth.ManagedUser) bool {
		return user.Setup.KeyMissing || user.Setup.RoleMissing != ""
	})
	return []ui.SetupStep{
		{
			Text: i18n.M("setup.colleagues"), Detail: i18n.M("setup.colleagues.help"), URL: "/people#invite",
			Done: !overview.SoleAdministrator,
		},
		{Text: i18n.M("setup.keys"), Detail: i18n.M("setup.keys.help"), URL: "/people#requests", Done: !unregistered},
	}, err
}
