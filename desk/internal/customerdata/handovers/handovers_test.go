package handovers

import (
	"cmp"
	"errors"
	"maps"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
)

// expectedColumns is written independently of the default flows.
var expectedColumns = map[string]string{
	"intelligence-marketing":  "customers topic score",
	"intelligence-aftersales": "customer name email phone date vin score comment",
	"marketing-loyalty":       "customer date campaign segment",
	"marketing-aftersales":    "customer date campaign",
	"marketing-sales":         "customer name email phone date campaign response",
	"marketing-commerce":      "customer campaign segment",
	"loyalty-sales":           "customer name tier offer",
	"loyalty-marketing":       "customer date tier points",
	"aftersales-marketing":    "customers work",
	"aftersales-insurance":    "customer date vin work mileage",
	"aftersales-connected":    "customer vin work due",
	"aftersales-finance":      "customer date vin work mileage",
	"commerce-sales":          "customer name email phone date product status amount",
	"commerce-marketing":      "customer date product",
	"insurance-aftersales":    "customer vin product status ends",
	"insurance-sales":         "customer product ends",
	"connected-aftersales":    "customer date vin mileage fault",
	"connected-marketing":     "customer product ends",
	"finance-sales":           "customer name vin product status ends",
	"finance-marketing":       "customer product ends",
	"sales-marketing":         "customer date model",
	"sales-finance":           "customer name date vin model amount",
	"research-intelligence":   "date title topic summary",
	"research-marketing":      "date title summary",
}

func TestEveryPairOfFunctions(t *testing.T) {
	f := newFixture(t)
	f.addCustomers(5, consent.Purposes...)
	for kind := range facts.Kinds {
		f.addFacts(kind)
	}
	refused := 0
	for _, from := range authz.Functions {
		for _, to := range authz.Functions {
			route := Route{From: from, To: to}
			if expectedColumns[route.FlowID()] != "" {
				f.checkFlow(route)
				continue
			}
			_, startErr := f.Start(t.Context(), admin, drafts.NewID(f.now), route.FlowID())
			saveErr := f.Save(t.Context(), admin, Flow{Route: route, Terms: defaults[1].Terms})
			if from != to && errors.Is(startErr, store.ErrNotFound) && errors.Is(saveErr, store.ErrNotFound) {
				refused++
			}
		}
	}
	if refused != 66 {
		t.Errorf("%d pairs were refused, want 66", refused)
	}
	f.wantCount("deliveries WHERE state = 'delivered'", 24)
}

// checkFlow checks that only the sender can start a flow, and that only the recipient gets exactly its columns.
func (f *fixture) checkFlow(route Route) {
	id, want := route.FlowID(), Row{}
	for column := range strings.FieldsSeq(expectedColumns[id]) {
		want[column] = cmp.Or(Row{"customer": "1", "customers": "5"}[column], "the "+column)
	}
	f.must(f.edit(id, func(*Flow) {})) // the default terms are valid
	delivery := f.deliver(id)
	formID := storetest.Value[string](f.t, f.db, `SELECT form_id FROM deliveries WHERE id = ?`, delivery)
	for _, role := range authz.AssignableRoles() {
		by := authz.Principal{Role: role}
		isSender := role == route.From.Role() || role == authz.Administrator
		isRecipient := role == route.To.Role() || role == authz.Administrator
		if repeated, err := f.Start(f.t.Context(), by, formID, id); (repeated == delivery) != isSender {
			f.t.Errorf("starting %s as %s: %v", id, role, err)
		}
		_, rows, err := f.Open(f.t.Context(), by, delivery, "")
		if (len(rows.Items) > 0) != isRecipient || isRecipient && !maps.Equal(rows.Items[0], want) {
			f.t.Errorf("opening %s as %s: rows %v, error %v", id, role, rows.Items, err)
		}
		inbox, _ := f.Inbox(f.t.Context(), by, "")
		if listed := len(inbox.Items) > 0 && inbox.Items[0].ID == delivery; listed != isRecipient {
			f.t.Errorf("%s in the inbox of %s: %t", id, role, listed)
		}
	}
}

func TestConsentChannelsAndRetention(t *testing.T) {
	f := newFixture(t)
	f.addCustomers(3, consent.Marketing)
	f.addFacts("survey")
	f.wantColumn(f.deliver(surveys), "customer") // consent for another purpose does not count

	f.decide(1, consent.ServiceCare, true, "email")
	f.decide(2, consent.ServiceCare, true, "phone")
	first := f.deliver(surveys)
	f.wantColumn(first, "email", "the email", "")
	f.wantColumn(first, "phone", "", "the phone")

	for range 2 {
		f.decide(1, consent.ServiceCare, false, "email")
	}
	f.wantColumn(first, "customer", "2")
	f.wantCount("deletion_notices", 1)
	if f.Confirm(t.Context(), authz.Principal{Role: authz.Marketing.Role()}, 1) == nil {
		t.Error("a function confirmed another function's notice")
	}
	f.decide(1, consent.ServiceCare, true, "email")
	f.wantColumn(first, "customer", "2")
	f.wantColumn(f.deliver(surveys), "customer", "1")

	f.now = f.now.AddDate(0, 0, 90)
	f.wantColumn(first, "customer")
	f.wantColumn(f.deliver(surveys), "customer") // another delivery does not extend the retention
	f.must(f.edit(surveys, func(flow *Flow) { flow.Method = File }))
	f.wantColumn(f.deliver(surveys), "customer", "1", "2")
}

func TestWithdrawalDoesNotAffectAContract(t *testing.T) {
	f := newFixture(t)
	f.addCustomers(1)
	f.addFacts("online_order")
	delivery := f.deliver("commerce-sales")
	f.decide(1, consent.Fulfilment, false, consent.Channels...)
	f.wantColumn(delivery, "email", "the email")
	f.wantCount("deletion_notices", 0)
	storetest.Update(t, f.db, func(tx *store.Tx) error { return Erase(tx, 1) })
	f.wantCount("deletion_notices", 1)
}

func TestAggregatesOmitSmallGroups(t *testing.T) {
	const flow = "intelligence-marketing"
	f := newFixture(t)
	f.addCustomers(9)
	f.addFacts("survey")
	f.addFacts("survey") // customers are counted, not facts
	f.exec(`UPDATE facts SET fields = json_set(fields, '$.score', 'low') WHERE customer <= 4`)
	f.wantColumn(f.deliver(flow), "customers", "5")
	f.decide(9, consent.Research, false, consent.Channels...)
	f.wantColumn(f.deliver(flow), "customers")
	f.now = f.now.AddDate(3, 0, 0)
	storetest.Update(t, f.db, f.RunSchedule)
	f.wantCount("delivery_rows", 0)
}

func TestQueuedWebhookIsCheckedBeforeEachAttempt(t *testing.T) {
	f := newFixture(t)
	f.addCustomers(3, consent.ServiceCare)
	f.addFacts("survey")
	destination, _, err := f.hooks.Add(t.Context(), admin, drafts.NewID(f.now), "https://crm.example", nil)
	f.must(err)
	f.must(f.edit(surveys, func(flow *Flow) {
		flow.Method, flow.Destination, flow.Fields = Webhook, destination, []string{"score"}
	}))
	if f.hooks.Remove(t.Context(), admin, destination) == nil {
		t.Error("the flow's destination was removed")
	}
	f.wantColumn(f.deliver(surveys), "customer")
	wantRequest := func(want string) {
		t.Helper()
		storetest.Update(t, f.db, func(tx *store.Tx) error {
			data, err := batchData(tx, 1)
			if string(data) != want {
				t.Errorf("the request has %s\nwant %s", data, want)
			}
			return err
		})
	}

	// While the request is queued, the first customer withdraws and the consent of the second expires.
	f.decide(1, consent.ServiceCare, false, consent.Channels...)
	f.decide(3, consent.ServiceCare, true, "post")
	f.now = f.now.AddDate(0, 0, 30)
	for range 2 {
		wantRequest(`{"delivery":1,"from":"intelligence","to":"aftersales","kind":"survey","purpose":"service",` +
			`"legal_basis":"consent","delete_by":"2027-05-30T09:00:00Z","rows":[{"customer":"3","score":"the score"}]}`)
	}
	f.wantCount("audit_events WHERE action = 'handover.disclosed'", 1)
	f.wantCount("deletion_notices", 0)

	f.must(f.edit(surveys, func(flow *Flow) { flow.Method = Inbox }))
	wantRequest("")
	f.wantColumn(f.deliver(surveys), "customer", "3")

	// The former destination may have stored the unanswered request, so it gets its own notice.
	f.decide(3, consent.ServiceCare, false, "post")
	f.wantCount("deletion_notices", 2)
	notice := storetest.Value[int64](t, f.db, `SELECT item FROM webhook_messages WHERE type = ?`, noticeEvent)
	for confirmed, response := range []webhooks.Header{nil, {"Milepost-Deleted": {"true"}}} {
		storetest.Update(t, f.db, func(tx *store.Tx) error { return noticeAccepted(tx, notice, response) })
		f.wantCount("deletion_notices WHERE NOT pending", confirmed)
	}
}

func TestSchedule(t *testing.T) {
	f := newFixture(t)
	f.must(f.edit(surveys, func(flow *Flow) { flow.EveryDays = 7 }))
	f.must(f.edit("sales-finance", func(flow *Flow) { flow.EveryDays, flow.Method = 1, Disabled }))
	for _, step := range []struct{ days, deliveries int }{{0, 1}, {6, 1}, {1, 2}, {70, 3}, {0, 3}} {
		f.now = f.now.AddDate(0, 0, step.days)
		storetest.Update(t, f.db, f.RunSchedule)
		f.wantCount("jobs", step.deliveries)
	}
}

func TestInvalidTermsChangeNothing(t *testing.T) {
	f := newFixture(t)
	for name, change := range map[string]func(*Flow){
		"no fields":             func(flow *Flow) { flow.Fields = nil },
		"another kind's field":  func(flow *Flow) { flow.Kind, flow.Fields = "finance", []string{"amount"} },
		"identifying aggregate": func(flow *Flow) { flow.Aggregate = true },
		"unknown basis":         func(flow *Flow) { flow.Basis = "habit" },
		"no retention":          func(flow *Flow) { flow.RetentionDays = 0 },
		"unknown destination":   func(flow *Flow) { flow.Method, flow.Destination = Webhook, 1 },
		"stale revision":        func(flow *Flow) { flow.Method, flow.Revision = File, 7 },
	} {
		if f.edit(surveys, change) == nil {
			t.Errorf("%s: the terms were accepted", name)
		}
	}
	if err := f.Save(t.Context(), authz.Principal{Role: authz.Intelligence.Role()}, defaults[1]); err == nil {
		t.Error("a function may change its own flow")
	}
	f.wantCount("flows", 0)
}
