package api

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/limits"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

const (
	maxOwnBatch   = 200             // maximum number of records that the node signs and submits together
	readsInterval = 2 * time.Second // how long reads are collected before they are submitted
	readsRetry    = 5 * time.Second // delay after a failure
)

// readLogger writes an access.read record for reads that needed no grant, at most once per member, vehicle and day.
// A request waits only until its read is saved on this node's disk. The record is submitted later, so reading works
// without a quorum.
type readLogger struct {
	memberSigner // used only by the goroutine that calls run
	queue        *readQueue
	interval     time.Duration
	wake         chan struct{}
	rejected     atomic.Int64 // number of reads that a full queue has rejected since the last warning
	start        atomic.Pointer[loggingStart]
}

// loggingStart is the result of readsSince for the governance history that ends with a given entry.
type loggingStart struct {
	latest verify.Entry
	since  int64
}

func newReadLogger(srv *Server, interval time.Duration) *readLogger {
	queue, err := openReadQueue(filepath.Join(srv.Dir, readsFile))
	if err != nil {
		srv.Log.Warn("cannot load pending read records", "err", err)
	}
	return &readLogger{memberSigner: memberSigner{srv: srv}, queue: queue, interval: cmp.Or(interval, readsInterval), wake: make(chan struct{}, 1)}
}

// hasReads reports whether a vehicle has an access history. Vehicles with a short chassis number do not.
func hasReads(vehicle string) bool { return !strings.HasPrefix(vehicle, "vehicle/short/") }

// enqueue saves the reads that needed no grant and are not on the log yet.
func (l *readLogger) enqueue(readings []*reading) error {
	if !l.srv.enabled(fsm.AccessRead) {
		return nil
	}
	var reads []pendingRead
	for _, rd := range readings {
		if rd.right == "" || len(rd.used) > 0 || !hasReads(record.VehicleSubject(rd.on.VIN)) {
			continue
		}
		r := pendingRead{VIN: rd.on.VIN, Right: rd.right, Size: rd.size, At: l.srv.Now().UTC()}
		if rd.reader.Node != nil {
			r.Member = rd.reader.Node.Member
		} else {
			r.Member = rd.reader.Member.Name
		}
		logged, err := rd.view.State(r.key())
		if err != nil {
			return err
		}
		if logged == nil {
			reads = append(reads, r)
		}
	}
	err := l.queue.add(reads...)
	if errors.Is(err, errTooManyReads) {
		l.rejected.Add(int64(len(reads)))
	}
	return err
}

// submitNow makes the logger submit the queued reads without waiting for the end of the current interval.
func (l *readLogger) submitNow() {
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

// run submits queued reads until ctx ends.
func (l *readLogger) run(ctx context.Context) {
	delay, lastCode := l.interval, ""
	for {
		select {
		case <-ctx.Done():
			return
		case <-l.wake:
		case <-time.After(delay):
		}
		if n := l.rejected.Swap(0); n > 0 {
			l.srv.Log.Warn("the queue of read records is full", "reads", n)
		}
		err := l.submitAll(ctx)
		if err == nil {
			delay, lastCode = l.interval, ""
			continue
		}
		if fault.Code(err) != lastCode && ctx.Err() == nil {
			l.srv.Log.Warn("cannot submit pending read records yet", "waiting", l.srv.ReadsWaiting(), "err", err)
		}
		delay, lastCode = max(l.interval, readsRetry), fault.Code(err)
	}
}

func (l *readLogger) submitAll(ctx context.Context) error {
	for batch := range slices.Chunk(l.queue.list(), maxOwnBatch) {
		finished, err := l.submit(ctx, batch)
		if err := l.queue.remove(finished); err != nil {
			l.srv.Log.Warn("cannot save pending read records", "err", err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// retryableRefusals lists the error codes after which a read stays queued. The log may accept such a read later, for
// example after the member's key or the log's rules have changed.
var retryableRefusals = []string{
	"suspended", "key_unknown", "key_early", "key_revoked", "signature", "future", "not_allowed",
}

// submit logs a batch of reads, skipping any that are already on the log. It returns the reads that can leave the queue.
func (l *readLogger) submit(ctx context.Context, batch []pendingRead) (finished []pendingRead, err error) {
	var due []pendingRead
	err = l.srv.Heads.View(func(h *heads.Head) error {
		for _, r := range batch {
			switch logged, err := h.View.State(r.key()); {
			case err != nil:
				return err
			case logged != nil:
				finished = append(finished, r)
			default:
				due = append(due, r)
			}
		}
		return nil
	})
	if err != nil || len(due) == 0 {
		return finished, err
	}
	if err := l.identify(); err != nil || l.signer == nil {
		return finished, cmp.Or(err, error(heads.ErrNone)) // the node is not registered yet
	}
	notes := make([][]byte, len(due))
	for i := range due {
		if notes[i], err = l.sign(due[i]); err != nil {
			return finished, err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, AnswerTimeout)
	defer cancel()
	answer, err := l.srv.Accept(ctx, l.member, notes)
	if err != nil {
		return finished, err
	}
	for i, a := range answer.Records {
		switch {
		case a.Error != nil && slices.Contains(retryableRefusals, a.Error.Code):
			// Reload the signing key next time, because the member may have rotated it.
			l.signer = nil
			err = cmp.Or(err, error(fault.New(a.Error.Code, "", a.Error.Error)))
			continue
		case a.Error != nil && a.Error.Code != "read_twice" && a.Error.Code != "id_reused":
			l.srv.Log.Warn("dropped record of a read without a grant",
				"vehicle", due[i].VIN, "member", due[i].Member, "code", a.Error.Code, "err", a.Error.Error)
		}
		finished = append(finished, due[i])
	}
	return finished, err
}

// sign creates the access.read record. Deriving its ID from the member, vehicle and day prevents duplicates.
func (l *readLogger) sign(r pendingRead) ([]byte, error) {
	if now := l.srv.Now().UTC(); r.At.After(now) {
		// The clock was ahead at the time of the read. Use the current time, because the log refuses future events.
		r.At = now
	}
	h := sha256.Sum256([]byte("milepost/access-read-id@v1\n" + r.key()))
	day := r.At.Truncate(24 * time.Hour)
	text, err := record.Draft{
		Author: l.member, Origin: l.srv.Origin, Type: fsm.AccessRead, Subjects: []string{"access/" + r.VIN},
		ID: record.FormatUUID(record.UUIDv7(day.UnixMilli(), [16]byte(h[:16]))), Captured: record.FormatUTC(l.srv.Now()), EventTime: record.FormatUTC(r.At), Precision: "second",
		Body: jcs.Make(jcs.Field{Name: "member", Value: jcs.Text(r.Member)}, jcs.Field{Name: "right", Value: jcs.Text(r.Right)},
			jcs.Field{Name: "size", Value: jcs.Number(int64(r.Size))}),
	}.Text()
	if err != nil {
		return nil, err
	}
	return record.Sign(text, l.signer)
}

// since is like readsSince, but parses the governance records only after they have changed.
func (l *readLogger) since(view *log.View) (int64, error) {
	entries, err := view.History(record.Governance)
	if err != nil || len(entries) == 0 {
		return 0, err
	}
	latest := entries[len(entries)-1]
	if known := l.start.Load(); known != nil && known.latest == latest {
		return known.since, nil
	}
	since, err := readsSince(view)
	if err == nil {
		l.start.Store(&loggingStart{latest, since})
	}
	return since, err
}

// readsSince returns the log time, in milliseconds, at which the rules most recently enabled access.read records. It
// returns 0 if those records are currently disabled.
func readsSince(view *log.View) (since int64, err error) {
	err = fsm.EachRecord(view, record.Governance, func(e verify.Entry, r *record.Record) error {
		rules := r.Body
		if r.Type == rectype.LogGenesis {
			rules = rules.Get("rules")
		}
		switch {
		case !rules.Has("types"): // this governance record does not publish rules
		case !limits.TypeEnabled(limits.RulesOf(rules), fsm.AccessRead):
			since = 0
		case since == 0:
			since = e.Time
		}
		return nil
	})
	if err != nil {
		return 0, fmt.Errorf("find the start of read logging: %w", err)
	}
	return since, nil
}

// ReadsWaiting returns the number of reads that are not on the log yet.
func (srv *Server) ReadsWaiting() int { return len(srv.reads.queue.list()) }
