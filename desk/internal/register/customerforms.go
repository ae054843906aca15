package register

import (
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

func contactSpec(title i18n.Message, c customers.Customer) form.Spec {
	return form.Spec{
		Name: "contact", Title: title, Submit: i18n.M("customer.save"), Footnote: i18n.M("customer.off_log"),
		Fields: []form.Field{
			form.Revision(c.Revision),
			{Name: "customer", Kind: form.Text, Label: i18n.M("customer.name"), Value: c.Name, Required: true},
			{Name: "phone", Kind: form.Phone, Label: i18n.M("customer.phone"), Value: c.Phone},
			{Name: "email", Kind: form.Email, Label: i18n.M("customer.email"), Value: c.Email},
		},
	}
}

func registrationSpec(r customers.Registration) form.Spec {
	return form.Spec{
		Name: "register", Title: i18n.M("customer.register"),
		Submit: i18n.M("customer.save"), Footnote: i18n.M("customer.off_log"),
		Fields: []form.Field{
			form.Revision(r.Revision),
			{Name: "plate", Kind: form.Text, Label: i18n.M("customer.plate"), Value: r.Plate},
			{Name: "customer", Kind: form.Text, Label: i18n.M("customer.title"), Value: r.Customer.Name,
				Help: i18n.M("customer.register.help")},
			{Name: "phone", Kind: form.Phone, Label: i18n.M("customer.phone"), Value: r.Customer.Phone},
		},
	}
}

var assignSpec = form.Spec{
	Name: "assign", Title: i18n.M("customer.assign"),
	Submit: i18n.M("customer.save"), Footnote: i18n.M("customer.assign.help"),
	Fields: []form.Field{
		{Name: "vin", Kind: form.Text, Label: i18n.M("vehicle.vin.label"), Required: true},
		{Name: "plate", Kind: form.Text, Label: i18n.M("customer.plate")},
	},
}

var eraseSpec = form.Spec{
	Name: "erase", Title: i18n.M("customer.erase"),
	Submit: i18n.M("customer.erase"), Footnote: i18n.M("customer.erase.limits"),
	Fields: []form.Field{{
		Name: "confirm", Kind: form.Checkboxes, Label: i18n.M("customer.erase.effect"), Required: true,
		Options: []form.Option{{Value: "yes", Label: i18n.M("customer.erase.confirm")}},
	}},
}
