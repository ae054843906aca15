package receipts

import (
	"context"
	"errors"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

var errNoKey = i18n.NewError("key_unknown", i18n.M("receipts.no_key"))

// AnchorIfPossible is like Anchor, but does nothing while no account has a registered key.
func (s *Service) AnchorIfPossible(ctx context.Context) error {
	if err := s.Anchor(ctx); !errors.Is(err, errNoKey) {
		return err
	}
	return nil
}

// Anchor returns once the log has an anchor for every event that was recorded before the call.
func (s *Service) Anchor(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	account, err := s.signingAccount(ctx)
	if err != nil {
		return err
	}
	target, err := s.number(ctx, `SELECT coalesce(max(id), 0) FROM audit_events`)
	if err != nil {
		return err
	}
	if !s.reconciled {
		if err := s.reconcile(ctx); err != nil {
			return err
		}
	}
	for {
		anchored, err := s.number(ctx, selectLastAnchoredEvent)
		if err != nil || anchored >= target {
			return err
		}
		if err := s.anchorBatch(ctx, account); err != nil {
			return err
		}
	}
}

const (
	selectLastAnchoredEvent = `SELECT coalesce(max(event), 0) FROM event_leaves
		WHERE anchor = (SELECT id FROM anchors WHERE sequence IS NOT NULL ORDER BY sequence DESC LIMIT 1)`
	selectLastSequence = `SELECT max((SELECT coalesce(max(sequence), 0) FROM anchors),
		(SELECT coalesce(max(last_sequence), 0) FROM anchor_gaps))`
)

func (s *Service) number(ctx context.Context, query string) (int64, error) {
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (int64, error) { return store.Value[int64](tx, query) })
}

// signingAccount returns the account that signs anchors. This is the same account that signs for portal users.
func (s *Service) signingAccount(ctx context.Context) (account int64, err error) {
	var publicKey string
	err = s.cfg.DB.View(ctx, func(tx *store.Tx) error {
		return tx.Get(`SELECT id, public_key FROM accounts WHERE role = ? AND key_revoked = 0 ORDER BY id`,
			authz.PortalKey).Scan(&account, &publicKey)
	})
	if errors.Is(err, store.ErrNotFound) {
		return 0, errNoKey
	}
	// During an outage the cached keys may be stale, so do not report the key as unregistered. The next request
	// reports the outage instead.
	if err == nil && !s.cfg.Log.Registered(ctx, publicKey)[0] && !s.cfg.Log.Offline() {
		return 0, errNoKey
	}
	return account, err
}

// batch is a row of the anchors table.
type batch struct {
	id         int64
	commitment string
}

// oldestPending returns the oldest batch whose anchor is not yet proved to be on the log, or the zero batch.
func oldestPending(tx *store.Tx) (b batch, err error) {
	err = tx.Get(`SELECT id, commitment FROM anchors WHERE sequence IS NULL ORDER BY id`).Scan(&b.id, &b.commitment)
	if errors.Is(err, store.ErrNotFound) {
		return b, nil
	}
	return b, err
}

// anchorBatch submits the anchor for the oldest pending batch. If no batch is pending, it first creates a batch from
// the new events.
func (s *Service) anchorBatch(ctx context.Context, account int64) error {
	// An earlier attempt may have reached the log although its response was lost.
	last, err := s.catchUp(ctx)
	if err != nil {
		return err
	}
	var pending batch
	err = s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		if pending, err = oldestPending(tx); err != nil || pending.id != 0 {
			return err
		}
		if err := closeBatch(tx); err != nil {
			return err
		}
		pending, err = oldestPending(tx)
		return err
	})
	if err != nil || pending.id == 0 {
		return err
	}
	note, err := s.sign(ctx, account, last+1, pending.commitment)
	if err != nil {
		return err
	}
	err = s.cfg.Log.Do(ctx, func(ctx context.Context, node *client.Client) error {
		_, err := node.Submit(ctx, note)
		return err
	})
	if err != nil {
		return err
	}
	if _, err := s.fetch(ctx, last+1, containing(pending.commitment)); err != nil {
		return err
	}
	return s.confirm(ctx, pending, last+1)
}

func (s *Service) confirm(ctx context.Context, b batch, sequence int64) error {
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		return tx.Exec(`UPDATE anchors SET sequence = ? WHERE id = ?`, sequence, b.id)
	})
}

func (s *Service) sign(ctx context.Context, account, sequence int64, commitment string) ([]byte, error) {
	body := jcs.Make().With("commitment", jcs.Text(commitment)).With("sequence", jcs.Number(sequence))
	if sequence > 1 {
		previous, err := s.fetch(ctx, sequence-1, history.exists)
		if err != nil {
			return nil, err
		}
		body = body.With("previous", jcs.Text(verify.Hex(previous.anchors[0].Hash)))
	}
	now := s.cfg.DB.Now()
	draft := record.Draft{
		Actor: strconv.FormatInt(account, 10), Author: s.cfg.Log.Name(), Origin: s.cfg.Origin, ID: drafts.NewID(now),
		Type: rectype.AuditAnchor, Subjects: []string{s.subject(sequence)}, Body: body,
		Captured: record.FormatUTC(now), EventTime: record.FormatUTC(now), Precision: "second",
	}
	text, err := draft.Text()
	if err != nil {
		return nil, err
	}
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) ([]byte, error) {
		signer, err := s.cfg.Signer(tx, account)
		if err != nil {
			return nil, err
		}
		return record.Sign(text, signer)
	})
}
