package app_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
)

// webhookReceiver is a loopback server that collects the events whose signature the reference library accepts.
type webhookReceiver struct {
	*httptest.Server
	t      *testing.T
	status atomic.Int64 // status of the next responses

	mu       sync.Mutex
	verifier *standardwebhooks.Webhook
	bodies   []string
}

func startWebhookReceiver(t *testing.T) *webhookReceiver {
	receiver := &webhookReceiver{t: t}
	receiver.status.Store(http.StatusOK)
	receiver.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		receiver.mu.Lock()
		defer receiver.mu.Unlock()
		status := int(receiver.status.Load())
		if receiver.verifier == nil || receiver.verifier.Verify(body, r.Header) != nil {
			status = http.StatusUnauthorized
		}
		if w.WriteHeader(status); status < http.StatusMultipleChoices {
			receiver.bodies = append(receiver.bodies, string(body))
		}
	}))
	t.Cleanup(receiver.Close)
	return receiver
}

func (r *webhookReceiver) allow(cfg *app.Config) {
	list, err := webhooks.ParseAllowList([]string{r.URL})
	desktest.Must(r.t, err)
	cfg.WebhookAllow = list
}

func (r *webhookReceiver) subscribe(admin *desktest.User, topics ...string) {
	values := admin.Get("/webhooks").Form("do=add", "url", r.URL+"/events")
	values["topic"] = topics
	_, secret, _ := strings.Cut(admin.Post("/webhooks", values).Text(), "whsec_")
	verifier, err := standardwebhooks.NewWebhook(strings.Fields(secret)[0])
	desktest.Must(r.t, err)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.verifier = verifier
}

// wait returns all accepted events, one on each line, as soon as one of them contains the text.
func (r *webhookReceiver) wait(text string) (events string) {
	r.t.Helper()
	desktest.Eventually(r.t, func() error {
		r.mu.Lock()
		defer r.mu.Unlock()
		if events = strings.Join(r.bodies, "\n"); !strings.Contains(events, text) {
			return fmt.Errorf("no event contains %s: %s", text, events)
		}
		return nil
	})
	return events
}

func TestWebhooksCarryVehicleAndOrderEvents(t *testing.T) {
	t.Parallel()
	receiver := startWebhookReceiver(t)
	d := desktest.Start(t, receiver.allow)
	admin := d.Hire("Ada", authz.Administrator)
	unlisted := admin.Get("/webhooks").Form("do=add", "url", startWebhookReceiver(t).URL)
	admin.Post("/webhooks", unlisted).WantStatus(http.StatusUnprocessableEntity).Shows(msg("webhooks.error.not_allowed"))
	receiver.subscribe(admin, "vehicle", "order")

	try := admin.Get("/webhooks").Form("do=try", "destination", "1")
	admin.Post("/webhooks", try).Shows(msg("webhooks.try.accepted"))
	receiver.wait(`"type":"milepost.test"`)
	receiver.status.Store(http.StatusGone)
	admin.Post("/webhooks", try).Shows(msg("webhooks.try.failed", "detail", "HTTP 410"))
	admin.CheckIn(desktest.VIN(1), "12000", "customer", "Odile Exemple")
	recordPartsData(t, admin, routeIDs{"vin": desktest.VIN(1), "customer": "1"})
	page := admin.WaitFor("/webhooks", msg("webhooks.stopped")).Lacks("whsec_")
	admin.Get("/").Shows(msg("outside.cause.outside_refused"))
	receiver.status.Store(http.StatusOK)
	admin.Post("/webhooks", page.Form("do=retry", "destination", "1"))
	receiver.wait(`"data":{"vin":"` + desktest.VIN(1) + `","kind":"records"`)
	if events := receiver.wait(`"type":"milepost.order.changed"`); strings.Contains(events, "Odile") {
		t.Errorf("an event names the customer: %s", events)
	}
	admin.Post("/webhooks", page.Form("do=remove", "destination", "1")).WantStatus(http.StatusOK).Lacks("/events")
}
