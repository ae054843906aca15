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

// Link is the HTTPS connection to one peer.
type Link struct {
	ID     string
	pin    string // the peer's TLS key
	Client *client.Client
	end    context.CancelFunc // stops the link's goroutine when the link is replaced

	busy chan struct{} // semaphore that allows one cosigning request at a time
	old  uint64        // tree size that the peer is known to have cosigned last; guarded by the semaphore busy

	mu     sync.Mutex
	outbox [pushKinds][]byte // latest unsent checkpoint of each kind
	wake   chan struct{}
	heads  announcer
}

// Kind distinguishes the checkpoints that a node sends to its peers.
type Kind int

const (
	Published Kind = iota // signed by a quorum
	Cosigned              // cosigned by this node
	pushKinds
)

func newLink(id string, client *client.Client) *Link {
	return &Link{ID: id, Client: client, busy: make(chan struct{}, 1), wake: make(chan struct{}, 1)}
}

// Push queues a checkpoint, replacing any unsent one of the same kind. It never blocks.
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

// run sends queued checkpoints until ctx ends, and retries with exponential backoff.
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

// flush sends the queued checkpoints. It returns false if any needs a retry.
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
			log.Error("peer rejected this node's checkpoint", "peer", p.ID, "err", err)
		}
	}
	return all
}

// Expedite makes the link send every published checkpoint without a pause for a short time.
func (p *Link) Expedite() { p.heads.await() }
