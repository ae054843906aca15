package peers

import (
	"context"
	"errors"
	"sort"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

// logEvery limits how often a recurring peer failure is logged.
const logEvery = time.Minute

// refusal summarises the messages from one peer that were rejected with the same error code.
type refusal struct {
	since, last time.Time            // local times of the first and latest rejection
	logged      map[string]time.Time // when each log message was last written
	count, size uint64
	err         error
}

// RecordRejection counts a rejected message from a peer, for the status API and metrics. It reports whether the
// caller should write the given log line. Each line is logged at most once a minute for each peer and error code.
func (t *Tracker) RecordRejection(peer string, size uint64, err error, line string) bool {
	if peer == "" || peer == t.cfg.ID {
		return true // the sender is unknown, so the rejection cannot be counted against a peer
	}
	code := fault.Code(err)
	t.cfg.Metrics.PeerRefusals.WithLabelValues(peer, code).Inc()
	t.mu.Lock()
	defer t.mu.Unlock()
	p := t.get(peer)
	r := p.refused[code]
	if r == nil {
		r = &refusal{since: t.cfg.Now(), logged: map[string]time.Time{}}
		p.refused[code] = r
	}
	r.count, r.size, r.err, r.last = r.count+1, size, err, t.cfg.Now()
	if logged, ok := r.logged[line]; ok && time.Since(logged) < logEvery {
		return false
	}
	r.logged[line] = time.Now()
	return true
}

// Rejections returns the recorded rejections, sorted by node and code.
func (t *Tracker) Rejections() []client.Refusal {
	t.mu.Lock()
	defer t.mu.Unlock()
	out := []client.Refusal{}
	for id, p := range t.byID {
		for _, r := range p.refused {
			out = append(out, client.Refusal{Node: id, Since: record.FormatUTC(r.since), Last: record.FormatUTC(r.last),
				Count: r.count, Size: r.size, Error: api.ErrorBody(r.err)})
		}
	}
	sort.Slice(out, func(i, j int) bool {
		if out[i].Node != out[j].Node {
			return out[i].Node < out[j].Node
		}
		return out[i].Error.Code < out[j].Error.Code
	})
	return out
}

// Blame records and logs a peer's rejected request. It ignores temporary failures. It also ignores root conflicts,
// because those are recorded where they are detected.
func (t *Tracker) Blame(peer string, size uint64, err error) {
	switch fault.Code(err) {
	case "root_mismatch", "contradiction", "internal":
		return
	}
	if err == nil || peer == t.cfg.ID || api.IsOutage(err) {
		return
	}
	if t.RecordRejection(peer, size, err, "request") {
		t.cfg.Log.Warn("rejected request from peer", "peer", peer, "size", size, "err", err)
	}
}

// cosignFailure describes why a node is not cosigning.
type cosignFailure struct {
	err    error     // latest error
	size   uint64    // checkpoint size of the latest request
	since  time.Time // local time at which this error code first occurred
	logged time.Time // when the failure was last logged
}

// RecordCosign records the result of a cosigning request. It logs whenever the result changes, and once a minute
// while a failure persists.
func (t *Tracker) RecordCosign(id string, size uint64, err error) {
	if errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) && fault.Code(err) == "internal" {
		return // the round ended before the request was sent
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	p := t.get(id)
	if err == nil {
		if p.cosignFailure != nil {
			p.cosignFailure = nil
			t.cfg.Log.Info("peer is cosigning again", "peer", id)
		}
		return
	}
	if p.cosignFailure == nil || fault.Code(p.cosignFailure.err) != fault.Code(err) {
		p.cosignFailure = &cosignFailure{since: t.cfg.Now()}
	}
	last := p.cosignFailure
	last.err, last.size = err, size
	if time.Since(last.logged) >= logEvery {
		last.logged = time.Now()
		t.cfg.Log.Warn("peer did not cosign", "peer", id, "size", size, "err", err)
	}
}

// wasUnavailable reports whether a peer failed to cosign only because it was down, slow or lagging, or because either
// node was rotating its TLS key. When such a peer returns, the leader starts a new cosigning round. Without that round,
// an idle log could continue to report the peer's failure for up to an hour.
func (t *Tracker) wasUnavailable(id string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	c := t.get(id).cosignFailure
	if c == nil {
		return false
	}
	switch fault.Code(c.err) {
	case "unreachable", "unknown", "overloaded", "behind", "stopping", "wrong_server_key":
		return true
	case "forbidden": // the peer had not yet applied the record that registers this node's new key
		return true
	}
	return false
}

// Silent lists the registered nodes whose latest cosigning request failed. It is empty unless this node leads.
func (t *Tracker) Silent() []client.Silence {
	out := []client.Silence{}
	if !t.cfg.Raft.Leads() {
		return out
	}
	nodes := t.cfg.Registry.Nodes()
	t.mu.Lock()
	defer t.mu.Unlock()
	for id, p := range t.byID {
		if c := p.cosignFailure; c != nil && nodes[id] != nil {
			out = append(out, client.Silence{Node: id, Since: record.FormatUTC(c.since), Size: c.size,
				Error: api.ErrorBody(c.err)})
		}
	}
	sort.Slice(out, func(i, j int) bool { return out[i].Node < out[j].Node })
	return out
}
