package webhooks

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/outside"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

var (
	admin  = authz.Principal{Account: 1, Role: authz.Administrator}
	change = VehicleChange{VIN: "VF1AAAA0000000001", Kind: "records", LogIndex: 7}
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newService(t *testing.T, db *store.DB, allowed ...string) *Service {
	return New(Config{
		DB: db, Allow: allow(t, allowed...), Origin: "https://desk.example", Log: slog.New(slog.DiscardHandler),
	})
}

func subscribe(t *testing.T, s *Service, url string) (secret string) {
	_, secret, err := s.Add(t.Context(), admin, drafts.NewID(time.Now()), url, []Topic{Vehicles})
	must(t, err)
	return secret
}

func TestOnlyAnAdministratorAddsAllowedDestinations(t *testing.T) {
	const url = "https://crm.example/hooks"
	db, formID := storetest.Open(t), drafts.NewID(time.Now())
	if _, _, err := newService(t, db).Add(t.Context(), admin, formID, url, nil); fault.Code(err) != "field" {
		t.Errorf("with the default allow-list: %v", err)
	}
	s := newService(t, db, "https://crm.example")
	for _, role := range authz.Roles {
		_, _, err := s.Add(t.Context(), authz.Principal{Role: role}, formID, url, nil)
		if (err == nil) != (role == authz.Administrator) {
			t.Errorf("as %s: %v", role, err)
		}
	}
	if id, _, err := s.Add(t.Context(), admin, formID, url, nil); id != 1 {
		t.Errorf("repeating the form gave destination %d, error %v", id, err)
	}
}

func TestRetriesAndTheFailedList(t *testing.T) {
	var status atomic.Int64
	bodies := make(chan string, 100)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		bodies <- string(body)
		w.Header().Set("Location", "/moved")
		w.WriteHeader(int(status.Load()))
	}))
	defer server.Close()
	now := time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
	db := storetest.OpenWithClock(t, func() time.Time { return now })
	s := newService(t, db, server.URL)
	subscribe(t, s, server.URL)
	storetest.Update(t, db, change.Publish)
	storetest.Update(t, db, OrderChange{}.Publish) // nobody subscribes to it
	want := strings.Replace(`{"specversion":"1.0","id":"ID","source":"https://desk.example",`+
		`"type":"milepost.vehicle.changed","subject":"vehicle/VF1AAAA0000000001","time":"2027-03-01T09:00:00Z",`+
		`"datacontenttype":"application/json","data":{"vin":"VF1AAAA0000000001","kind":"records","log_index":7}}`,
		"ID", storetest.Value[string](t, db, `SELECT event_id FROM webhook_messages`), 1)

	send := func(s *Service, response int64, wantRequests int) []Message {
		t.Helper()
		status.Store(response)
		must(t, s.drain(t.Context(), storetest.Read(t, db, allDestinations)[0]))
		if len(bodies) != wantRequests {
			t.Fatalf("%d requests, want %d", len(bodies), wantRequests)
		}
		for range wantRequests {
			if body := <-bodies; body != want {
				t.Fatalf("sent %s\nwant %s", body, want)
			}
		}
		failures, err := s.Failures(t.Context(), admin, "")
		must(t, err)
		return failures.Items
	}
	for _, delay := range retryDelays {
		send(s, http.StatusTemporaryRedirect, 1) // the redirect is not followed
		send(s, http.StatusOK, 0)
		now = now.Add(delay + delay/4 + destinationPauses.Max*5/4) // allows for the jitter
	}
	if failure := send(s, http.StatusBadGateway, 1)[0]; !failure.Failed || failure.LastError != "HTTP 502" {
		t.Errorf("after the last attempt: %+v", failure)
	}

	must(t, s.Retry(t.Context(), admin, 1))
	if failure := send(newService(t, db), http.StatusOK, 0)[0]; failure.LastError != errUnlisted.Error() {
		t.Errorf("after the operator removed the origin: %+v", failure)
	}

	must(t, s.Retry(t.Context(), admin, 1))
	send(s, http.StatusGone, 1)
	storetest.Update(t, db, change.Publish)
	send(s, http.StatusOK, 0)
	storetest.Update(t, db, func(tx *store.Tx) error { return tx.Exec(`DELETE FROM webhook_messages WHERE id > 1`) })
	must(t, s.Retry(t.Context(), admin, 1))
	if failures := send(s, http.StatusNoContent, 1); len(failures) > 0 {
		t.Errorf("after a successful attempt: %+v", failures)
	}
}

func TestFailingDestinationIsLeftAlone(t *testing.T) {
	var status, requests atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1); status.Load() == http.StatusTooManyRequests {
			w.Header().Set("Retry-After", "3600")
		}
		w.WriteHeader(int(status.Load()))
	}))
	defer server.Close()
	now := time.Now()
	db := storetest.OpenWithClock(t, func() time.Time { return now })
	s := newService(t, db, server.URL)
	subscribe(t, s, server.URL)
	for range 3 {
		storetest.Update(t, db, change.Publish)
	}
	administrator := authz.Principal{Account: 1, Role: authz.Administrator}
	listed := func() Destination {
		destinations, err := s.Destinations(t.Context(), administrator)
		must(t, err)
		return destinations[0]
	}
	for i, step := range []struct {
		wait             time.Duration
		status, requests int64
		outages          int
	}{
		{0, http.StatusUnprocessableEntity, 1, 0}, // concerns only the first message
		{0, http.StatusTooManyRequests, 1, 1},
		{59 * time.Minute, http.StatusOK, 0, 1},
		{time.Minute, http.StatusOK, 3, 0},
	} {
		now = now.Add(step.wait)
		status.Store(step.status)
		must(t, s.drain(t.Context(), storetest.Read(t, db, allDestinations)[0]))
		if sent, outages := requests.Swap(0), storetest.Read(t, db, outside.Outages); sent != step.requests || len(outages) != step.outages {
			t.Errorf("step %d: %d requests, outages %+v", i, sent, outages)
		}
		if shown := listed().Outage; shown.Failures != step.outages {
			t.Errorf("step %d: the destination has the outage %+v", i, shown)
		}
	}
	for _, response := range []int64{http.StatusForbidden, http.StatusOK} {
		status.Store(response)
		_, err := s.Try(t.Context(), administrator, listed().ID)
		if must(t, err); (listed().TrialFailure == "") != (response == http.StatusOK) {
			t.Errorf("after a trial with status %d: %q", response, listed().TrialFailure)
		}
	}
}

func TestSlowDestinationDelaysNoOther(t *testing.T) {
	// Neither request gets a response until both are in progress.
	var arrived sync.WaitGroup
	arrived.Add(2)
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		arrived.Done()
		arrived.Wait()
	}))
	defer server.Close()
	s := newService(t, storetest.Open(t), server.URL)
	s.client.Timeout = 0
	subscribe(t, s, server.URL+"/first")
	subscribe(t, s, server.URL+"/second")
	storetest.Update(t, s.cfg.DB, change.Publish)
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	go func() {
		arrived.Wait()
		stop()
	}()
	if s.Run(ctx); ctx.Err() != context.Canceled {
		arrived.Done()
		t.Error("the second destination waited for the first")
	}
}
