package receipts

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/receipt"
)

// Config holds the dependencies of a Service.
type Config struct {
	DB     *store.DB
	Log    *logclient.Client
	Origin string // origin of the log
	Signer func(tx *store.Tx, account int64) (certs.Signer, error)
	Logger *slog.Logger
}

// Service anchors events and issues their receipts.
type Service struct {
	cfg Config

	mu         sync.Mutex // held while anchoring
	reconciled bool       // the database has been compared with the log since the desk started
}

// New returns a service.
func New(cfg Config) *Service { return &Service{cfg: cfg} }

var errErased = i18n.NewError("document_erased", i18n.M("receipts.erased"))

// Event is an audit event for which a receipt can be issued.
type Event struct {
	ID     int64
	At     time.Time
	Action string

	customer int64
	content  string
	salt     []byte
	// anchor is 0 until the event belongs to a batch, and sequence is 0 until that batch is anchored.
	anchor, sequence int64
}

// Facts returns the event's content as the receipt states it.
func (e Event) Facts() []receipt.Fact { return receipt.DecodeEvent(e.content) }

// Anchored reports whether the desk has verified that the event's anchor is on the log.
func (e Event) Anchored() bool { return e.sequence != 0 }

func (e Event) visibleTo(by authz.Principal) bool {
	switch kind, _, _ := strings.Cut(e.Action, "."); {
	case e.customer == 0:
		return by.Can(authz.ViewAudit)
	case kind == "handover":
		return by.CanForClient(e.customer, authz.ManageFlows, authz.UsePortal)
	case kind == "invoice" || kind == "payment" || kind == "fleet":
		return by.CanForClient(e.customer, authz.ManageBilling, authz.ViewInvoices)
	}
	return by.CanForClient(e.customer, authz.ManageBilling, authz.UsePortal)
}

const (
	// leafCustomer gives a merged record's consents and hand-overs to the retained record, but not its invoices.
	leafCustomer = `coalesce((SELECT merged_into FROM customers WHERE id = l.customer
		AND (action GLOB 'consent.*' OR action GLOB 'handover.*')), l.customer)`
	leafColumns = "event, at, action, " + leafCustomer + ", content, l.salt, coalesce(anchor, 0), coalesce(sequence, 0)"
	leafTables  = "event_leaves l JOIN audit_events e ON e.id = event LEFT JOIN anchors a ON a.id = anchor"
)

func scanLeaf(row store.Row) (e Event, err error) {
	err = row.Scan(&e.ID, &e.At, &e.Action, &e.customer, &e.content, &e.salt, &e.anchor, &e.sequence)
	return e, err
}

// Get returns an event, or store.ErrNotFound if the user may not see it.
func (s *Service) Get(ctx context.Context, by authz.Principal, id int64) (Event, error) {
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (Event, error) {
		event, err := store.One(tx, scanLeaf, `SELECT `+leafColumns+` FROM `+leafTables+` WHERE event = ?`, id)
		switch {
		case err != nil:
			return Event{}, err
		case !event.visibleTo(by):
			return Event{}, store.ErrNotFound
		case event.content == "":
			return Event{}, errErased
		}
		return event, nil
	})
}

// List returns a page of all events that have a receipt, newest first.
func (s *Service) List(ctx context.Context, by authz.Principal, after string) (store.Page[Event], error) {
	if err := by.Require(authz.ViewAudit); err != nil {
		return store.Page[Event]{}, err
	}
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (store.Page[Event], error) {
		return store.List(tx, scanLeaf, store.Query{
			Select: leafColumns, From: leafTables, Where: "content <> ''",
			Key: []string{"event"}, Descending: true, After: after,
		})
	})
}

// File returns the receipt for an event. It first anchors the event if necessary. It fails while the log is
// unavailable.
func (s *Service) File(ctx context.Context, by authz.Principal, id int64) ([]byte, error) {
	event, err := s.Get(ctx, by, id)
	if err == nil && !event.Anchored() {
		if err = s.Anchor(ctx); err == nil {
			event, err = s.Get(ctx, by, id)
		}
	}
	if err != nil {
		return nil, err
	}
	file := receipt.Receipt{Event: event.content, EventSalt: event.salt}
	var hashes receipt.Batch
	err = s.cfg.DB.View(ctx, func(tx *store.Tx) (err error) {
		if err := tx.Get(`SELECT salt FROM anchors WHERE id = ?`, event.anchor).Scan(&file.AnchorSalt); err != nil {
			return err
		}
		hashes, err = store.All(tx, store.Column[[]byte],
			`SELECT hash FROM event_leaves WHERE anchor = ? ORDER BY event`, event.anchor)
		return err
	})
	if err != nil {
		return nil, err
	}
	leaf := receipt.LeafHash(event.salt, event.content)
	index := slices.IndexFunc(hashes, func(hash []byte) bool { return bytes.Equal(hash, leaf) })
	if index < 0 {
		return nil, fault.New("desk_storage", store.FileName, fmt.Sprintf("event %d does not match its hash", id))
	}
	proved, err := s.fetch(ctx, event.sequence, containing(hashes.Commitment(file.AnchorSalt)))
	if err != nil {
		return nil, err
	}
	file.Index, file.Size = uint64(index), uint64(len(hashes))
	file.Path, file.AnchorProof = hashes.Path(index), proved.file
	return file.Bytes(), nil
}

// Warnings lists the problems with anchoring that staff should know about.
func (s *Service) Warnings(ctx context.Context, by authz.Principal) (warnings []i18n.Message, err error) {
	if err := by.Require(authz.ManageBilling); err != nil {
		return nil, err
	}
	const gapShownFor, lateAfter = 30 * 24 * time.Hour, 2 * time.Minute
	var gap Gap
	var waitingSince time.Time
	err = s.cfg.DB.View(ctx, func(tx *store.Tx) error {
		if gap, err = LastGap(tx); err != nil {
			return err
		}
		return tx.Get(`SELECT min(at) FROM audit_events WHERE id = 1 + (` + selectLastAnchoredEvent + `)`).
			Scan(&waitingSince)
	})
	now := s.cfg.DB.Now()
	if now.Sub(gap.FoundAt) < gapShownFor {
		warnings = append(warnings, i18n.M("receipts.gap", "first", gap.First, "last", gap.Last))
	}
	if _, err := s.signingAccount(ctx); errors.Is(err, errNoKey) {
		warnings = append(warnings, errNoKey.Message)
	} else if !waitingSince.IsZero() && now.Sub(waitingSince) > lateAfter {
		warnings = append(warnings, i18n.M("receipts.late", "time", waitingSince))
	}
	return warnings, err
}
