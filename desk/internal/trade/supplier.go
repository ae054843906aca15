package trade

import (
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/internal/table"
	"github.com/milepost-log/milepost/node/client"
)

func tableField(layout table.Layout) form.Field {
	f := required("file", form.File)
	f.Accept = ".csv,.tsv,.txt,.xlsx,.gz"
	f.Help = i18n.M("parts.file.help", "columns", layout.Required)
	return f
}

func bookingKind() form.Field {
	return choice("kind", options("movement.", parts.Received, parts.Counted))
}

func (p shopPages) book(r *ui.Request, in input, items ...orders.BookedItem) error {
	booking := orders.Booking{Kind: parts.MovementKind(in.text("kind")), Items: items}
	return proceed(r, r.URL.EscapedPath()+"?booked", p.Orders.Book(r.Context(), r.Principal, in.key(), booking))
}

func confirmBooking(r *ui.Request, v *view) {
	if r.Method == http.MethodGet && r.URL.Query().Has("booked") {
		v.notice("good", i18n.M("audit.parts.booked"))
	}
}

func (p shopPages) addMovements(r *ui.Request, v *view, part int64) error {
	settings, err := p.Orders.Settings(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	found, err := p.Orders.Movements(r.Context(), r.Principal, part, r.FormValue("after"))
	if err != nil {
		return err
	}
	list := newTable("date", "warehouse", "kind", "stock", "movement.reserved")
	for _, m := range found.Items {
		kind := ui.Cell{Text: label("movement." + string(m.Kind))}
		if m.Order != 0 {
			kind.URL = orders.Path(m.Order)
		}
		addRow(&list, ui.Cell{Text: i18n.Value(m.At)}, ui.TextCell(m.Warehouse.Name), kind, ui.NumberCell(m.OnHand), ui.NumberCell(m.Reserved))
	}
	list.Pager = r.Pager("after", found.Next)
	confirmBooking(r, v)
	v.add(section{Title: label("movements"), Table: list, Forms: []*form.View{
		foldedForm("book", bookingKind(), choice("warehouse", warehouseOptions(settings)), quantityField()),
		foldedForm("reorder", choice("warehouse", warehouseOptions(settings)), withHelp(required("reorder_level", form.Text))),
	}})
	return nil
}

func (p shopPages) warehouses(r *ui.Request, v *view) error {
	settings, err := p.Orders.Settings(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	list := newTable("warehouse", "ready")
	for _, w := range settings.Warehouses {
		addRow(&list, ui.TextCell(w.Name), ui.Cell{Text: workingDays(w.Days)})
	}
	v.Title = label("stock")
	confirmBooking(r, v)
	v.add(section{Text: label("stock.help"), Table: list, Forms: []*form.View{
		foldedForm("warehouse", required("name", form.Text), required("days", form.Text)),
		withPreview(foldedForm("book", bookingKind(), tableField(orders.StockLayout))),
	}})
	return p.addStock(r, v)
}

// addStock lists the stock of each part in each warehouse.
func (p shopPages) addStock(r *ui.Request, v *view) error {
	onlyLow := r.FormValue("show") == "low"
	found, err := p.Parts.Stock(r.Context(), r.Principal, onlyLow, r.FormValue("after"))
	list := newTable("part", "warehouse", "stock", "movement.reserved", "reorder_level", "shortfall")
	for _, item := range found.Items {
		level, shortfall := ui.Cell{}, ui.Cell{}
		if item.Reorder > 0 {
			level = ui.NumberCell(item.Reorder)
		}
		if item.Shortfall() > 0 {
			shortfall = ui.Cell{Tone: "warn", Text: i18n.Value(item.Shortfall()), Numeric: true}
		}
		addRow(&list, partCell(item.Number, item.Name), ui.TextCell(item.Warehouse), ui.NumberCell(item.OnHand),
			ui.NumberCell(item.Reserved), level, shortfall)
	}
	list.Pager = r.Pager("after", found.Next)
	title, empty, other := label("stock.all"), label("stock.none"), link(label("stock.low"), lowStockPath)
	if onlyLow {
		title, empty, other = label("stock.low"), label("stock.low.none"), link(label("stock.all"), r.URL.Path)
	}
	v.add(section{Title: title, Table: list.Or(r.Printer.Text(empty)), Links: []ui.Cell{other}})
	return err
}

const lowStockPath = "/parts/stock?show=low"

// stockTodos has one item for all parts that are below their reorder levels, because they are ordered together.
func (p shopPages) stockTodos(r *ui.Request) (ui.Todos, error) {
	if !r.Principal.Can(parts.SupplyParts) {
		return ui.Todos{}, nil
	}
	low, err := p.Parts.Stock(r.Context(), r.Principal, true, "")
	if len(low.Items) == 0 {
		return ui.Todos{}, err
	}
	return ui.Todos{Items: []ui.Todo{{Text: label("stock.low"), URL: lowStockPath, Action: i18n.M("todo.review")}}}, err
}

func (p shopPages) postWarehouses(r *ui.Request, in input) error {
	if in.text("do") == "warehouse" {
		w := parts.Warehouse{Name: in.text("name"), Days: in.number("days")}
		return proceed(r, r.URL.Path, p.Orders.SaveWarehouse(r.Context(), r.Principal, w))
	}
	file, err := p.previews.receive(r, in.Files)
	if err != nil {
		return err
	}
	items, err := orders.ParseStock(file.data)
	if err != nil {
		return err
	}
	if in.Values.Set("id", file.key); !file.preview {
		return p.book(r, in, items...)
	}
	booking := orders.Booking{Kind: parts.MovementKind(in.text("kind")), Items: items}
	changes, err := p.Orders.TestBooking(r.Context(), r.Principal, booking)
	if err != nil {
		return err
	}
	list := section{Title: label("movement." + in.text("kind")), Table: newTable("part", "warehouse", "before", "after")}
	for _, c := range changes {
		after := ui.NumberCell(c.After)
		if c.Reorder != nil {
			after.Detail = i18n.M("parts.share", "name", label("reorder_level"), "value", *c.Reorder)
		}
		addRow(&list.Table, ui.TextCell(c.Number), ui.TextCell(c.Warehouse), ui.NumberCell(c.Before), after)
	}
	return previewPage(r, p.previews.confirmation(r, file, label("do.book"), "kind"), list).render(r, http.StatusOK)
}

func (p shopPages) pricing(r *ui.Request, v *view) error {
	versions, err := p.Parts.Versions(r.Context(), r.Principal, r.FormValue("after"))
	if err != nil {
		return err
	}
	list := newTable("version", "date", "menu", "changed", "withdrawn")
	for _, version := range versions.Items {
		addRow(&list, ui.NumberCell(version.Number), ui.Cell{Text: i18n.Value(version.At)}, ui.NumberCell(version.Listed),
			ui.NumberCell(version.Changed), ui.NumberCell(version.Withdrawn))
	}
	list.Pager = r.Pager("after", versions.Next)
	upload := withPreview(foldedForm("import", tableField(parts.CatalogueLayout),
		choice("mode", options("mode.", parts.Update, parts.Replace)), choice("repeats", options("repeats.", "refuse", "merge"))))
	upload.Footnote = i18n.M("parts.import.help", "columns", parts.CatalogueLayout.Optional)
	v.Title = label("pricing")
	v.add(section{Title: label("catalogue"), Forms: []*form.View{upload}})
	if len(list.Rows) > 0 {
		v.add(section{Table: list})
	}
	return p.addContracts(r, v)
}

func (p shopPages) addContracts(r *ui.Request, v *view) error {
	contracts, err := p.Parts.Contracts(r.Context(), r.Principal, r.FormValue("clients"))
	if err != nil {
		return err
	}
	s := section{Title: label("discounts"), Table: newTable("client", "discount", "member")}
	var companies []form.Option
	for _, c := range contracts.Items {
		var rates []i18n.Message
		for _, group := range slices.Sorted(maps.Keys(c.Rates)) {
			rate := percent(c.Rates[group])
			if group != "" {
				rate = i18n.M("parts.share", "name", group, "value", rate)
			}
			rates = append(rates, rate)
		}
		addRow(&s.Table, ui.TextCell(c.Name), ui.Cell{Text: i18n.Value(rates)}, ui.TextCell(c.Member))
		companies = append(companies, form.Option{Value: fmt.Sprint(c.Client), Label: i18n.Raw(c.Name)})
	}
	s.Table.Pager = r.Pager("clients", contracts.Next)
	if companies != nil {
		s.Forms = []*form.View{foldedForm("discount",
			choice("client", companies), withHelp(optional("group", form.Text)), withHelp(required("discount", form.Money)))}
		members := []form.Option{{Label: label("member.none")}}
		for _, member := range p.Log.Members(r.Context()) {
			if slices.Contains(member.Kinds, "DLR") {
				members = append(members, form.Option{Value: member.Name, Label: i18n.Raw(member.LegalName)})
			}
		}
		s.Forms = append(s.Forms, foldedForm("member", choice("client", companies), withHelp(choice("member", members))))
	}
	if companies != nil || s.Table.Pager.First != "" {
		v.add(s)
	}
	return nil
}

func (p shopPages) postPricing(r *ui.Request, in input) error {
	if in.text("do") == "discount" {
		return proceed(r, r.URL.RequestURI(), p.Parts.SetDiscount(r.Context(), r.Principal,
			in.number("client"), in.text("group"), in.hundredths("discount", "")))
	}
	if member := in.text("member"); in.text("do") == "member" {
		if member != "" && !slices.ContainsFunc(p.Log.Members(r.Context()), func(m *client.MemberAnswer) bool { return m.Name == member }) {
			return form.Errors{"member": i18n.M("form.required")}
		}
		return proceed(r, r.URL.RequestURI(), p.Orders.SetMember(r.Context(), r.Principal, in.number("client"), member))
	}
	file, err := p.previews.receive(r, in.Files)
	if err != nil {
		return err
	}
	chosen := parts.Options{Mode: parts.Mode(in.text("mode")), Merge: in.text("repeats") == "merge", Test: file.preview}
	version, err := p.Parts.Import(r.Context(), r.Principal, chosen, file.data)
	if err != nil || !file.preview {
		return proceed(r, r.URL.RequestURI(), err)
	}
	list := section{Table: newTable("part", "column", "before", "after").Or(r.Printer.Text(label("preview.unchanged")))}
	if version.Changed+version.Withdrawn > parts.MaxPreviewed {
		list.Text = i18n.M("parts.preview.first", "limit", parts.MaxPreviewed)
	}
	for _, c := range version.Changes {
		column, before, after := ui.TextCell(c.Column), ui.TextCell(c.Before), ui.TextCell(c.After)
		if c.Column == "number" && c.Before == "" {
			column, after = ui.Cell{}, ui.Cell{Tone: "good", Text: label("preview.added")}
		} else if c.Column == "number" && c.After == "" {
			column, before, after = ui.Cell{}, ui.Cell{}, ui.Cell{Tone: "warn", Text: label("withdrawn")}
		}
		addRow(&list.Table, ui.TextCell(c.Number), column, before, after)
	}
	v := previewPage(r, p.previews.confirmation(r, file, label("do.import"), "mode", "repeats"), list)
	v.tile("menu", i18n.Value(version.Listed))
	v.tile("changed", i18n.Value(version.Changed))
	v.tile("withdrawn", i18n.Value(version.Withdrawn))
	return v.render(r, http.StatusOK)
}
