package trade

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/internal/scalar"
)

// label returns a message from parts.toml that has no arguments.
func label(name string) i18n.Message { return i18n.M("parts." + name) }

func link(text i18n.Message, target string) ui.Cell { return ui.Cell{Text: text, URL: target} }

func partCell(number, name string) ui.Cell {
	return ui.Cell{Text: i18n.Raw(number), Detail: i18n.Raw(name), URL: "/parts/items/" + url.PathEscape(parts.Key(number))}
}

func workingDays(days int64) i18n.Message { return i18n.M("parts.working_days", "count", days) }

func percent(hundredths int64) i18n.Message {
	return i18n.M("parts.percent", "rate", i18n.Hundredths(hundredths))
}

// buyerName returns the buyer's name for display to staff. Clients do not need it, because they see only their own
// orders.
func buyerName(r *ui.Request, client int64, name string) i18n.Message {
	switch {
	case r.Principal.Client != 0:
		return i18n.Message{}
	case client == 0:
		return label("own_workshop")
	}
	return i18n.Raw(name)
}

func newTable(columns ...string) (t ui.Table) {
	for _, name := range columns {
		t.Columns = append(t.Columns, ui.Column{Label: label(name)})
	}
	return t
}

func addRow(t *ui.Table, cells ...ui.Cell) { t.Rows = append(t.Rows, cells) }

func openForm(name string, fields ...form.Field) *form.View {
	return &form.View{ID: rand.Text(), Spec: form.Spec{Name: name, Submit: label("do." + name), Fields: fields}}
}

func foldedForm(name string, fields ...form.Field) *form.View {
	f := openForm(name, fields...)
	f.Title = f.Submit
	return f
}

func filter(r *ui.Request, fields ...form.Field) *form.View {
	return &form.View{Spec: form.Spec{Name: "filter", Fields: fields}, Values: r.URL.Query()}
}

func optional(name string, kind form.Kind) form.Field {
	return form.Field{Name: name, Kind: kind, Label: label(name)}
}

func required(name string, kind form.Kind) form.Field {
	return form.Field{Name: name, Kind: kind, Label: label(name), Required: true}
}

func withHelp(f form.Field) form.Field {
	f.Help = label(f.Name + ".help")
	return f
}

func withValue(f form.Field, value string) form.Field {
	f.Value = value
	return f
}

func hidden[T string | int64](name string, value T) form.Field {
	return form.Field{Name: name, Kind: form.Hidden, Value: fmt.Sprint(value)}
}

func choice(name string, options []form.Option) form.Field {
	return form.Field{Name: name, Kind: form.Select, Label: label(name), Options: options}
}

// choiceOrAny returns a drop-down list whose first option is empty and means "any".
func choiceOrAny(name string, options []form.Option) form.Field {
	return choice(name, slices.Concat([]form.Option{{Label: label("any")}}, options))
}

// options labels each value with the message "parts." + prefix + value.
func options[T ~string](prefix string, values ...T) (all []form.Option) {
	for _, value := range values {
		all = append(all, form.Option{Value: string(value), Label: label(prefix + string(value))})
	}
	return all
}

func warehouseOptions(settings orders.Settings) (all []form.Option) {
	for _, w := range settings.Warehouses {
		all = append(all, form.Option{Value: w.Name, Label: i18n.Raw(w.Name)})
	}
	return all
}

func quantityField() form.Field { return withValue(required("quantity", form.Text), "1") }

func lineQuantityField(index int, part, vin string, quantity int64) form.Field {
	return form.Field{
		Name: orders.QuantityField(index), Kind: form.Text, Label: i18n.Raw(part), Help: i18n.Raw(vin),
		Value: fmt.Sprint(quantity), Inline: true,
	}
}

// input is a posted form. A malformed number is read as -1, so the service rejects it and states the permitted
// range.
type input struct{ form.Submission }

func (in input) text(name string) string  { return strings.TrimSpace(in.Values.Get(name)) }
func (in input) number(name string) int64 { return ui.WholeNumber(in.text(name)) }
func (in input) key() string              { return in.text("id") }

// numbers reads the fields name[0], name[1] and so on. An empty field is 0.
func (in input) numbers(name string) (all []int64) {
	for {
		field := fmt.Sprintf("%s[%d]", name, len(all))
		if !in.Values.Has(field) {
			return all
		}
		all = append(all, ui.WholeNumber(cmp.Or(in.text(field), "0")))
	}
}

func (in input) hundredths(name, currency string) int64 {
	currency = cmp.Or(currency, "EUR") // the parser needs a currency, but it does not affect the number
	amount, ok := scalar.ParseAmount(strings.TrimSuffix(in.text(name), "%"), currency)
	if !ok || amount.Currency != currency {
		return -1
	}
	return amount.Hundredths
}

func (in input) file() []byte {
	if len(in.Files) == 0 {
		return nil
	}
	return in.Files[0].Data
}
