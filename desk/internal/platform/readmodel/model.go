package readmodel

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
)

const (
	pollInterval   = 2 * time.Second  // time between polls of the change feed
	quietInterval  = 10 * time.Second // the same, once nothing has concerned the desk for a while
	casesInterval  = time.Minute      // time between checks for cases affected by an expired deadline
	rightsInterval = 24 * time.Hour   // time between checks of a read right that has no known expiry
	catchUpTimeout = time.Second      // longest time that a page waits for the model to catch up
)

// Config holds the dependencies of a Model.
type Config struct {
	DB     *store.DB
	Log    *logclient.Client
	Logger *slog.Logger // optional

	// OnErasure deletes the desk's copy of an erased document or amount. It runs in the transaction that advances
	// the change feed's cursor, and runs again if the model is rebuilt. It is optional.
	OnErasure func(*store.Tx, Erasure) error
	// OnVehicle is called for each change to a vehicle, in the same transaction as OnErasure. Optional.
	OnVehicle func(tx *store.Tx, vin string, change client.Change) error
}

// Erasure identifies a document or committed value that was erased on the log.
type Erasure struct {
	Record string // hex leaf hash of the record that refers to the erased item
	Digest string // hex digest of the erased item
}

// Model is the desk's view of the log. It is safe for concurrent use.
type Model struct {
	cfg   Config
	cache cache
	wake  chan struct{}

	observers  []Observer                              // not modified once Run has started
	onCampaign func(tx *store.Tx, number string) error // likewise; may be nil
	onChange   []func(tx *store.Tx, vin string) error  // likewise

	syncing      sync.Mutex // held throughout Sync; guards casesChecked
	casesChecked time.Time

	mu       sync.Mutex
	nextPass chan struct{} // closed when the next pass of Run ends; nil unless Run is running
	behind   bool          // the last pass failed, or the current one is working through a backlog
	activeAt time.Time     // when the model was last woken, fetched a vehicle or saw a change
}

// New returns a model. Call Run to keep it up to date.
func New(cfg Config) *Model {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	return &Model{cfg: cfg, wake: make(chan struct{}, 1)}
}

// Observer derives data from a history. The model calls it after fetching the history in the background from the
// given node. The Observer returns a function that stores the derived data. That function runs in the transaction
// that advances the change feed's cursor, and must be safe to repeat.
type Observer func(ctx context.Context, node *client.Client, history *History) (save func(*store.Tx) error)

// Observe adds an observer. It must be called before Run.
func (m *Model) Observe(observer Observer) { m.observers = append(m.observers, observer) }

// ObserveCampaigns sets the function that is called for each recall campaign with a new record, in the same
// transaction as Config.OnErasure. It must be called before Run.
func (m *Model) ObserveCampaigns(observer func(tx *store.Tx, number string) error) {
	m.onCampaign = observer
}

// ObserveHistories adds a function that is called when a vehicle's main history or the member's right to read it has
// changed, in the same transaction as Config.OnErasure. It must be called before Run.
func (m *Model) ObserveHistories(observer func(tx *store.Tx, vin string) error) {
	m.onChange = append(m.onChange, observer)
}

// Run follows the log until ctx ends. It retries after every failure, and logs each new kind of failure once.
func (m *Model) Run(ctx context.Context) {
	m.noteActivity()
	m.swapPass(make(chan struct{}))
	defer func() { close(m.swapPass(nil)) }()
	for lastFailure := ""; ctx.Err() == nil; {
		pass := m.swapPass(make(chan struct{}))
		err := m.Sync(ctx)
		close(pass)
		if err == nil {
			lastFailure = ""
		} else if code := fault.Code(err); code != lastFailure && ctx.Err() == nil {
			lastFailure = code
			m.cfg.Logger.Warn("cannot follow the log, so lists may be out of date", "err", err)
		}
		select {
		case <-ctx.Done():
		case <-m.wake:
		case <-time.After(m.pause()):
		}
	}
}

// pause returns the time until the next poll. It grows while the desk is quiet, but not during an outage.
func (m *Model) pause() time.Duration {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.behind {
		return pollInterval
	}
	return min(max(time.Since(m.activeAt)/5, pollInterval), quietInterval)
}

func (m *Model) noteActivity() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.activeAt = time.Now()
}

func (m *Model) swapPass(next chan struct{}) (previous chan struct{}) {
	m.mu.Lock()
	defer m.mu.Unlock()
	previous, m.nextPass = m.nextPass, next
	return previous
}

func (m *Model) setBehind(behind bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.behind = behind
}

// Behind reports whether the model is known to lag, because the log is unavailable or there is a backlog.
func (m *Model) Behind() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.behind
}

// Wake makes Run look for changes without waiting for its next poll.
func (m *Model) Wake() {
	m.noteActivity()
	select {
	case m.wake <- struct{}{}:
	default:
	}
}

// CatchUp waits up to a second for Run to apply the latest changes, so that a list reflects the user's last action.
// It returns immediately if Behind reports an outage or a backlog.
func (m *Model) CatchUp(ctx context.Context) {
	m.mu.Lock()
	pass, behind := m.nextPass, m.behind
	m.mu.Unlock()
	m.Wake()
	if pass == nil || behind {
		return
	}
	select {
	case <-pass:
	case <-ctx.Done():
	case <-time.After(catchUpTimeout):
	}
}
