package outside

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/backoff"
)

// Service names an outside service. Its values are stored, and appear in metrics.
type Service string

// The services of which a desk has at most one.
const (
	Mail Service = "mail"
	SSO  Service = "sso"
)

// Webhook returns the name of a webhook destination.
func Webhook(id int64) Service { return Service(fmt.Sprintf("webhook/%d", id)) }

// Label returns the service's name for display.
func (s Service) Label() i18n.Message {
	kind, number, _ := strings.Cut(string(s), "/")
	return i18n.M("outside.service."+kind, "number", number)
}

// Outage describes a service whose latest request failed. The zero value means that the service works.
type Outage struct {
	Service  Service
	Since    time.Time // time of the first of the consecutive failures
	RetryAt  time.Time // earliest time of the next automatic request
	Failures int
	Code     string // error code of the latest failure
	Detail   string // its technical description, in English
}

// Cause explains the latest failure, and who can repair it.
func (o Outage) Cause() i18n.Message { return i18n.M("outside.cause." + o.Code) }

const selectOutages = `SELECT service, since, retry_at, failures, code, detail FROM outages `

func scanOutage(row store.Row) (o Outage, err error) {
	err = row.Scan(&o.Service, &o.Since, &o.RetryAt, &o.Failures, &o.Code, &o.Detail)
	return o, err
}

// Outages returns all failing services. Their number is limited by the number of webhook destinations.
func Outages(tx *store.Tx) ([]Outage, error) {
	return store.All(tx, scanOutage, selectOutages+`ORDER BY service`)
}

// OutageOf returns the outage of a service, or the zero value.
func OutageOf(tx *store.Tx, service Service) (Outage, error) {
	outage, err := store.One(tx, scanOutage, selectOutages+`WHERE service = ?`, service)
	if errors.Is(err, store.ErrNotFound) {
		return Outage{}, nil
	}
	return outage, err
}

// Report stores the outcome of a request. A nil failure ends the outage, and any other extends it.
func Report(tx *store.Tx, service Service, pauses backoff.Policy, failure error) error {
	if failure == nil {
		return Forget(tx, service)
	}
	previous, err := OutageOf(tx, service)
	if err != nil {
		return err
	}
	failures := previous.Failures + 1
	return tx.Exec(`INSERT INTO outages (service, since, retry_at, failures, code, detail) VALUES (?, ?, ?, ?, ?, ?)
		ON CONFLICT (service) DO UPDATE
		SET retry_at = excluded.retry_at, failures = excluded.failures, code = excluded.code, detail = excluded.detail`,
		service, tx.Now(), tx.Now().Add(pauses.Pause(failures, failure)), failures, fault.Code(failure),
		fmt.Sprintf("%.300s", failure))
}

// Forget deletes the outage of a service.
func Forget(tx *store.Tx, service Service) error {
	return tx.Exec(`DELETE FROM outages WHERE service = ?`, service)
}

// Retain deletes the outages of all other services, which the operator has switched off.
func Retain(tx *store.Tx, services []Service) error {
	return tx.Exec(`DELETE FROM outages WHERE service NOT IN (SELECT value FROM json_each(?))`, store.JSON(&services))
}

// Resume permits an immediate request to a failing service, because a user has asked for it.
func Resume(tx *store.Tx, service Service) error {
	return tx.Exec(`UPDATE outages SET retry_at = 0 WHERE service = ?`, service)
}

// Unreachable returns the error for a request that got no response.
func Unreachable(what string, cause error) error {
	return fault.New("outside_unreachable", "", what).Because(cause)
}

// Refused returns the error for an unsuccessful HTTP response, with its Retry-After.
func Refused(response *http.Response, now time.Time) error {
	what := fmt.Sprintf("HTTP %d", response.StatusCode)
	err := fault.New("outside_refused", "", what)
	if response.StatusCode == http.StatusUnauthorized || response.StatusCode == http.StatusForbidden {
		err = fault.New("outside_credentials", "", what)
	}
	return backoff.WithRetryAfter(err, response.Header, now)
}
