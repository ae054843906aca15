package trade

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/internal/scalar"
)

func (p shopPages) search(r *ui.Request, v *view) error {
	v.Title = label("catalogue")
	v.Filter = filter(r,
		optional("q", form.Text), optional("vin", form.Text), optional("model", form.Text), optional("year", form.Text),
		choiceOrAny("available", []form.Option{{Value: "1", Label: label("in_stock")}}))
	in := input{form.Submission{Values: r.URL.Query()}}
	model, err := p.Orders.ModelOf(r.Context(), r.Principal, in.text("vin"), in.text("model"), in.text("year"))
	if errors.As(err, &v.Filter.Errors) {
		return nil
	}
	if err != nil {
		return err
	}
	found, err := p.Parts.Search(r.Context(), r.Principal, parts.Query{
		Text: in.text("q"), Model: model, Wear: parts.Wear(in.text("wear")), Available: in.text("available") != "",
		Sort: r.Sort("after"), After: in.text("after"),
	})
	if err != nil {
		return err
	}
	results := section{Table: newTable("part", "models", "available", "price")}
	if found.Sortable {
		for i, name := range map[int]string{0: "part", 2: "available", 3: "price"} {
			r.MakeSortable(&results.Table.Columns[i], "after", name)
		}
	} else {
		results.Text = i18n.M("parts.catalogue.unsorted", "limit", parts.MaxSorted)
	}
	if model.Name != "" {
		vehicle := parts.Fitment{Model: strings.TrimSpace(model.Make + " " + model.Name), From: model.Year, To: model.Year}
		results.Title = i18n.M("parts.for_model", "model", describeFitment(vehicle))
	}
	for _, offer := range found.Items {
		addRow(&results.Table, offerCell(offer, in.text("vin")), fitsCell(offer.Part), availability(offer),
			ui.MoneyCell(offer.Net))
	}
	results.Table.Pager = r.Pager("after", found.Next)
	results.Table.Empty = r.Printer.Text(label("catalogue.none"))
	v.add(results)
	return nil
}

// offerCell returns a cell that links to a part's page. The link prefills that page's "add to cart" form with the
// VIN.
func offerCell(offer parts.Offer, typedVIN string) ui.Cell {
	cell := partCell(offer.Number, offer.Name)
	if vin, err := authz.VehicleID(typedVIN); err == nil {
		cell.URL += "?vin=" + url.QueryEscape(vin)
	}
	return cell
}

func availability(offer parts.Offer) ui.Cell {
	for _, level := range offer.Stock {
		if level.Available() > 0 {
			text := i18n.M("parts.quantity_in_stock", "quantity", offer.Available())
			return ui.Cell{Tone: "good", Text: text, Detail: workingDays(level.Days)}
		}
	}
	if offer.Successor != "" {
		return successorLink(offer.Successor)
	}
	return ui.Cell{Tone: "warn", Text: label("back_order"), Detail: workingDays(offer.LeadDays)}
}

func successorLink(number string) ui.Cell {
	return link(i18n.M("parts.superseded", "number", number), partCell(number, "").URL)
}

// fitsCell names the first models that a part fits.
func fitsCell(part parts.Part) ui.Cell {
	const shown = 3
	if len(part.Fits) == 0 {
		return ui.Cell{Text: label("universal")}
	}
	var models []string
	for _, f := range part.Fits[:min(len(part.Fits), shown)] {
		models = append(models, describeFitment(f))
	}
	if len(part.Fits) > shown {
		models = append(models, "…")
	}
	return ui.Cell{Text: i18n.Value(models)}
}

func describeFitment(f parts.Fitment) string {
	years := []string{"", ""}
	for i, year := range []int64{f.From, f.To} {
		if year != 0 {
			years[i] = fmt.Sprint(year)
		}
	}
	return strings.TrimSuffix(fmt.Sprintf("%s (%s)", f.Model, strings.Join(slices.Compact(years), "–")), " ()")
}

func (p shopPages) part(r *ui.Request, v *view) error {
	part, err := p.Parts.Get(r.Context(), r.Principal, r.PathValue("part"))
	if err != nil {
		return err
	}
	v.Title = i18n.Raw(part.Name)
	v.tile("number", i18n.Raw(part.Number))
	v.tile("price", i18n.Value(part.Net))
	if part.Unit != parts.Piece {
		v.tile("unit", i18n.Raw(part.Unit))
	}
	if part.Discount > 0 {
		v.tile("discount", percent(part.Discount))
	}
	v.tile("available", availability(part.Offer).Text)
	if part.Oversized {
		v.notice("warn", i18n.M("parts.error.oversized", "number", part.Number))
	}

	var buying section
	var models []string
	for _, f := range part.Fits {
		models = append(models, describeFitment(f))
	}
	if models != nil {
		buying.Text = i18n.M("parts.fits", "models", models)
	}
	if part.Replacement != "" {
		buying.Links = []ui.Cell{successorLink(part.Replacement)}
	}
	if r.Principal.Can(parts.OrderParts) {
		buying.Forms = []*form.View{openForm("add", quantityField(), withValue(vehiclesField(), r.FormValue("vin")))}
	}
	v.add(buying)

	levels := newTable("warehouse", "available", "ready")
	for _, level := range part.Stock {
		addRow(&levels, ui.TextCell(level.Name), ui.NumberCell(level.Available()), ui.Cell{Text: workingDays(level.Days)})
	}
	if len(levels.Rows) > 0 {
		v.add(section{Title: label("stock"), Table: levels})
	}

	prices := newTable("date", "list_price", "version")
	for _, price := range part.Prices {
		amount := scalar.Amount{Hundredths: price.Hundredths, Currency: part.Net.Currency}
		addRow(&prices, ui.DateCell(price.Since), ui.MoneyCell(amount), ui.NumberCell(price.Version))
	}
	v.add(section{Title: label("price_history"), Table: prices})
	if r.Principal.Can(parts.SupplyParts) {
		return p.addMovements(r, v, part.ID)
	}
	return nil
}

func (p shopPages) postPart(r *ui.Request, in input) error {
	number, quantity := r.PathValue("part"), in.number("quantity")
	if in.text("do") == "reorder" {
		in.Values.Set("kind", string(parts.Received)) // a delivery of nothing changes only the level
		return p.book(r, in, orders.BookedItem{Warehouse: in.text("warehouse"), Number: number, Reorder: new(in.number("reorder_level"))})
	}
	if in.text("do") == "book" {
		return p.book(r, in, orders.BookedItem{Warehouse: in.text("warehouse"), Number: number, Quantity: quantity})
	}
	return p.addToCart(r, in, orders.Addition{Item: orders.Item{Number: number, Quantity: quantity}})
}

func (p shopPages) proposals(r *ui.Request, v *view) error {
	found, err := p.Orders.Proposals(r.Context(), r.Principal, r.FormValue("after"))
	if err != nil {
		return err
	}
	list := newTable("vehicle", "part", "order")
	for _, proposal := range found.Items {
		query := url.Values{"vin": {proposal.VIN}, "wear": {string(proposal.Wear)}}
		vehicle, err := p.Vehicles.Identify(r.Context(), r.Principal, proposal.VIN)
		if err != nil {
			return err
		}
		vehicle.Name = cmp.Or(vehicle.Name, proposal.Vehicle)
		addRow(&list, register.VehicleCell(vehicle),
			ui.Cell{Tone: "warn", Text: label("wear." + string(proposal.Wear))},
			link(label("replace"), "/parts?"+query.Encode()))
	}
	list.Pager = r.Pager("after", found.Next)
	v.Title = label("proposals")
	v.add(section{Text: label("proposals.help"), Table: list.Or(r.Printer.Text(label("proposals.none")))})
	return nil
}
