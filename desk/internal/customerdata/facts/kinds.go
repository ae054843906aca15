package facts

import (
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// Type is the type of a field's values.
type Type int

// The types.
const (
	Text   Type = iota
	Number      // a whole number that is not negative
	Day         // YYYY-MM-DD
	Amount      // such as "312.40 EUR"
	VIN
)

// FieldTypes gives the type of each field that is not Text. A name has the same type in every kind.
var FieldTypes = map[string]Type{
	"date": Day, "due": Day, "ends": Day, "score": Number, "points": Number, "mileage": Number, "amount": Amount,
	"vin": VIN,
}

// FieldLabel returns a field's name for display.
func FieldLabel(name string) i18n.Message { return i18n.M("fact.field." + name) }

// Kind describes one kind of fact.
type Kind struct {
	Owner    authz.Function
	Fields   []string
	Document bool // facts of this kind are not tied to a customer
}

// Kinds holds every kind by its stored name.
var Kinds = map[string]Kind{
	"survey":       {Owner: authz.Intelligence, Fields: []string{"date", "vin", "topic", "score", "comment"}},
	"campaign":     {Owner: authz.Marketing, Fields: []string{"date", "campaign", "segment", "response"}},
	"loyalty":      {Owner: authz.Loyalty, Fields: []string{"date", "tier", "points", "offer"}},
	"service":      {Owner: authz.AfterSales, Fields: []string{"date", "vin", "work", "mileage", "due", "amount"}},
	"online_order": {Owner: authz.Commerce, Fields: []string{"date", "product", "status", "amount"}},
	"insurance":    {Owner: authz.Insurance, Fields: []string{"date", "vin", "product", "status", "ends", "amount"}},
	"subscription": {Owner: authz.Connected, Fields: []string{"date", "vin", "product", "ends", "mileage", "fault"}},
	"finance":      {Owner: authz.Finance, Fields: []string{"date", "vin", "product", "status", "ends", "amount"}},
	"sale":         {Owner: authz.Sales, Fields: []string{"date", "vin", "model", "dealer", "amount"}},
	"incentive":    {Owner: authz.Sales, Fields: []string{"date", "title", "dealer", "ends", "amount"}, Document: true},
	"study":        {Owner: authz.Research, Fields: []string{"date", "title", "topic", "summary"}, Document: true},
}

// KindLabel returns a kind's name for display.
func KindLabel(name string) i18n.Message { return i18n.M("fact.kind." + name) }
