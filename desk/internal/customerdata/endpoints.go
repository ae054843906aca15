package customerdata

import (
	"maps"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/customerdata/factimport"
	"github.com/milepost-log/milepost/desk/internal/platform/api"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

var (
	writeFacts    = api.Scope{Name: "facts:write", Permission: authz.UseFunction}
	writeConsents = api.Scope{Name: "consents:write", Permission: authz.UseFunction}
)

type factFile []byte

func (factFile) Format() (string, int64) { return "application/octet-stream", factimport.MaxFileBytes }

// factsAPI accepts the facts and consents of business functions.
type factsAPI struct{ *Area }

func (a factsAPI) endpoints() []api.Endpoint {
	return []api.Endpoint{
		{ID: "supplyFacts", Pattern: "POST /facts", Summary: "Add or replace facts of a business function",
			Scope: writeFacts, Keyed: true, Handler: api.Handle(a.supplyFacts)},
		{ID: "uploadFacts", Pattern: "POST /facts/file", Summary: "Add or replace the facts in a CSV or XLSX file",
			Scope: writeFacts, Keyed: true, Query: []string{"kind", "source", "dates"},
			Handler: api.Handle(a.uploadFacts)},
		{ID: "supplyConsents", Pattern: "POST /consents", Summary: "Report consents and withdrawals",
			Scope: writeConsents, Keyed: true, Handler: api.Handle(a.supplyConsents)},
		{ID: "uploadConsents", Pattern: "POST /consents/file", Summary: "Report the decisions in a CSV or XLSX file",
			Scope: writeConsents, Keyed: true, Query: []string{"source", "function", "dates"},
			Handler: api.Handle(a.uploadConsents)},
	}
}

// subject identifies an item and its customer.
type subject struct {
	ID         string `json:"id" doc:"the item's ID in the source; supplying it again replaces the item"`
	Customer   string `json:"customer,omitempty" doc:"the desk's customer number, as in a hand-over"`
	CustomerID string `json:"customer_id,omitempty" doc:"the customer's ID in the source"`
	Name       string `json:"name,omitempty" doc:"required unless customer or customer_id is known"`
	Email      string `json:"email,omitempty"`
	Phone      string `json:"phone,omitempty"`
}

// row combines the subject with further values.
func (s subject) row(values map[string]string) factimport.Row {
	row := factimport.Row{Values: map[string]string{
		"id": s.ID, "customer": s.Customer, "customer_id": s.CustomerID, "name": s.Name, "email": s.Email, "phone": s.Phone,
	}}
	maps.DeleteFunc(row.Values, func(_, value string) bool { return value == "" })
	maps.Copy(row.Values, values)
	return row
}

type factBatch struct {
	Kind   string         `json:"kind" doc:"such as survey; must belong to the token's business function"`
	Source string         `json:"source" doc:"name of the supplying system"`
	Items  []suppliedFact `json:"items"`
}

type suppliedFact struct {
	subject
	Fields map[string]string `json:"fields" doc:"values such as 2027-01-31 or 312.40 EUR; date is required"`
}

type consentBatch struct {
	Source   string            `json:"source" doc:"name of the supplying system"`
	Function authz.Function    `json:"function,omitempty" doc:"required only for an administrator's token"`
	Items    []suppliedConsent `json:"items"`
}

type suppliedConsent struct {
	subject
	Date     string   `json:"date" doc:"day on which the customer decided, as YYYY-MM-DD"`
	Purpose  string   `json:"purpose" doc:"service, marketing, insurance, fulfilment or research"`
	Channels []string `json:"channels" doc:"email, phone or post"`
	Granted  *bool    `json:"granted" doc:"false for a withdrawal"`
	Wording  string   `json:"wording" doc:"the text that the customer saw"`
	Expires  string   `json:"expires,omitempty" doc:"first day without consent; required if granted"`
}

type imported struct {
	Import    int64    `json:"import"`
	Stored    int64    `json:"stored" doc:"items that were new or changed"`
	Unchanged int64    `json:"unchanged" doc:"items that were known already, and decisions that a later one has replaced"`
	Erased    int64    `json:"erased" doc:"items that were skipped because their customer has been erased"`
	Created   int64    `json:"created" doc:"new customers"`
	Uncertain int64    `json:"uncertain" doc:"new customers that await a review"`
	Customers []string `json:"customers" doc:"each item's customer number; empty for a document or an erased customer"`
}

func newImported(result factimport.Result, err error) (imported, error) {
	view := imported{
		Import: result.ID, Stored: result.Stored, Unchanged: result.Unchanged, Erased: result.Erased,
		Created: result.Created, Uncertain: result.Uncertain, Customers: make([]string, len(result.Customers)),
	}
	for i, customer := range result.Customers {
		if customer != 0 {
			view.Customers[i] = strconv.FormatInt(customer, 10)
		}
	}
	return view, err
}

// errConsentScope prevents a token with only the scope for facts from reporting consents.
var errConsentScope = fault.New("field", "kind", "consents are not facts: send them to "+api.BasePath+"/consents")

func (a factsAPI) supplyFacts(r *ui.Request, batch factBatch) (imported, error) {
	if batch.Kind == factimport.Consents {
		return imported{}, errConsentScope
	}
	rows := make([]factimport.Row, len(batch.Items))
	for i, item := range batch.Items {
		rows[i] = item.row(item.Fields)
	}
	request := factimport.Request{Key: api.Key(r), Kind: batch.Kind, Source: batch.Source}
	return newImported(a.FactImports.Import(r.Context(), r.Principal, request, rows))
}

func (a factsAPI) supplyConsents(r *ui.Request, batch consentBatch) (imported, error) {
	rows := make([]factimport.Row, len(batch.Items))
	for i, item := range batch.Items {
		rows[i] = item.row(map[string]string{
			"date": item.Date, "purpose": item.Purpose, "channels": strings.Join(item.Channels, " "),
			"wording": item.Wording, "expires": item.Expires,
		})
		if item.Granted != nil {
			rows[i].Values["granted"] = strconv.FormatBool(*item.Granted)
		}
	}
	request := factimport.Request{Key: api.Key(r), Kind: factimport.Consents, Source: batch.Source, Function: batch.Function}
	return newImported(a.FactImports.Import(r.Context(), r.Principal, request, rows))
}

func (a factsAPI) uploadFacts(r *ui.Request, file factFile) (imported, error) {
	if r.FormValue("kind") == factimport.Consents {
		return imported{}, errConsentScope
	}
	return a.upload(r, r.FormValue("kind"), file)
}

func (a factsAPI) uploadConsents(r *ui.Request, file factFile) (imported, error) {
	return a.upload(r, factimport.Consents, file)
}

func (a factsAPI) upload(r *ui.Request, kind string, file factFile) (imported, error) {
	return newImported(a.FactImports.ImportFile(r.Context(), r.Principal, factimport.Request{
		Key: api.Key(r), Kind: kind, Source: r.FormValue("source"), Function: authz.Function(r.FormValue("function")),
		Dates: factimport.DateOrder(r.FormValue("dates")),
	}, file))
}
