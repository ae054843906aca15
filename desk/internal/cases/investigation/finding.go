package investigation

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/record"
)

// MaxNote is the length limit of a note, in characters.
const MaxNote = 2000

// Finding is a vehicle of an investigation, with its current history.
type Finding struct {
	Item
	List    Investigation
	History *readmodel.History // nil if the vehicle could not be checked
	Notes   []Note             // oldest first

	Position int    // among the open findings, from 1; 0 unless this one is open
	NextVIN  string // the open finding to work on next; empty if there is no other
}

// Finding reads a vehicle's history again, and updates the worklist if the result has changed.
func (s *Service) Finding(ctx context.Context, by authz.Principal, id int64, vin string) (f Finding, err error) {
	if f.Item, err = view(ctx, s, by, func(tx *store.Tx) (Item, error) { return loadItem(tx, id, vin) }); err != nil {
		return f, err
	}
	history, err := s.cfg.Model.Read(ctx, vin)
	if err != nil && !logclient.IsForbidden(err) {
		return f, err
	}
	result := assess(history, f.Claims)
	if result.Obstacle == "" {
		f.History = history
	}
	if !reflect.DeepEqual(result, f.Result) {
		err := s.cfg.DB.Update(ctx, func(tx *store.Tx) (err error) {
			if f.Item, err = loadItem(tx, id, vin); err != nil {
				return err
			}
			return f.apply(tx, result)
		})
		if err != nil {
			return f, err
		}
	}
	err = s.cfg.DB.View(ctx, f.locate)
	return f, err
}

// locate adds the finding's notes and its place in the worklist.
func (f *Finding) locate(tx *store.Tx) (err error) {
	if f.List, err = load(tx, f.Investigation); err != nil {
		return err
	}
	if f.Notes, err = f.notes(tx); err != nil {
		return err
	}
	const open = `FROM investigation_vehicles WHERE investigation = ? AND state = ? AND (doubt_km, id) `
	place := []any{f.Investigation, Open, f.Result.DoubtKM, f.id}
	if f.State == Open {
		if f.Position, err = store.Value[int](tx, `SELECT count(*) `+open+`>= (?, ?)`, place...); err != nil {
			return err
		}
	}
	for _, side := range []string{"<", ">"} { // after the last finding, continue with the first
		f.NextVIN, err = store.Value[string](tx,
			`SELECT vin `+open+side+` (?, ?) ORDER BY doubt_km DESC, id DESC LIMIT 1`, place...)
		if !errors.Is(err, store.ErrNotFound) {
			return err
		}
	}
	return nil
}

// ExportFinding is like Finding, and records in the audit trail that the evidence has left the desk.
func (s *Service) ExportFinding(ctx context.Context, by authz.Principal, id int64, vin string) (Finding, error) {
	f, err := s.Finding(ctx, by, id, vin)
	if err != nil {
		return f, err
	}
	return f, s.recordExport(ctx, by, record.VehicleSubject(vin))
}

// Dismiss closes an open finding with a note. The evidence is the Result.Evidence that the user saw. If the history
// has different evidence by now, the finding stays open.
func (s *Service) Dismiss(ctx context.Context, by authz.Principal, id int64, vin, evidence, note string) error {
	if err := by.Require(Conduct); err != nil {
		return err
	}
	if _, err := s.Finding(ctx, by, id, vin); err != nil {
		return err
	}
	return s.review(ctx, by, id, vin, NoteDismissed, note, func(item *Item) error {
		switch {
		case item.State != Open:
			return errMoved
		case item.Result.Evidence != evidence:
			return form.Errors{"": i18n.M("investigation.evidence_changed")}
		}
		item.Review.Dismissal, item.Review.Reopened = &evidence, false
		return nil
	})
}

// Reopen returns a dismissed finding to the worklist, with a note.
func (s *Service) Reopen(ctx context.Context, by authz.Principal, id int64, vin, note string) error {
	if err := by.Require(Conduct); err != nil {
		return err
	}
	return s.review(ctx, by, id, vin, NoteReopened, note, func(item *Item) error {
		if item.State != Dismissed {
			return errMoved
		}
		item.Review.Dismissal = nil
		return nil
	})
}

var errMoved = form.Errors{"": i18n.M("investigation.moved")}

func (s *Service) review(
	ctx context.Context, by authz.Principal, id int64, vin string, kind NoteKind, note string, change func(*Item) error,
) error {
	switch note = strings.TrimSpace(intake.Printable(note)); {
	case note == "":
		return form.Errors{"note": i18n.M("form.required")}
	case utf8.RuneCountInString(note) > MaxNote:
		return form.Errors{"note": i18n.M("investigation.too_long", "limit", MaxNote)}
	}
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		item, err := loadItem(tx, id, vin)
		if err != nil {
			return err
		}
		if err := change(&item); err != nil {
			return err
		}
		event := audit.Event{Account: by.Account, Action: "finding." + string(kind), Subject: record.VehicleSubject(vin)}
		return errors.Join(item.save(tx), item.addNote(tx, by.Account, kind, note), audit.Record(tx, event))
	})
}
