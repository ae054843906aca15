package register

import (
	"errors"
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
)

// customerPages serves the pages for customers and number plates.
type customerPages struct{ *Area }

func (p customerPages) routes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /customers", authz.ViewCustomers, p.list),
		ui.Handle("POST /customers", authz.EditCustomers, p.add),
		ui.Handle("GET /customers/{customer}", authz.ViewCustomers, p.show),
		ui.Handle("POST /customers/{customer}", authz.EditCustomers, p.update),
		ui.Handle("POST /customers/{customer}/vehicles", authz.EditCustomers, p.assign),
		ui.Handle("POST /customers/{customer}/erase", customers.EraseCustomers, p.erase),
		ui.Handle("GET /cars/{vin}/customer", authz.EditCustomers, ui.WithVIN(p.showRegistration)),
		ui.Handle("POST /cars/{vin}/customer", authz.EditCustomers, ui.WithVIN(p.register)),
	}
}

func customerPath(id int64) string { return fmt.Sprintf("/customers/%d", id) }

func postedContact(r *ui.Request) customers.Contact {
	return customers.Contact{Name: r.FormValue("customer"), Phone: r.FormValue("phone"), Email: r.FormValue("email")}
}

// afterEdit redirects to target if an edit succeeded. After an error that the user can correct, it shows the form
// again. If the edit conflicted with another edit, the page shows both the stored values and the user's input.
// Saving again then overwrites the stored values.
func afterEdit(r *ui.Request, err error, target string, showAgain func(form.Errors) error) error {
	if errors.Is(err, store.ErrConflict) {
		r.PostForm.Del("revision")
		return showAgain(form.Errors{"": i18n.M("customer.conflict")})
	}
	if errs, ok := errors.AsType[form.Errors](err); ok {
		return showAgain(errs)
	}
	if err != nil {
		return err
	}
	return r.Redirect(target)
}

// editForm prepares a form for display. If the user has just posted this form, the view includes the user's input.
func editForm(r *ui.Request, action string, spec form.Spec, errs form.Errors) form.View {
	view := form.View{Spec: spec, Action: action}
	if errs != nil && r.URL.EscapedPath() == action {
		view.Values, view.Errors = r.PostForm, errs
	}
	return view
}

func (p customerPages) list(r *ui.Request) error { return p.renderList(r, nil) }

func (p customerPages) renderList(r *ui.Request, errs form.Errors) (err error) {
	query := strings.TrimSpace(r.FormValue("q"))
	table := ui.NewTable(ui.Pager{}, i18n.M("column.customer"), i18n.M("customer.phone"), i18n.M("customer.email"))
	var found store.Page[customers.Customer]
	if query == "" {
		r.MakeSortable(&table.Columns[0], "after", "customer")
		found, err = p.Customers.Sorted(r.Context(), r.Principal, r.Sort("after"), r.FormValue("after"))
	} else {
		found, err = p.Customers.Search(r.Context(), r.Principal, query, r.FormValue("after"))
	}
	if err != nil {
		return err
	}
	table.Pager = r.Pager("after", found.Next)
	for _, c := range found.Items {
		table.Rows = append(table.Rows,
			[]ui.Cell{{Text: i18n.Raw(c.Name), URL: customerPath(c.ID)}, ui.TextCell(c.Phone), ui.TextCell(c.Email)})
	}
	filter := form.Field{Name: "q", Kind: form.Search, Label: i18n.M("customer.filter"), Value: query}
	view := struct {
		Customers ui.Table
		Filters   form.View
		Forms     []form.View
	}{Customers: table, Filters: form.View{Spec: form.Spec{Name: "filter", Fields: []form.Field{filter}}}}
	if r.Principal.Can(authz.EditCustomers) {
		add := editForm(r, "/customers", contactSpec(i18n.M("customer.add"), customers.Customer{}), errs)
		add.ID = p.Customers.NewFormID()
		view.Forms = []form.View{add}
	}
	page := ui.Page{Template: "customers", Title: i18n.M("menu.customers"), Section: "customers", URL: "/customers"}
	return r.Render(ui.FormStatus(errs), page, view)
}

func (p customerPages) add(r *ui.Request) error {
	id, err := p.Customers.Add(r.Context(), r.Principal, r.FormValue("id"), postedContact(r))
	return afterEdit(r, err, customerPath(id), func(errs form.Errors) error { return p.renderList(r, errs) })
}

// CustomerPanel is another area's card on a customer's page. It is hidden if its table has no rows.
type CustomerPanel struct {
	Title, Summary i18n.Message
	Table          ui.Table
	All            string // URL of the whole list; optional
}

// PanelRows is the number of rows in a CustomerPanel.
const PanelRows = 5

func (p customerPages) show(r *ui.Request) error { return p.renderCustomer(r, nil) }

func (p customerPages) renderCustomer(r *ui.Request, errs form.Errors) error {
	customer, err := p.Customers.Get(r.Context(), r.Principal, r.PathID("customer"))
	if err != nil {
		return err
	}
	owned, err := p.Vehicles.OfCustomer(r.Context(), r.Principal, customer.ID, r.FormValue("after"))
	if err != nil {
		return err
	}
	for i := range owned.Items {
		owned.Items[i].Customer = "" // the heading names the customer
	}
	view := struct {
		customers.Customer
		Panels              []CustomerPanel
		Vehicles            ui.List[vehicles.Summary]
		Forms               []form.View
		HasPortal, Invoices bool
	}{Customer: customer, HasPortal: p.PortalURL != nil, Invoices: r.HostIs("DLR", "MFR"), Vehicles: ui.NewList(r, "after", owned)}
	for _, source := range p.CustomerPanels {
		panel, err := source(r, customer.ID)
		if err != nil {
			return err
		}
		if len(panel.Table.Rows) > 0 {
			view.Panels = append(view.Panels, panel)
		}
	}
	path := customerPath(customer.ID)
	if r.Principal.Can(authz.EditCustomers) {
		view.Forms = append(view.Forms,
			editForm(r, path, contactSpec(i18n.M("customer.edit"), customer), errs),
			editForm(r, path+"/vehicles", assignSpec, errs))
	}
	if r.Principal.Can(customers.EraseCustomers) {
		view.Forms = append(view.Forms, editForm(r, path+"/erase", eraseSpec, errs))
	}
	// Omit the customer's name from the title, because the browser's history would retain it after an erasure.
	page := ui.Page{Template: "customer", Title: i18n.M("customer.title"), Section: "customers", URL: path}
	return r.Render(ui.FormStatus(errs), page, view)
}

func (p customerPages) afterChange(r *ui.Request, err error, target string) error {
	return afterEdit(r, err, target, func(errs form.Errors) error { return p.renderCustomer(r, errs) })
}

func (p customerPages) update(r *ui.Request) error {
	edited := customers.Customer{ID: r.PathID("customer"), Revision: r.Revision(), Contact: postedContact(r)}
	return p.afterChange(r, p.Customers.Update(r.Context(), r.Principal, edited), customerPath(edited.ID))
}

func (p customerPages) assign(r *ui.Request) error {
	err := p.Customers.Assign(r.Context(), r.Principal, r.PathID("customer"), r.FormValue("vin"), r.FormValue("plate"))
	return p.afterChange(r, err, customerPath(r.PathID("customer")))
}

func (p customerPages) erase(r *ui.Request) error {
	err := eraseSpec.Validate(r.PostForm, nil).Err()
	if err == nil {
		err = p.Customers.Erase(r.Context(), r.Principal, r.PathID("customer"))
	}
	var notices []privacy.Notice
	if err == nil {
		notices, err = p.Customers.Notices(r.Context(), r.Principal, r.PathID("customer"))
	}
	if len(notices) > 0 {
		return r.Redirect(notices[0].URL)
	}
	return p.afterChange(r, err, "/customers")
}

func (p customerPages) showRegistration(r *ui.Request, vin string) error {
	return p.renderRegistration(r, vin, nil)
}

func (p customerPages) renderRegistration(r *ui.Request, vin string, errs form.Errors) error {
	registration, err := p.Customers.OfVehicle(r.Context(), r.Principal, vin)
	if err != nil {
		return err
	}
	path := r.URL.EscapedPath()
	view := struct {
		VIN          string
		Registration customers.Registration
		Form         form.View
	}{vin, registration, editForm(r, path, registrationSpec(registration), errs)}
	page := ui.Page{Template: "registration", Title: view.Form.Title, Section: "cars", URL: path}
	return r.Render(ui.FormStatus(errs), page, view)
}

func (p customerPages) register(r *ui.Request, vin string) error {
	in := customers.CheckIn{
		VIN: vin, Plate: r.FormValue("plate"), Name: r.FormValue("customer"), Phone: r.FormValue("phone"),
	}
	err := p.Customers.Register(r.Context(), r.Principal, in, r.Revision())
	return afterEdit(r, err, vehicles.Path(vin), func(errs form.Errors) error {
		return p.renderRegistration(r, vin, errs)
	})
}
