package clients

import (
	"net/http"

	"github.com/milepost-log/milepost/desk/internal/clients/outlook"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

func (p fleetPages) listContacts(r *ui.Request) error {
	found, err := p.Outlook.Contacts(r.Context(), r.Principal, r.FormValue("after"))
	if err != nil {
		return err
	}
	view := struct {
		Items []outlook.Contact
		Pager ui.Pager
	}{found.Items, r.Pager("after", found.Next)}
	page := ui.Page{Template: "contacts", Title: i18n.M("contacts.title"), Section: "customers"}
	return r.Render(http.StatusOK, page, view)
}

func (p fleetPages) markContacted(r *ui.Request) error {
	vin, err := pathVIN(r)
	if err != nil {
		return err
	}
	if err := p.Outlook.MarkContacted(r.Context(), r.Principal, vin); err != nil {
		return err
	}
	return r.Redirect("/contacts")
}
