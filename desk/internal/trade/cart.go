package trade

import (
	"fmt"
	"net/http"
	"strings"
	"unicode"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/internal/scalar"
)

const cartPath = "/parts/cart"

func vehiclesField() form.Field {
	return form.Field{Name: "vin", Kind: form.TextArea, Label: label("vehicles"), Help: label("vehicles.help")}
}

func (p shopPages) addToCart(r *ui.Request, in input, a orders.Addition) error {
	a.VINs = strings.FieldsFunc(in.text("vin"), func(r rune) bool { return unicode.IsSpace(r) || r == ',' || r == ';' })
	return proceed(r, cartPath, p.Orders.Carts().Add(r.Context(), r.Principal, in.key(), a))
}

func (p shopPages) cart(r *ui.Request, v *view) error {
	cart, err := p.Orders.Carts().Get(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	settings, err := p.Orders.Settings(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	templates, err := p.Orders.Carts().Templates(r.Context(), r.Principal)
	if err != nil {
		return err
	}
	v.Title = label("cart")
	contents := cartContents(cart)
	contents.Table.Empty = r.Printer.Text(label("cart.none"))
	contents.Forms = append(contents.Forms,
		foldedForm("add", required("number", form.Text), quantityField(), vehiclesField()))
	var saved []form.Option
	for _, t := range templates {
		saved = append(saved, form.Option{Value: fmt.Sprint(t.ID), Label: i18n.Raw(t.Name)})
	}
	if saved != nil {
		contents.Forms = append(contents.Forms,
			foldedForm("use_template", choice("template", saved), vehiclesField()),
			foldedForm("delete_template", choice("template", saved)))
	}
	v.add(contents)
	if len(cart.Items) > 0 {
		v.add(section{Title: label("order"), Forms: []*form.View{checkoutForm(cart, settings)}})
	}
	return nil
}

func cartContents(cart orders.Cart) section {
	contents := section{Table: newTable("part", "vehicle", "quantity", "price", "available")}
	revision := hidden("revision", cart.Revision)
	update, accept := foldedForm("quantities", revision), openForm("accept", revision)
	update.Footnote = label("quantities.help")
	for i, item := range cart.Items {
		offer := cart.Offers[i]
		price, supply := ui.MoneyCell(offer.Net), availability(offer)
		switch {
		case offer.ID == 0:
			supply = ui.Cell{Tone: "bad", Text: i18n.M("parts.error.unknown", "number", item.Number)}
		case *item.Price != offer.Net.Hundredths:
			before := scalar.Amount{Hundredths: *item.Price, Currency: offer.Net.Currency}
			price.Tone, price.Detail = "warn", i18n.M("parts.previously", "price", before)
			contents.Forms = []*form.View{accept}
		}
		addRow(&contents.Table,
			partCell(item.Number, offer.Name), ui.TextCell(item.VIN), ui.NumberCell(item.Quantity), price, supply)
		update.Fields = append(update.Fields, lineQuantityField(i, item.Number, item.VIN, item.Quantity))
		accept.Fields = append(accept.Fields, hidden(fmt.Sprintf("prices[%d]", i), offer.Net.Hundredths))
	}
	if len(cart.Items) > 0 {
		contents.Forms = append(contents.Forms, update, foldedForm("save_template", required("name", form.Text)))
	}
	return contents
}

func checkoutForm(cart orders.Cart, settings orders.Settings) *form.View {
	warranty := withHelp(optional("warranty", form.Checkboxes))
	warranty.Options = []form.Option{{Value: "yes", Label: label("under_warranty")}}
	checkout := openForm("checkout",
		hidden("revision", cart.Revision),
		withValue(choice("method", options("method.", orders.Methods...)), string(cart.Terms.Method)),
		withValue(optional("address", form.TextArea), cart.Terms.Address),
		choiceOrAny("warehouse", warehouseOptions(settings)),
		optional("reference", form.Text),
		warranty)
	checkout.Footnote = label("checkout.help")
	return checkout
}

func (p shopPages) postCart(r *ui.Request, in input) error {
	carts, ctx, by := p.Orders.Carts(), r.Context(), r.Principal
	switch in.text("do") {
	case "add":
		item := orders.Item{Number: in.text("number"), Quantity: in.number("quantity")}
		return p.addToCart(r, in, orders.Addition{Item: item})
	case "use_template":
		return p.addToCart(r, in, orders.Addition{Template: in.number("template")})
	case "quantities":
		return proceed(r, cartPath, carts.SetQuantities(ctx, by, in.number("revision"), in.numbers("quantities")))
	case "accept":
		return proceed(r, cartPath, carts.AcceptPrices(ctx, by, in.number("revision"), in.numbers("prices")))
	case "save_template":
		return proceed(r, cartPath, carts.SaveTemplate(ctx, by, in.text("name")))
	case "delete_template":
		return proceed(r, cartPath, carts.DeleteTemplate(ctx, by, in.number("template")))
	case "checkout":
		return p.checkout(r, in)
	}
	return errUnknownForm
}

// checkout places an order in two steps. The first request runs a test order and shows it as a preview. The
// preview's form then posts the same fields again, together with the total that the user saw.
func (p shopPages) checkout(r *ui.Request, in input) error {
	draft := orders.Draft{Test: !in.Values.Has("total"), Terms: orders.Terms{
		Method: orders.Method(in.text("method")), Address: in.text("address"), Warehouse: in.text("warehouse"),
		Reference: in.text("reference"), Warranty: in.text("warranty") != "",
	}}
	if !draft.Test {
		draft.Total = new(in.number("total"))
	}
	o, err := p.Orders.Carts().Checkout(r.Context(), r.Principal, in.number("revision"), draft)
	if err != nil {
		return err
	}
	if !draft.Test {
		return r.Redirect(orders.Path(o.ID))
	}
	v := &view{Title: label("test_order")}
	v.notice("good", label("test_order.passed"))
	if o.State.Undecided() {
		v.notice("warn", label("test_order.approval"))
	}
	summarise(v, o)
	confirm := openForm("checkout", hidden("total", o.Total().Hundredths))
	confirm.Submit = label("do.place")
	for _, name := range []string{"revision", "method", "address", "warehouse", "reference", "warranty"} {
		confirm.Fields = append(confirm.Fields, hidden(name, in.text(name)))
	}
	v.add(section{Forms: []*form.View{confirm}})
	return v.render(r, http.StatusOK)
}
