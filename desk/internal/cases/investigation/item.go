package investigation

import (
	"errors"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// State is the place of a vehicle in an investigation.
type State string

// The states. Their values are stored.
const (
	Pending   State = "pending" // not read yet
	Open      State = "open"
	Dismissed State = "dismissed"
	Unchecked State = "unchecked" // see Result.Obstacle
	Clear     State = "clear"     // no distance has ever been in doubt
)

// States lists the states in the order in which pages show them.
var States = []State{Open, Dismissed, Unchecked, Clear, Pending}

// Item is a vehicle in an investigation.
type Item struct {
	Investigation int64
	VIN           string
	Claims        []Claim
	State         State
	Result        Result
	Review        Review

	id          int64
	changes     int64
	rightsUntil int64 // as in client.VehicleRights, at the time of the latest check
}

// Review holds the facts about a finding that outlast a check.
type Review struct {
	Flagged bool `json:"flagged,omitempty"` // some check has found a doubt
	// Dismissal is set while the finding is dismissed. It holds the Result.Evidence that the analyst saw.
	Dismissal *string `json:"dismissal,omitempty"`
	Reopened  bool    `json:"reopened,omitempty"` // new evidence has overturned the latest dismissal
}

// NoteKind distinguishes the events in the life of a finding.
type NoteKind string

// The kinds of note. Their values are stored.
const (
	NoteDismissed   NoteKind = "dismissed"
	NoteReopened    NoteKind = "reopened"
	NoteNewEvidence NoteKind = "new_evidence"
)

// Note is a dismissal or a reopening.
type Note struct {
	At      time.Time
	Account int64 // 0 for NoteNewEvidence
	Kind    NoteKind
	Text    string
}

const itemColumns = `id, investigation, vin, claims, state, result, review, changes, rights_until`

// targets returns the arguments of Scan for itemColumns.
func (i *Item) targets() []any {
	return []any{
		&i.id, &i.Investigation, &i.VIN, store.JSON(&i.Claims), &i.State, store.JSON(&i.Result), store.JSON(&i.Review),
		&i.changes, &i.rightsUntil,
	}
}

func scanItem(row store.Row) (i Item, err error) {
	err = row.Scan(i.targets()...)
	return i, err
}

func loadItem(tx *store.Tx, investigation int64, vin string) (Item, error) {
	return store.One(tx, scanItem,
		`SELECT `+itemColumns+` FROM investigation_vehicles WHERE vin = ? AND investigation = ?`, vin, investigation)
}

// apply stores the result of a check. It reopens a dismissed finding if the evidence is new.
func (i *Item) apply(tx *store.Tx, result Result) error {
	i.Result, i.Review.Flagged = result, i.Review.Flagged || result.Evidence != ""
	if seen := i.Review.Dismissal; seen != nil && result.Evidence != "" && result.Evidence != *seen {
		i.Review.Dismissal, i.Review.Reopened = nil, true
		if err := i.addNote(tx, 0, NoteNewEvidence, ""); err != nil {
			return err
		}
	}
	return i.save(tx)
}

// save derives the item's state, and stores the item and its investigation's counts.
func (i *Item) save(tx *store.Tx) error {
	previous := i.State
	switch {
	case i.Result.Obstacle != "":
		i.State = Unchecked
	case i.Review.Dismissal != nil:
		i.State = Dismissed
	case i.Review.Flagged:
		i.State = Open
	default:
		i.State = Clear
	}
	err := tx.Exec(`UPDATE investigation_vehicles SET state = ?, doubt_km = ?, result = ?, review = ? WHERE id = ?`,
		i.State, i.Result.DoubtKM, store.JSON(&i.Result), store.JSON(&i.Review), i.id)
	if err != nil || i.State == previous {
		return err
	}
	return errors.Join(addToCount(tx, i.Investigation, previous, -1), addToCount(tx, i.Investigation, i.State, 1))
}

func addToCount(tx *store.Tx, investigation int64, state State, vehicles int) error {
	return tx.Exec(`INSERT INTO investigation_counts (investigation, state, vehicles) VALUES (?, ?, ?)
		ON CONFLICT (investigation, state) DO UPDATE SET vehicles = investigation_counts.vehicles + excluded.vehicles`,
		investigation, state, vehicles)
}

func (i *Item) addNote(tx *store.Tx, account int64, kind NoteKind, text string) error {
	return tx.Exec(`INSERT INTO investigation_notes (item, at, account, kind, text) VALUES (?, ?, ?, ?, ?)`,
		i.id, tx.Now(), account, kind, text)
}

func (i *Item) notes(tx *store.Tx) ([]Note, error) {
	return store.All(tx, func(row store.Row) (n Note, err error) {
		err = row.Scan(&n.At, &n.Account, &n.Kind, &n.Text)
		return n, err
	}, `SELECT at, account, kind, text FROM investigation_notes WHERE item = ? ORDER BY id`, i.id)
}

// References returns the uploader's references for the vehicle, each once.
func (i *Item) References() (all []string) {
	for _, claim := range i.Claims {
		if claim.Reference != "" && !slices.Contains(all, claim.Reference) {
			all = append(all, claim.Reference)
		}
	}
	return all
}
