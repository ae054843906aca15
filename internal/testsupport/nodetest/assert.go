package nodetest

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify"
)

func CodesOf(r client.CheckedRecord) string {
	var codes []string
	for _, w := range r.Warnings {
		codes = append(codes, w.Code)
	}
	return strings.Join(codes, " ")
}

func CheckReceipt(t testing.TB, policy *verify.Policy, data []byte, hash [32]byte, index uint64) {
	t.Helper()
	proof, err := verify.ParseTLogProof(data)
	Must(t, err)
	if proof.Index != index {
		t.Errorf("the receipt is for leaf %d, want leaf %d", proof.Index, index)
	}
	if _, err := proof.CheckInclusion(hash); err != nil {
		t.Errorf("receipt of leaf %d: %v", index, err)
	}
	if _, err := policy.Check(proof.Checkpoint, time.Now()); err != nil {
		t.Errorf("receipt of leaf %d: %v", index, err)
	}
}

// Retry repeats a request while it fails with a temporary error.
func Retry(ask func() error) (err error) {
	for end := time.Now().Add(Timeout); ; Pause(10 * time.Millisecond) {
		if err = ask(); err == nil || !IsOutage(err) || time.Now().After(end) {
			return err
		}
	}
}

// IsOutage distinguishes temporary errors from refusals.
func IsOutage(err error) bool {
	switch fault.Code(err) {
	case "no_leader", "overloaded", "unknown", "unreachable", "stopping", "no_head", "behind", "clock", "documents_pending":
		return true
	}
	return false
}

// Eventually polls until a condition holds.
func (c *Harness) Eventually(what string, ok func() bool) {
	c.T.Helper()
	Eventually(c.T, what, ok)
}

func Eventually(t testing.TB, what string, ok func() bool) {
	t.Helper()
	for end := time.Now().Add(Timeout); !ok(); {
		if time.Now().After(end) {
			t.Fatalf("timed out waiting for: %s", what)
		}
		Pause(5 * time.Millisecond)
	}
}

// Pause waits between two polls.
func Pause(d time.Duration) { <-time.After(d) }

func Must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("%v (%s)", err, fault.Code(err))
	}
}

func WantCode(t testing.TB, err error, code string) {
	t.Helper()
	if got := fault.Code(err); err == nil || got != code {
		t.Errorf("refused with %q (%v), want %q", got, err, code)
	}
}

// WantHTTPError checks the status, code, format and Retry-After header of an error response, and closes its body.
func WantHTTPError(t testing.TB, what string, resp *http.Response, status int, code string) {
	t.Helper()
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	Must(t, err)
	if resp.StatusCode != status {
		t.Errorf("%s: status %d, want %d: %s", what, resp.StatusCode, status, data)
	}
	if resp.Header.Get("Content-Type") != "application/json" {
		t.Errorf("%s: the content type is %s", what, resp.Header.Get("Content-Type"))
	}
	var e client.ErrorBody
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	if err := d.Decode(&e); err != nil || e.Error == "" {
		t.Errorf("%s: %q is not a JSON error (%v)", what, data, err)
	}
	if e.Code != code {
		t.Errorf("%s: code %q (%s), want %q", what, e.Code, e.Error, code)
	}
	later := resp.StatusCode == http.StatusServiceUnavailable || resp.StatusCode == http.StatusInsufficientStorage || resp.StatusCode == http.StatusTooManyRequests
	if retry := resp.Header.Get("Retry-After"); (retry != "") != later {
		t.Errorf("%s: Retry-After is %q with status %d", what, retry, resp.StatusCode)
	}
}
