package app_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
)

// apiClient calls the desk's API, and validates each JSON response against the OpenAPI description.
type apiClient struct {
	t       *testing.T
	user    *desktest.User
	token   string
	schemas *jsonschema.Compiler
}

func newAPIClient(t *testing.T, user *desktest.User, scopes ...string) apiClient {
	page := "/parts/settings"
	if user.Role.Function() != "" {
		page = "/tokens"
	}
	values := user.Get(page).Form("do=token", "name", "ERP")
	values["scopes"] = scopes
	c := apiClient{t, user, user.Post(page, values).Find(`milepost_\w+`), jsonschema.NewCompiler()}
	description, err := jsonschema.UnmarshalJSON(strings.NewReader(user.Get("/api/v1/openapi.json").HTML))
	desktest.Must(t, errors.Join(err, c.schemas.AddResource("urn:openapi", description)))
	return c
}

// call sends a request in which every wildcard is 1, and expects a status and a text.
func (c apiClient) call(pattern, key, body string, status int, want string) {
	c.t.Helper()
	method, target, _ := strings.Cut(pattern, " ")
	c.user.Header.Set("Authorization", "Bearer "+c.token)
	c.user.Header.Set("Idempotency-Key", key)
	// This is the content type that curl sends by default.
	page := c.user.Do(method, "/api/v1"+routeWildcard.ReplaceAllString(target, "1"), "application/x-www-form-urlencoded",
		strings.NewReader(body))
	if page.Status != status || !page.Has(want) {
		c.t.Errorf("%s: got %d %s, want %d with %s", pattern, page.Status, page.HTML, status, want)
	}
	if !strings.HasPrefix(page.HTML, "{") {
		return
	}
	route, _, _ := strings.Cut(strings.ReplaceAll(target, "/", "~1"), "?")
	schema := c.schemas.MustCompile(fmt.Sprintf("urn:openapi#/paths/%s/%s/responses/%d/content/application~1json/schema",
		url.PathEscape(route), strings.ToLower(method), page.Status))
	value, err := jsonschema.UnmarshalJSON(strings.NewReader(page.HTML))
	desktest.Must(c.t, errors.Join(err, schema.Validate(value)))
}

const ublOrder = `<Order xmlns="urn:oasis:names:specification:ubl:schema:xsd:Order-2"><ID>PO-7</ID><OrderLine><LineItem>
	<Quantity unitCode="EA">2</Quantity><Item><SellersItemIdentification><ID>1520R</ID></SellersItemIdentification></Item>
	</LineItem></OrderLine></Order>`

func TestPartsAPI(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	admin := d.Hire("Ada", authz.Administrator)
	buying := []string{"catalogue:read", "orders:read", "orders:write", "invoices:read"}
	buyer := newAPIClient(t, d.PortalUser(openShop(t, admin), authz.ClientAdministrator), buying...)
	rival := newAPIClient(t, d.PortalUser(d.AddClient("Rival"), authz.ClientAdministrator), buying...)
	seller := newAPIClient(t, d.Hire("Mia", authz.Support), "catalogue:write", "stock:write", "orders:write")

	seller.call("PUT /catalogue", "", "number,name,price\nA,B,x\n", 422,
		msg("form.table.cell", "row", "2", "column", verbatim("price")))
	seller.call("PATCH /catalogue", "", "number,name,price\nA,Bolt,1\n", 200, `"listed":4`)
	seller.call("GET /orders", "", "", 403, "orders:read")
	buyer.call("PUT /catalogue", "", partsCatalogue, 403, "catalogue:write")
	for range 2 {
		seller.call("POST /stock", "s",
			`{"kind":"received","items":[{"warehouse":"Central","number":"A","quantity":7}]}`, 200, "1")
	}
	buyer.call("GET /parts?q=bolt&available=true", "", "", 200, `"available":7`)
	buyer.call("GET /parts?q=41-06", "", "", 200, `"price":4500`)
	rival.call("GET /parts?q=41-06", "", "", 200, `"price":5000`)

	const order = `{"method":"pickup","items":[{"number":"4106r","quantity":2,"price":4500}]}`
	edited := func(old, new string) string { return strings.Replace(order, old, new, 1) }
	buyer.call("POST /orders", "", order, 422, `"field":"Idempotency-Key"`)
	buyer.call("POST /orders?test=true", "k", order, 422, `"field":"test"`)
	buyer.call("POST /orders", "k", edited("4500", "45.5"), 422, `"field":"items.price"`)
	buyer.call("POST /orders", "k", edited("4500", "1"), 422, `"field":"items[0].price"`)
	buyer.call("POST /orders", "k", edited("price", "prize"), 422, "prize")
	buyer.call("POST /orders", "k", order+strings.Repeat(" ", 2<<20), 413, "too_large")
	buyer.call("POST /orders", "k", edited("{", `{"test":true,`), 200, `"total":9000`)
	buyer.call("POST /orders/ubl?test=true", "", ublOrder, 200, `"total":1782`)
	buyer.call("GET /orders", "", "", 200, `{"items":[]}`)
	for range 2 {
		buyer.call("POST /orders", "k", order, 200, `{"id":1,`)
		buyer.call("POST /orders/ubl", "", ublOrder, 200, `{"id":2,`)
		seller.call("POST /orders/{order}", "k", `{"action":"ship","revision":1,"quantities":[1]}`, 200, `"shipped":1`)
	}
	buyer.call("POST /orders", "k", edited(":2", ":1"), 409, "desk_conflict")
	rival.call("POST /orders", "k", order, 422, "50.00 EUR")
	rival.call("POST /orders/{order}", "c", `{"action":"cancel","revision":2}`, 404, "not_found")
	for pattern, want := range map[string]string{
		"GET /orders/{order}":                      "partly_shipped",
		"GET /orders/{order}/response":             "<OrderResponse",
		"GET /orders/{order}/shipments/{shipment}": "<DespatchAdvice",
		"GET /invoices/{invoice}":                  "<Invoice",
	} {
		buyer.call(pattern, "", "", 200, want)
		rival.call(pattern, "", "", 404, "not_found")
	}

	const giveBack = `{"shipment": 1, "line": 1, "quantity": 1, "reason": "not_needed", "description": "Spare"}`
	rival.call("POST /orders/{order}/returns", "r", giveBack, 404, "not_found")
	buyer.call("POST /orders/{order}/returns", "r", giveBack, 200, `"R-1"`)

	// Each of these requests also carries a valid session cookie.
	rival.token = seller.token
	for _, route := range d.PortalRoutes() {
		if method, target, ok := strings.Cut(route.Pattern, "/api/v1"); ok && target != "/openapi.json" {
			rival.call(method+target, "x", "", 401, "forbidden")
		}
	}
	takeStep(buyer.user, "/parts/settings", "revoke")
	buyer.call("GET /orders", "", "", 401, "forbidden")
	admin.Post("/people/"+seller.user.Actor(), desktest.Set(nil, "act", "again")).WantStatus(http.StatusOK)
	seller.call("PATCH /catalogue", "", partsCatalogue, 401, "forbidden")
}
