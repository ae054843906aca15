package auth

import (
	"sync"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// CeremonyLifetime is the time that a user has to complete a passkey or single sign-on exchange.
const CeremonyLifetime = 5 * time.Minute

const maxPending = 10_000

var errCeremonyExpired = i18n.NewError("request_form", i18n.M("auth.ceremony_expired"))

// pending holds the state of authentication exchanges in progress. When it is full, it evicts the oldest entry
// instead of rejecting the new one. Otherwise anyone could block sign-ins by starting many exchanges. The zero value
// is ready for use.
type pending[T any] struct {
	mu      sync.Mutex
	entries map[string]pendingEntry[T]
	order   []string // keys, oldest first
}

type pendingEntry[T any] struct {
	value   T
	expires time.Time
}

func (p *pending[T]) put(key string, value T, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.entries == nil {
		p.entries = map[string]pendingEntry[T]{}
	}
	for len(p.order) >= maxPending || len(p.order) > 0 && now.After(p.entries[p.order[0]].expires) {
		delete(p.entries, p.order[0])
		p.order = p.order[1:]
	}
	p.entries[key] = pendingEntry[T]{value: value, expires: now.Add(CeremonyLifetime)}
	p.order = append(p.order, key)
}

// take removes and returns an entry, so that each entry is used at most once.
func (p *pending[T]) take(key string, now time.Time) (value T, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	entry, ok := p.entries[key]
	delete(p.entries, key)
	if !ok || now.After(entry.expires) {
		return value, errCeremonyExpired
	}
	return entry.value, nil
}
