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

// logEvery is how often the log repeats that a node does not cosign: a
// node that is down would otherwise fill it, a line a round.
const logEvery = time.Minute

// refusal is what was refused of a node for one reason.
type refusal struct {
	since, last time.Time            // by this node's clock
	logged      map[string]time.Time // line of the log -> when it last said so, monotonic
	count, size uint64
	err         error
}

// RecordRejection notes that something was refused of another node, for status and
// metrics, and reports whether the log is to say so in a line: the first time,
// and then no more than once a minute, however often it happens.
func (t *Tracker) RecordRejection(peer string, size uint64, err error, line string) bool {
	if peer == "" || peer == t.cfg.ID {
		return true // nobody else to name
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

// Rejections is what Status tells of them, sorted by node and code.
func (t *Tracker) Rejections() []client.Refusal {
	t.mu.Lock()
	defer t.mu.Unlock()
	out := []client.Refusal{}
	for id, p := range t.byID {
		for _, r := range p.refused {
			out = append(out, client.Refusal{Node: id, Since: record.FormatUTC(r.since), Last: record.FormatUTC(r.last), Count: r.count, Size: r.size, Error: api.ErrorBody(r.err)})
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

// Blame notes what another node asked and was refused, unless that is an
// outage or was noted where it was found.
func (t *Tracker) Blame(peer string, size uint64, err error) {
	switch fault.Code(err) {
	case "root_mismatch", "contradiction", "internal":
		return
	}
	if err == nil || peer == t.cfg.ID || api.IsOutage(err) {
		return
	}
	if t.RecordRejection(peer, size, err, "request") {
		t.cfg.Log.Warn("a node's request was refused", "peer", peer, "size", size, "err", err)
	}
}

// cosignFailure is about a node that does not cosign.
type cosignFailure struct {
	err    error     // why it did not the last time
	size   uint64    // byID the head that it was asked about then
	since  time.Time // by this node's clock: when an error of this code began
	logged time.Time // monotonic: when the log last said so
}

// RecordCosign logs why a node did not cosign, when that changes and each minute,
// and when it cosigns again.
func (t *Tracker) RecordCosign(id string, size uint64, err error) {
	if errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) && fault.Code(err) == "internal" {
		return // the round was decided without it
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	p := t.get(id)
	if err == nil {
		if p.cosignFailure != nil {
			p.cosignFailure = nil
			t.cfg.Log.Info("a node cosigns again", "peer", id)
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
		t.cfg.Log.Warn("no cosignature", "peer", id, "size", size, "err", err)
	}
}

// wasUnavailable reports whether a node did not cosign for no other reason than that it was
// down, behind, or about to show its next TLS key. Once it is back it is asked anew: an idle
// log has no round for an hour, and all that time the node would pass for silent.
func (t *Tracker) wasUnavailable(id string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	c := t.get(id).cosignFailure
	if c == nil {
		return false
	}
	switch fault.Code(c.err) {
	case "unreachable", "behind", "stopping", "wrong_server_key":
		return true
	}
	return false
}

// Silent lists who did not cosign when this node, as the leader, asked last;
// nobody where it does not lead. What was removed is not asked any more.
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
			out = append(out, client.Silence{Node: id, Since: record.FormatUTC(c.since), Size: c.size, Error: api.ErrorBody(c.err)})
		}
	}
	sort.Slice(out, func(i, j int) bool { return out[i].Node < out[j].Node })
	return out
}
