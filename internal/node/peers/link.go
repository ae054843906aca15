package peers

import (
	"context"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
)

// link is another node, as this one speaks to it.
type Link struct {
	ID     string
	pin    string // its TLS key
	Client *client.Client
	end    context.CancelFunc // ends run: another peer takes its place

	busy chan struct{} // holds a token while a cosignature is asked for: one at a time
	old  uint64        // size that the peer cosigned last, as far as known; guarded by busy

	mu     sync.Mutex
	outbox [pushKinds][]byte // newest head of each kind still to be sent
	wake   chan struct{}
	heads  announcer
}

// Kind distinguishes the checkpoints that a node sends to its peers.
type Kind int

const (
	Published Kind = iota // satisfies the policy
	Cosigned              // what this node cosigned
	pushKinds
)

func newLink(id string, client *client.Client) *Link {
	return &Link{ID: id, Client: client, busy: make(chan struct{}, 1), wake: make(chan struct{}, 1)}
}

// Push puts a head into the outbox; an older one of its kind that was not
// sent yet is dropped. It never waits.
func (p *Link) Push(kind Kind, note []byte) {
	p.mu.Lock()
	p.outbox[kind] = note
	p.mu.Unlock()
	if kind == Published {
		p.heads.published(p.send)
	} else {
		p.send()
	}
}

// send wakes the goroutine that empties the outbox.
func (p *Link) send() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// run sends what is in the outbox until ctx ends. What did not arrive is sent
// again, later and later, unless a newer head takes its place.
func (p *Link) run(ctx context.Context, log *slog.Logger) {
	var pause time.Duration
	again := time.NewTimer(0)
	again.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-p.wake:
		case <-again.C:
		}
		if p.flush(ctx, log) {
			pause = 0
			continue
		}
		pause = min(max(2*pause, 100*time.Millisecond), 5*time.Second)
		again.Reset(pause)
	}
}

// flush reports whether everything arrived.
func (p *Link) flush(ctx context.Context, log *slog.Logger) bool {
	p.mu.Lock()
	out := p.outbox
	p.outbox = [pushKinds][]byte{}
	p.mu.Unlock()
	all := true
	for kind, note := range out {
		if note == nil {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		_, err := p.Client.Do(ctx, http.MethodPost, "/v1/heads", nil, note)
		cancel()
		switch {
		case err == nil:
		case api.IsOutage(err):
			all = false
			p.mu.Lock()
			if p.outbox[kind] == nil {
				p.outbox[kind] = note
			}
			p.mu.Unlock()
		default:
			log.Error("a node refuses a head of this one", "peer", p.ID, "err", err)
		}
	}
	return all
}

// Expedite disables the coalescing of published checkpoints for a short time.
func (p *Link) Expedite() { p.heads.await() }
