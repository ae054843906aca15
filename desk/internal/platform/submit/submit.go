package submit

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/url"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
)

// Config lists the dependencies of a Service.
type Config struct {
	DB          *store.DB
	Log         *logclient.Client
	Jobs        *jobs.Queue
	Attachments *attachments.Service
	Origin      string // origin of the log

	// Signer returns the record key of an account. It fails for a closed account.
	Signer func(tx *store.Tx, account int64) (certs.Signer, error)

	// OnAccepted is called with the vehicle of each accepted record, before Await reports the acceptance.
	OnAccepted func(vehicle string)
}

// Service signs, stores and submits records.
type Service struct{ cfg Config }

// New returns a service and registers its submission job.
func New(cfg Config) *Service {
	s := &Service{cfg: cfg}
	cfg.Jobs.Handle(submitJob, s.submitPending)
	return s
}

// Change describes one submitted form.
type Change struct {
	// FormID comes from drafts.NewID. A form with several steps appends "/" and the name of the step.
	FormID string
	By     authz.Principal
	Path   string // page that shows the outcome, or lets the user correct a refusal

	// Input, if set, distinguishes a repeated request from a different one with the same form ID.
	Input url.Values

	Action  string // see audit.Event
	Subject string // see audit.Event
	Detail  string // see audit.Event
}

func (c Change) fingerprint() string {
	if c.Input == nil {
		return ""
	}
	return fmt.Sprintf("%x", sha256.Sum256([]byte(c.Input.Encode())))
}

// Commit runs the write callback in one transaction. The callback changes the database and signs records.
//
// If the form was committed before, the callback is not called. The result is then nil for a repeated request,
// drafts.ErrSubmitted if the input differs, and drafts.ErrInvalidForm if the form belongs to another account.
func (s *Service) Commit(ctx context.Context, change Change, write func(*Writer) error) error {
	return s.Transact(ctx, func(tx *Tx) error { return tx.Apply(change, write) })
}

// Transact is the general form of Commit, for a service that must read the database to decide which changes to apply.
func (s *Service) Transact(ctx context.Context, run func(*Tx) error) error {
	zone := s.cfg.Log.Zone(ctx) // may need the network, so it precedes the transaction
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error { return run(&Tx{Tx: tx, Zone: zone, service: s}) })
}

// Apply adds one change to the transaction, as described at Service.Commit.
func (tx *Tx) Apply(change Change, write func(*Writer) error) error {
	if err := change.By.Require(authz.SignRecords); err != nil {
		return err
	}
	if !drafts.ValidID(baseID(change.FormID)) {
		return drafts.ErrInvalidForm
	}
	if repeated, err := Repeated(tx.Tx, change); repeated || err != nil {
		return err
	}
	err := tx.Exec(`INSERT INTO submissions (form_id, account, path, fingerprint) VALUES (?, ?, ?, ?)`,
		change.FormID, change.By.Account, change.Path, change.fingerprint())
	if err != nil {
		return err
	}
	if err := write(&Writer{Tx: tx.Tx, zone: tx.Zone, service: tx.service, change: change}); err != nil {
		return err
	}
	return audit.Record(tx.Tx, audit.Event{
		Account: change.By.Account, Action: change.Action, Subject: change.Subject, Detail: change.Detail,
	})
}

// Repeated reports whether the same change was committed before. It returns the same errors as Service.Commit.
func Repeated(tx *store.Tx, change Change) (bool, error) {
	var account int64
	var fingerprint string
	err := tx.Get(`SELECT account, fingerprint FROM submissions WHERE form_id = ?`, change.FormID).
		Scan(&account, &fingerprint)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return false, nil
	case err != nil:
		return false, err
	case account != change.By.Account:
		return false, drafts.ErrInvalidForm
	case change.Input != nil && fingerprint != change.fingerprint():
		return false, drafts.ErrSubmitted
	}
	return true, nil
}

// Check asks a node whether the log would accept an entry, and with which warnings. It ignores the entry's
// attachments, letters and amounts, and stores nothing.
func (s *Service) Check(ctx context.Context, by authz.Principal, entry Entry) (*client.CheckedRecord, error) {
	if err := by.Require(authz.SignRecords); err != nil {
		return nil, err
	}
	now := s.cfg.DB.Now().In(s.cfg.Log.Zone(ctx))
	text, err := s.recordText(by, entry, drafts.NewID(now), now)
	if err != nil {
		return nil, err
	}
	note, err := store.Read(ctx, s.cfg.DB, func(tx *store.Tx) ([]byte, error) {
		return s.sign(tx, by.SigningAccount(), text)
	})
	if err != nil {
		return nil, err
	}
	return s.cfg.Log.Check(ctx, note)
}
