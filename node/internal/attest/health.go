package attest

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
)

// The kinds of dependency, as they appear in metrics and in the diagnostic log.
const (
	kindWitness   = "witness"
	kindAuthority = "authority"
	kindKey       = "key"
)

// expiryNotice leaves the governors time to approve an authority's next certificate.
const expiryNotice = 60 * 24 * time.Hour

// health reports the failures of outside parties.
type health struct {
	cfg     Config
	watched *roster // whose anchors are in the metrics; owned by RunTimestamps

	mu       sync.Mutex
	failures map[party]error // outcome of each party's latest call; nil after a success
}

type party struct{ kind, name string }

// report records the outcome of a call.
func (h *health) report(kind, name string, err error) {
	if h.cfg.Life.Stopping() {
		return // the shutdown may have interrupted the call
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if err != nil {
		h.cfg.Metrics.OutsideFailures.WithLabelValues(kind, name, fault.Code(err)).Inc()
	}
	h.set(kind, name, err)
}

// inherit records the outcome of a call that another machine made, without counting it.
func (h *health) inherit(kind, name string, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if err != nil || h.failures[party{kind, name}] != nil {
		h.set(kind, name, err)
	}
}

// set stores an outcome, and writes to the diagnostic log if it has changed. The caller holds mu.
func (h *health) set(kind, name string, err error) {
	up := 1.0
	if err != nil {
		up = 0
	}
	h.cfg.Metrics.OutsideUp.WithLabelValues(kind, name).Set(up)
	switch previous := h.failures[party{kind, name}]; {
	case err != nil && (previous == nil || fault.Code(previous) != fault.Code(err)):
		h.cfg.Log.Warn("outside party is failing", "kind", kind, "name", name, "err", err)
	case err == nil && previous != nil:
		h.cfg.Log.Info("outside party has recovered", "kind", kind, "name", name)
	}
	h.failures[party{kind, name}] = err
}

// retain forgets the health of every other party of a kind, so that no alert outlives a party's removal.
func (h *health) retain(kind string, names []string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for p := range h.failures {
		if p.kind == kind && !slices.Contains(names, p.name) {
			delete(h.failures, p)
			h.cfg.Metrics.OutsideUp.DeleteLabelValues(p.kind, p.name)
		}
	}
}

// watchAnchors publishes the expiry dates of the active authorities' certificates.
func (h *health) watchAnchors(listed *roster) {
	if h.watched == listed {
		return
	}
	h.watched = listed
	h.cfg.Metrics.AnchorExpiry.Reset()
	for _, authority := range listed.authorities {
		if authority.URL != "" {
			h.cfg.Metrics.AnchorExpiry.WithLabelValues(authority.Name).Set(float64(authority.Anchor.NotAfter.Unix()))
		}
	}
}

// Warnings lists the failing parties and the certificates that expire soon. Only the leader has any.
func (a *Attester) Warnings() (warnings []error) {
	if !a.cfg.Leads() {
		return nil
	}
	for _, authority := range a.roster().authorities {
		if expires := authority.Anchor.NotAfter; authority.URL != "" && expires.Sub(a.cfg.Now()) < expiryNotice {
			what := "its certificate is valid only until " + expires.Format(time.DateOnly)
			warnings = append(warnings, fault.New("timestamp_anchor", "authority "+authority.Name, what).
				WithHint("add the next certificate under a new name, then retire this one"))
		}
	}
	attempts := a.witnesses.nextAttempts(a.roster())
	a.health.mu.Lock()
	defer a.health.mu.Unlock()
	for p, err := range a.health.failures {
		if err != nil {
			what := fmt.Sprintf("%.300s", err)
			if next := attempts[p.name]; p.kind == kindWitness && next.After(time.Now()) {
				what += "; next attempt at " + next.UTC().Format(time.RFC3339)
			}
			warnings = append(warnings, fault.New(fault.Code(err), p.kind+" "+p.name, what).
				WithHint("see docs/guides/operator/witnesses.md, Failures"))
		}
	}
	slices.SortFunc(warnings, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	return warnings
}
