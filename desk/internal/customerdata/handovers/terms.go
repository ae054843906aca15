package handovers

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// Basis is the legal basis of a flow. Its values are stored.
type Basis string

// The legal bases.
const (
	Consent  Basis = "consent"  // covers customers with a current consent for the purpose
	Interest Basis = "interest" // legitimate interest: covers customers who have not objected to the purpose
	Contract Basis = "contract" // covers every customer
)

// Label returns the name of the basis for display.
func (b Basis) Label() i18n.Message { return i18n.M("flows.basis." + string(b)) }

// Method is the way in which a flow delivers. Its values are stored.
type Method string

// The methods. Every delivery also appears in the recipient's inbox.
const (
	Inbox    Method = "inbox"
	File     Method = "file"
	Webhook  Method = "webhook"
	Disabled Method = "disabled"
)

// Label returns the method's name for display.
func (m Method) Label() i18n.Message { return i18n.M("flows.method." + string(m)) }

var (
	// Bases lists every legal basis.
	Bases = []Basis{Consent, Interest, Contract}
	// Methods lists every method.
	Methods = []Method{Inbox, File, Webhook, Disabled}

	// contactFields come from the customer directory instead of the fact.
	contactFields = []string{"name", "email", "phone"}
)

const (
	maxDays = 3650

	// MinGroup is the smallest number of customers that a group of an aggregate may describe.
	MinGroup = 5
)

// Route is the fixed part of a flow.
type Route struct {
	From, To authz.Function
	Kind     string // the kind of fact that the flow carries
}

// FlowID identifies the flow in URLs and tables.
func (r Route) FlowID() string { return string(r.From + "-" + r.To) }

// Title names the flow for display.
func (r Route) Title() i18n.Message {
	return i18n.M("flows.route", "from", r.From.Label(), "to", r.To.Label())
}

// AvailableFields returns the fields that an administrator can permit.
func (r Route) AvailableFields() []string {
	if facts.Kinds[r.Kind].Document {
		return facts.Kinds[r.Kind].Fields
	}
	return slices.Concat(contactFields, facts.Kinds[r.Kind].Fields)
}

// Terms specify why and how a flow delivers.
type Terms struct {
	Purpose       consent.Purpose `json:"purpose"`
	Basis         Basis           `json:"basis"`
	Fields        []string        `json:"fields"`
	Aggregate     bool            `json:"aggregate"` // deliver the number of customers for each combination of values
	RetentionDays int64           `json:"retention_days"`
	Method        Method          `json:"method"`
	Destination   int64           `json:"destination"` // ID of the webhook destination; 0 for other methods
}

// Flow is one arrow between two business functions.
type Flow struct {
	Route
	Terms
	EveryDays int64 // interval between scheduled deliveries; 0 for none
	Revision  int64
	Last      Delivery // zero if the flow has never run
}

func (f Flow) validate() form.Errors {
	errs := form.Errors{}
	unavailable := func(field string) bool { return !slices.Contains(f.AvailableFields(), field) }
	distinct := len(slices.Compact(slices.Sorted(slices.Values(f.Fields))))
	for name, valid := range map[string]bool{
		"purpose": slices.Contains(consent.Purposes, f.Purpose),
		"basis":   slices.Contains(Bases, f.Basis),
		"method":  slices.Contains(Methods, f.Method),
		"field":   distinct > 0 && distinct == len(f.Fields) && !slices.ContainsFunc(f.Fields, unavailable),
	} {
		if !valid {
			errs[name] = i18n.M("flows.error.choice")
		}
	}
	identifying := func(field string) bool { return field == "vin" || slices.Contains(contactFields, field) }
	if f.Aggregate && (facts.Kinds[f.Kind].Document || slices.ContainsFunc(f.Fields, identifying)) {
		errs["aggregate"] = i18n.M("flows.error.aggregate")
	}
	if f.RetentionDays < 1 || f.RetentionDays > maxDays {
		errs["retention"] = i18n.M("flows.error.range", "limit", maxDays)
	}
	if f.EveryDays < 0 || f.EveryDays > maxDays {
		errs["every"] = i18n.M("flows.error.range", "limit", maxDays)
	}
	return errs
}
