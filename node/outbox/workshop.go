package outbox

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
)

// WorkshopConfig configures a Workshop.
type WorkshopConfig struct {
	Queue  *Queue
	Log    Log
	Signer func() (certs.Signer, error) // returns the member's current record key
	Origin string
	Member string
	Zone   *time.Location // time zone for event times that have no UTC offset
	// Hashes lists a vehicle's leaf hashes. If it is nil, requests cannot use abbreviated hashes.
	Hashes func(subject string) ([]string, error)
	Now    func() time.Time
	Logger *slog.Logger

	Listener net.Listener  // see Listen; nil disables the endpoint
	Token    string        // bearer token that callers must send; see ReadToken
	Wait     time.Duration // how long a POST waits for the log; 0 means DefaultWait
	Folder   string        // watched folder; "" for none
	Poll     time.Duration // interval between scans of Folder; 0 means DefaultPoll
}

// Defaults of WorkshopConfig.
const (
	DefaultWait = 5 * time.Second
	DefaultPoll = 2 * time.Second
)

const (
	retryFirst    = time.Second // delay after a failed flush; doubles each time
	retryLast     = 30 * time.Second
	flushInterval = 5 * time.Second // periodic flushes pick up records that other processes have queued
)

// Workshop signs, queues and submits records on behalf of workshop systems that cannot sign.
type Workshop struct {
	cfg    WorkshopConfig
	wake   chan struct{} // signals that a record was queued
	signMu sync.Mutex    // held from the lookup of a token until its record has been signed

	mu      sync.Mutex
	settled chan struct{} // closed and replaced whenever records are acknowledged or refused

	folder folder
}

// NewWorkshop returns a Workshop. Call Run to start it.
func NewWorkshop(cfg WorkshopConfig) (*Workshop, error) {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Wait == 0 {
		cfg.Wait = DefaultWait
	}
	if cfg.Poll == 0 {
		cfg.Poll = DefaultPoll
	}
	w := &Workshop{cfg: cfg, wake: make(chan struct{}, 1), settled: make(chan struct{})}
	return w, w.openFolder()
}

// Run serves the endpoint, watches the folder and submits records until ctx is cancelled or the endpoint fails.
func (w *Workshop) Run(ctx context.Context) error {
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { w.sendAll(ctx); return nil })
	if w.cfg.Folder != "" {
		g.Go(func() error { w.watch(ctx); return nil })
	}
	if w.cfg.Listener != nil {
		g.Go(func() error { return w.serve(ctx) })
	}
	return g.Wait()
}

// sendAll flushes the queue periodically and whenever it is woken.
func (w *Workshop) sendAll(ctx context.Context) {
	retry, lastError := retryFirst, ""
	for ctx.Err() == nil {
		next := flushInterval
		_, err := w.cfg.Queue.Flush(ctx, w.cfg.Log, FlushOptions{Settled: w.onSettled})
		switch code := fault.Code(err); {
		case ctx.Err() != nil:
			return
		case err == nil:
			retry = retryFirst
			if lastError != "" {
				w.cfg.Logger.Info("the outbox is empty again")
			}
			lastError = ""
		default:
			if code != lastError {
				w.cfg.Logger.Warn("cannot flush the outbox", "dir", w.cfg.Queue.Dir(), "err", err)
			}
			lastError, next, retry = code, retry, min(2*retry, retryLast)
		}
		select {
		case <-ctx.Done():
		case <-w.wake:
		case <-time.After(next):
		}
	}
}

// Send queues signed records and returns their states after the log has responded or the wait has timed out. Run
// must be running.
func (w *Workshop) Send(ctx context.Context, notes ...[]byte) (items []Item, err error) {
	hashes, err := w.cfg.Queue.Add(notes...)
	if err != nil {
		return nil, err
	}
	w.Wake()
	for _, h := range hashes {
		it, err := w.await(ctx, h)
		if err != nil {
			return nil, err
		}
		items = append(items, it)
	}
	return items, nil
}

// Again flushes the queue, including refused records.
func (w *Workshop) Again(ctx context.Context) error {
	for {
		_, err := w.cfg.Queue.Flush(ctx, w.cfg.Log, FlushOptions{Again: true, Settled: w.onSettled})
		if fault.Code(err) != "outbox_busy" {
			return err
		}
		select { // Run is already flushing, so wait and retry
		case <-ctx.Done():
			return err
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// Wake makes Run flush the queue immediately.
func (w *Workshop) Wake() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

func (w *Workshop) onSettled(items []Item) {
	for _, it := range items {
		if it.State == Refused {
			w.cfg.Logger.Warn("queued record refused", "leaf_hash", it.LeafHash, "code", it.Error.Code, "reason", it.Error.Error)
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	close(w.settled)
	w.settled = make(chan struct{})
}

// answers returns a channel that is closed the next time that records are acknowledged or refused.
func (w *Workshop) answers() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.settled
}

// invalidRequest marks an error that the request caused. After any other error, the same request can be retried.
type invalidRequest struct{ error }

func (u invalidRequest) Unwrap() error { return u.error }

// request stores the record that was signed for an idempotency token. The request is saved to disk before the record
// is queued, so a retry after a crash gets the same record.
type request struct {
	Asked string `json:"asked"` // SHA-256 of the unsigned record
	Note  string `json:"note"`
}

// signOnce signs a record at most once per token, queues it and returns its leaf hash. It fails with idempotency_key
// if the token was used for a different record.
func (w *Workshop) signOnce(token string, data []byte) (leafHash string, err error) {
	w.signMu.Lock()
	defer w.signMu.Unlock()
	q := w.cfg.Queue
	asked := fmt.Sprintf("%x", sha256.Sum256(data))
	path := q.path(requestsDir, fmt.Sprintf("%x", sha256.Sum256([]byte(token)))+answerSuffix)
	note, err := q.signed(path, asked)
	if errors.Is(err, fs.ErrNotExist) {
		note, err = w.sign(path, asked, data)
	}
	if err != nil {
		return "", err
	}
	// An interrupted earlier attempt may have written the file without syncing the directory.
	if err := q.disk.syncDir(q.path(requestsDir)); err != nil {
		return "", err
	}
	leafHash = hashOf(note)
	if q.has(refusedDir, leafHash+recordSuffix) {
		return leafHash, nil // a refused record is queued again only at a user's request
	}
	if _, err := q.Add(note); err != nil {
		return "", err
	}
	w.Wake()
	return leafHash, nil
}

// signed returns the record that was signed for a token, or fs.ErrNotExist.
func (q *Queue) signed(path, asked string) ([]byte, error) {
	text, err := q.disk.read(path, maxRecordFile)
	if err != nil {
		return nil, err
	}
	var r request
	if err := json.Unmarshal(text, &r); err != nil {
		return nil, damaged(path).Because(err)
	}
	if r.Asked != asked {
		return nil, invalidRequest{fault.New("idempotency_key", "", "this key was already used for a different record").
			WithHint("use a new key for each record, and reuse a key only to retry the same request")}
	}
	if _, err := q.cfg.Check([]byte(r.Note)); err != nil {
		return nil, damaged(path).Because(err)
	}
	return []byte(r.Note), nil
}

// sign signs and stores the record for a new token.
func (w *Workshop) sign(path, asked string, data []byte) ([]byte, error) {
	text, err := w.draft(data)
	if err != nil {
		return nil, invalidRequest{err}
	}
	signer, err := w.cfg.Signer()
	if err != nil {
		return nil, err
	}
	note, err := record.Sign(text, signer)
	if err != nil {
		return nil, invalidRequest{err}
	}
	if _, err := w.cfg.Queue.cfg.Check(note); err != nil {
		return nil, err
	}
	kept, err := json.Marshal(request{asked, string(note)})
	if err != nil {
		return nil, err
	}
	return note, put(w.cfg.Queue.disk, path, kept)
}
