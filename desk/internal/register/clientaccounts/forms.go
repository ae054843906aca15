package clientaccounts

import (
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

const (
	maxVehicles       = 10_000 // per form
	maxPersonName     = 60     // in characters; the same limit as for account names
	maxContractLength = 60     // characters
)

// documents lists the documents that staff must see before they admit each kind of client.
var documents = map[Kind][]string{
	Owner:   {"registration", "identity"},
	Company: {"extract", "contract"},
}

// administratorFields are the prefixes of the fields for a company's first two administrators.
var administratorFields = []string{"first", "second"}

var taxIDPattern = regexp.MustCompile(`^[A-Z]{0,4}[0-9][0-9A-Z]{3,19}$`)

// Valid reports whether k is Owner or Company.
func (k Kind) Valid() bool { return documents[k] != nil }

// Label returns the kind's name for display.
func (k Kind) Label() i18n.Message { return i18n.M("client.kind." + string(k)) }

func documentLabel(code string) i18n.Message { return i18n.M("client.document." + code) }

var vehiclesField = form.Field{
	Name: "vins", Kind: form.TextArea, Label: i18n.M("client.vins"), Help: i18n.M("client.vins.help"),
}

func companyFields() []form.Field {
	fields := []form.Field{
		{Name: "tax_id", Kind: form.Text, Label: i18n.M("client.tax_id"), Help: i18n.M("client.tax_id.help"), Required: true},
		{Name: "contract", Kind: form.Text, Label: i18n.M("client.contract"), Required: true},
	}
	for i, prefix := range administratorFields {
		name, email := i18n.M("client.administrator", "number", i+1), i18n.M("client.administrator.email", "number", i+1)
		fields = append(fields,
			form.Field{Name: prefix + "_name", Kind: form.Text, Label: name, Required: true},
			form.Field{Name: prefix + "_email", Kind: form.Email, Label: email, Required: true})
	}
	return fields
}

// ApplicationForm describes the form with which a visitor applies for access to the portal.
func ApplicationForm(kind Kind) form.Spec {
	spec := form.Spec{
		Name: "apply", Title: i18n.M("apply.title." + string(kind)),
		Submit: i18n.M("apply.submit"), Footnote: i18n.M("apply.retention"),
		Fields: []form.Field{
			{Name: "customer", Kind: form.Text, Label: i18n.M("apply.name." + string(kind)), Required: true},
			{Name: "email", Kind: form.Email, Label: i18n.M("auth.email"), Required: true},
			{Name: "phone", Kind: form.Phone, Label: i18n.M("customer.phone")},
			vehiclesField,
		},
	}
	if kind == Company {
		spec.Fields = append(spec.Fields, companyFields()...)
	}
	for _, code := range documents[kind] {
		spec.Facts = append(spec.Facts, form.Fact{Tone: "none", Text: documentLabel(code)})
		spec.Fields = append(spec.Fields,
			form.Field{Name: intake.FilePrefix + code, Kind: form.File, Label: documentLabel(code), Required: true})
	}
	return spec
}

// AdmissionForm describes the form that staff use to admit a client, or to assign more vehicles to an existing
// client.
func AdmissionForm(kind Kind, admitted bool) form.Spec {
	spec := form.Spec{Name: string(kind), Title: i18n.M("client.admit." + string(kind)), Submit: i18n.M("client.admit")}
	switch {
	case admitted:
		spec.Title, spec.Submit = i18n.M("client.assign"), i18n.M("client.assign")
	case kind == Company:
		spec.Fields = companyFields()
	default:
		spec.Fields = []form.Field{{Name: "email", Kind: form.Email, Label: i18n.M("auth.email")}}
	}
	checklist := form.Field{Name: "seen", Kind: form.Checkboxes, Label: i18n.M("client.seen")}
	for _, code := range documents[kind] {
		checklist.Options = append(checklist.Options, form.Option{Value: code, Label: documentLabel(code)})
	}
	spec.Fields = append(spec.Fields,
		vehiclesField,
		form.Field{Name: "since", Kind: form.Date, Label: i18n.M("client.since"), Help: i18n.M("client.since.help")},
		checklist,
	)
	return spec
}

// readVehicles parses the "vins" field and adds any problem to errs.
func readVehicles(values url.Values, required bool, errs form.Errors) (vins []string) {
	isSeparator := func(r rune) bool { return strings.ContainsRune(",;\t\r\n", r) }
	for typed := range strings.FieldsFuncSeq(values.Get("vins"), isSeparator) {
		if typed = strings.TrimSpace(typed); typed == "" {
			continue
		}
		vin, err := authz.VehicleID(typed)
		if err != nil {
			errs["vins"] = i18n.M("auth.vehicles.invalid", "text", fmt.Sprintf("%.40s", typed))
			return nil
		}
		vins = append(vins, vin)
	}
	switch {
	case required && len(vins) == 0:
		errs["vins"] = i18n.M("form.required")
	case len(vins) > maxVehicles:
		errs["vins"] = i18n.M("client.vins.too_many", "limit", maxVehicles)
	}
	return vins
}

// companyDetails holds the content of companyFields.
type companyDetails struct {
	taxID, contract string
	administrators  []auth.Identity
}

// readCompany parses companyFields, and adds any problems to errs.
func readCompany(values url.Values, errs form.Errors) (c companyDetails) {
	c.taxID = strings.NewReplacer(" ", "", ".", "", "-", "", "/", "").Replace(strings.ToUpper(values.Get("tax_id")))
	if !taxIDPattern.MatchString(c.taxID) {
		errs["tax_id"] = i18n.M("client.tax_id.invalid")
	}
	if c.contract = strings.TrimSpace(intake.Printable(values.Get("contract"))); c.contract == "" {
		errs["contract"] = i18n.M("form.required")
	} else if utf8.RuneCountInString(c.contract) > maxContractLength {
		errs["contract"] = i18n.M("form.too_long", "limit", maxContractLength)
	}
	for _, prefix := range administratorFields {
		person, invalid := customers.Contact{Name: values.Get(prefix + "_name"), Email: values.Get(prefix + "_email")}.Clean()
		if !invalid["customer"].IsZero() || utf8.RuneCountInString(person.Name) > maxPersonName {
			errs[prefix+"_name"] = i18n.M("auth.name.invalid", "limit", maxPersonName)
		}
		if person.Email == "" || !invalid["email"].IsZero() {
			errs[prefix+"_email"] = i18n.M("auth.email.invalid")
		} else if len(c.administrators) > 0 && strings.EqualFold(c.administrators[0].Email, person.Email) {
			errs[prefix+"_email"] = i18n.M("client.administrator.same")
		}
		c.administrators = append(c.administrators, auth.Identity{Name: person.Name, Email: person.Email})
	}
	return c
}
