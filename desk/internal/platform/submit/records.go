package submit

import (
	"context"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// State is the log's response to a record. Its values are stored.
type State string

// The states of a record.
const (
	Pending  State = "pending"
	Accepted State = "accepted"
	Refused  State = "refused"
)

// Record is a record that the desk has signed.
type Record struct {
	ID       int64  // position in signing order; unlike Leaf, it is unchanged after a log recovery
	Leaf     string // leaf hash in hex
	FormID   string
	Path     string // see Change.Path
	Account  int64
	Type     string
	Vehicle  string
	SignedAt time.Time
	State    State
	LogIndex *int64            // set for accepted records, but may be nil for migrated ones
	Refusal  *client.ErrorBody // set if refused
	Note     []byte
}

const (
	columns = "r.id, r.leaf, r.form_id, s.path, r.account, r.type, r.vehicle, r.signed_at, r.state, r.log_index, " +
		"r.refusal, r.note"
	tables        = "records r JOIN submissions s ON s.form_id = r.form_id"
	selectRecords = "SELECT " + columns + " FROM " + tables

	// inState repeats the condition of the partial index records_outstanding, so that SQLite uses it.
	inState = "r.state <> 'accepted' AND r.state = ?"
)

func scan(row store.Row) (r Record, err error) {
	err = row.Scan(&r.ID, &r.Leaf, &r.FormID, &r.Path, &r.Account, &r.Type, &r.Vehicle, &r.SignedAt, &r.State,
		&r.LogIndex, store.JSON(&r.Refusal), &r.Note)
	return r, err
}

// Insert stores a signed record, taking Leaf, Type and SignedAt from its note. Services use Writer.Sign instead.
func Insert(tx *store.Tx, r Record) (Record, error) {
	parsed, err := record.Open(r.Note)
	if err != nil {
		return r, err
	}
	r.Leaf, r.Type, r.SignedAt = verify.Hex(parsed.Hash), parsed.Type, parsed.Captured
	r.ID, err = store.Value[int64](tx, `INSERT INTO records
		(leaf, form_id, account, type, vehicle, signed_at, state, log_index, refusal, note)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?) RETURNING id`,
		r.Leaf, r.FormID, r.Account, r.Type, r.Vehicle, r.SignedAt, r.State, r.LogIndex, store.JSON(&r.Refusal), r.Note)
	return r, err
}

// Outstanding returns a page of the forms that have pending or refused records, oldest first. Each form is
// represented by its first record in that state.
func Outstanding(tx *store.Tx, scope authz.Scope, state State, after string) (store.Page[Record], error) {
	inScope, args := scope.SQL("r.vehicle")
	return store.List(tx, scan, store.Query{
		Select: columns, From: tables, Args: append(args, state), Key: []string{"r.id"}, After: after,
		Where: inScope + ` AND r.id IN (
			SELECT min(r.id) FROM records r WHERE ` + inState + ` GROUP BY substr(r.form_id, 1, 36))`,
	})
}

// AcceptedFor returns the records about a vehicle that this desk has signed and whose log index is known.
func AcceptedFor(tx *store.Tx, vehicle string) ([]Record, error) {
	return store.All(tx, scan,
		selectRecords+` WHERE r.vehicle = ? AND r.state = 'accepted' AND r.log_index IS NOT NULL ORDER BY r.id`, vehicle)
}

// SignedFor is like AcceptedFor, but includes pending records and those without a log index.
func SignedFor(tx *store.Tx, vehicle string) ([]Record, error) {
	return store.All(tx, scan, selectRecords+` WHERE r.vehicle = ? AND r.state <> 'refused' ORDER BY r.id`, vehicle)
}

// Count returns the number of pending or refused records.
func Count(tx *store.Tx, state State) (int, error) {
	return store.Value[int](tx, `SELECT count(*) FROM records r WHERE `+inState, state)
}

// Outcome is the progress of a form, including all its steps.
type Outcome struct {
	Records   []Record // in signing order; empty if the form has not been committed
	Uploading int      // number of files and amounts still to be uploaded for accepted records
}

// Has reports whether any record is in the given state.
func (o Outcome) Has(state State) bool {
	return slices.ContainsFunc(o.Records, func(r Record) bool { return r.State == state })
}

// Err returns the log's reason for the first refused record as an *i18n.Error, or nil.
func (o Outcome) Err() error {
	for _, r := range o.Records {
		if r.State == Refused {
			return i18n.NewError(r.Refusal.Code, Explain(r.Refusal))
		}
	}
	return nil
}

// Explain translates a refusal by its code. If the code has no translation, it quotes the node's English text.
func Explain(refusal *client.ErrorBody) i18n.Message {
	if id := "refusal." + refusal.Code; i18n.Has(id) {
		return i18n.M(id)
	}
	return i18n.M("refusal.other", "code", refusal.Code, "reason", refusal.Error)
}

// OutcomeOf returns the current progress of a form.
func OutcomeOf(tx *store.Tx, formID string) (o Outcome, err error) {
	// The steps of a form have IDs of the form FORM/STEP. This range covers all of them, because '0' follows '/' in
	// ASCII.
	o.Records, err = store.All(tx, scan, selectRecords+` WHERE r.form_id >= ? AND r.form_id < ? ORDER BY r.id`,
		formID, formID+"0")
	if err != nil {
		return o, err
	}
	for _, r := range o.Records {
		if r.State != Accepted {
			continue
		}
		count, err := attachments.AwaitingUpload(tx, r.Leaf)
		if err != nil {
			return o, err
		}
		o.Uploading += count
	}
	return o, nil
}

// How long a user waits for the log before the page reports the work as queued.
const (
	onlineWait  = 5 * time.Second
	offlineWait = 300 * time.Millisecond
)

// Await waits briefly for the log's response to a form and for its uploads, then returns the progress so far.
// An outage is not an error: the records are then still pending.
func (s *Service) Await(ctx context.Context, formID string) (outcome Outcome, err error) {
	var finished bool
	err = s.waitUntil(ctx, func(tx *store.Tx) (bool, error) {
		// Every job's progress wakes every waiting user, so the first check uses only the small index.
		pending, err := store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM records r INDEXED BY records_outstanding
			WHERE `+inState+` AND r.form_id >= ? AND r.form_id < ?)`, Pending, formID, formID+"0")
		if pending || err != nil {
			return false, err
		}
		outcome, err = OutcomeOf(tx, formID)
		finished = outcome.Uploading == 0
		return finished, err
	})
	if err != nil || finished {
		return outcome, err
	}
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (Outcome, error) { return OutcomeOf(tx, formID) })
}

func (s *Service) waitUntil(ctx context.Context, done func(*store.Tx) (bool, error)) error {
	start := time.Now()
	for {
		progress := s.cfg.Jobs.Progress()
		if finished, err := store.Read(ctx, s.cfg.DB, done); finished || err != nil {
			return err
		}
		remaining := onlineWait - time.Since(start)
		if s.cfg.Log.Offline() {
			remaining = offlineWait - time.Since(start)
		}
		if remaining <= 0 {
			return nil
		}
		select {
		case <-progress:
		case <-time.After(remaining):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
