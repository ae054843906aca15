package receipts

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/receipt"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify"
)

// history holds the verified anchors that the log has for one sequence number. There can be several if a submission
// was repeated.
type history struct {
	file    []byte
	anchors []verify.Result
}

func (h history) exists() bool { return len(h.anchors) > 0 }

func containing(commitment string) func(history) bool {
	return func(h history) bool { return receipt.FindAnchor(h.anchors, commitment) != nil }
}

func (s *Service) subject(sequence int64) string {
	return fmt.Sprintf("anchor/%s/%d", s.cfg.Log.Name(), sequence)
}

// fetch tries each node until one returns a history that verifies and satisfies the given predicate. If the
// predicate is nil, an empty history is acceptable. In that case fetch uses a linearisable read, because a lagging
// node could wrongly report the history as empty.
func (s *Service) fetch(ctx context.Context, sequence int64, expected func(history) bool) (history, error) {
	policy, err := s.cfg.Log.Policy()
	if err != nil {
		return history{}, err
	}
	subject := s.subject(sequence)
	target := client.HistoryPath(subject) + "/proof"
	if expected == nil {
		target += "?consistency=strict"
	}
	return logclient.CallForProof(ctx, s.cfg.Log, func(ctx context.Context, node *client.Client) (history, error) {
		file, err := node.Get(ctx, target)
		if fault.Code(err) == "not_found" { // the node runs an older version that lacks this API route
			return history{}, fault.New("unknown_type", node.Address, "the node does not support "+rectype.AuditAnchor)
		}
		if err != nil {
			return history{}, err
		}
		report := verify.Verify(file, verify.Options{Policy: policy, Subject: subject, Now: s.cfg.DB.Now()})
		found := history{file: file, anchors: report.Results}
		if !report.Verified || expected != nil && !expected(found) {
			return history{}, fault.New("behind", node.Address, "the node sent no valid proof of "+subject)
		}
		return found, nil
	})
}

// reconcile compares the database with the log at start-up, because either may have been restored from a backup. If
// a log recovery has lost anchors, their batches become pending again.
func (s *Service) reconcile(ctx context.Context) error {
	known, err := s.number(ctx, selectLastSequence)
	if err != nil {
		return err
	}
	last, err := s.lastOnLog(ctx, max(known-1, 0))
	if err == nil && last < known {
		last, err = s.lastOnLog(ctx, 0)
	}
	if err != nil {
		return err
	}
	err = s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		return errors.Join(
			tx.Exec(`UPDATE anchors SET sequence = NULL WHERE sequence > ?`, last),
			tx.Exec(`DELETE FROM anchor_gaps WHERE last_sequence > ?`, last),
		)
	})
	if err == nil {
		_, err = s.catchUp(ctx)
	}
	s.reconciled = err == nil
	return err
}

// catchUp updates the database with any anchors on the log that are newer than the last anchor it knows. It returns
// the last sequence number in use.
func (s *Service) catchUp(ctx context.Context) (int64, error) {
	for {
		last, err := s.number(ctx, selectLastSequence)
		if err != nil {
			return 0, err
		}
		next, err := s.fetch(ctx, last+1, nil)
		if err != nil || !next.exists() {
			return last, err
		}
		pending, err := store.Read(ctx, s.cfg.DB, oldestPending)
		if err != nil {
			return 0, err
		}
		if containing(pending.commitment)(next) {
			err = s.confirm(ctx, pending, last+1)
		} else {
			err = s.recordGap(ctx, last+1)
		}
		if err != nil {
			return 0, err
		}
	}
}

// lastOnLog returns the last sequence number that is in use on the log, searching upwards from the given number.
// Sequence numbers are consecutive, so it can use an exponential search.
func (s *Service) lastOnLog(ctx context.Context, last int64) (int64, error) {
	for step := int64(1); step > 0; {
		found, err := s.fetch(ctx, last+step, nil)
		switch {
		case err != nil:
			return 0, err
		case found.exists():
			last, step = last+step, step*2
		default:
			step /= 2
		}
	}
	return last, nil
}

func (s *Service) recordGap(ctx context.Context, first int64) error {
	last, err := s.lastOnLog(ctx, first)
	if err != nil {
		return err
	}
	s.cfg.Logger.Warn("the log has anchors that this database lacks; it was restored from stale data",
		"first", first, "last", last)
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		return errors.Join(
			tx.Exec(`INSERT INTO anchor_gaps (first_sequence, last_sequence, found_at) VALUES (?, ?, ?)`,
				first, last, tx.Now()),
			audit.Record(tx, audit.Event{Action: "anchors.gap", Detail: fmt.Sprintf("%d-%d", first, last)}),
		)
	})
}

// Gap is a range of anchors that are on the log, but whose events are missing from the database.
type Gap struct {
	First, Last int64
	FoundAt     time.Time
}

// LastGap returns the most recent gap, or the zero Gap.
func LastGap(tx *store.Tx) (gap Gap, err error) {
	err = tx.Get(`SELECT first_sequence, last_sequence, found_at FROM anchor_gaps ORDER BY last_sequence DESC`).
		Scan(&gap.First, &gap.Last, &gap.FoundAt)
	if errors.Is(err, store.ErrNotFound) {
		return gap, nil
	}
	return gap, err
}
