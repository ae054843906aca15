package investigation

import (
	"context"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

const investigationColumns = `id, name, created_at,
	(SELECT json_group_object(state, vehicles) FROM investigation_counts WHERE investigation = investigations.id)`

func scanInvestigation(row store.Row) (v Investigation, err error) {
	err = row.Scan(&v.ID, &v.Name, &v.Created, store.JSON(&v.Counts))
	return v, err
}

func load(tx *store.Tx, id int64) (Investigation, error) {
	return store.One(tx, scanInvestigation, `SELECT `+investigationColumns+` FROM investigations WHERE id = ?`, id)
}

// view runs a read for a user who may view investigations.
func view[T any](ctx context.Context, s *Service, by authz.Principal, read func(*store.Tx) (T, error)) (result T, err error) {
	if err := by.Require(View); err != nil {
		return result, err
	}
	return store.Read(ctx, s.cfg.DB, read)
}

func (s *Service) list(ctx context.Context, by authz.Principal, after, where string, args ...any) (store.Page[Investigation], error) {
	return view(ctx, s, by, func(tx *store.Tx) (store.Page[Investigation], error) {
		return store.List(tx, scanInvestigation, store.Query{
			Select: investigationColumns, From: "investigations", Where: where, Args: args,
			Key: []string{"id"}, Descending: true, After: after,
		})
	})
}

// List returns a page of investigations, newest first.
func (s *Service) List(ctx context.Context, by authz.Principal, after string) (store.Page[Investigation], error) {
	return s.list(ctx, by, after, "true")
}

// Awaiting returns the newest investigations that have open findings.
func (s *Service) Awaiting(ctx context.Context, by authz.Principal) (store.Page[Investigation], error) {
	return s.list(ctx, by, "", `id IN (SELECT investigation FROM investigation_counts WHERE state = ? AND vehicles > 0)`, Open)
}

// Named returns a page of the investigations whose name contains a text.
func (s *Service) Named(ctx context.Context, by authz.Principal, text, after string) (store.Page[Investigation], error) {
	key := search.Normalise(text)
	return s.list(ctx, by, after, `? <> '' AND name_key LIKE ?`, key, "%"+key+"%")
}

// Worklist is one page of an investigation's vehicles.
type Worklist struct {
	Investigation
	store.Page[Item]
}

func itemsIn(id int64, state State, after string) store.Query {
	return store.Query{
		Select: itemColumns, From: "investigation_vehicles", Where: "investigation = ? AND state = ?",
		Args: []any{id, state}, Key: []string{"doubt_km", "id"}, Descending: true, After: after,
	}
}

// Worklist returns a page of the vehicles in one state, with the largest distance in doubt first.
func (s *Service) Worklist(ctx context.Context, by authz.Principal, id int64, state State, after string) (Worklist, error) {
	return view(ctx, s, by, func(tx *store.Tx) (w Worklist, err error) {
		if w.Investigation, err = load(tx, id); err != nil {
			return w, err
		}
		w.Page, err = store.List(tx, scanItem, itemsIn(id, state, after))
		return w, err
	})
}

// Exported is a vehicle with the text of its latest note.
type Exported struct {
	Item
	Note string
}

// Export returns all the vehicles of an investigation, in the order of its pages.
func (s *Service) Export(ctx context.Context, by authz.Principal, id int64) ([]Exported, error) {
	all, err := view(ctx, s, by, func(tx *store.Tx) (all []Exported, err error) {
		if _, err := load(tx, id); err != nil {
			return nil, err
		}
		for _, state := range States {
			items, err := store.All(tx, func(row store.Row) (e Exported, err error) {
				err = row.Scan(append(e.targets(), &e.Note)...)
				return e, err
			}, `SELECT `+itemColumns+`,
				coalesce((SELECT text FROM investigation_notes WHERE item = v.id ORDER BY id DESC LIMIT 1), '')
				FROM investigation_vehicles v WHERE investigation = ? AND state = ? ORDER BY doubt_km DESC, id DESC`, id, state)
			if all = append(all, items...); err != nil {
				return nil, err
			}
		}
		return all, nil
	})
	if err != nil {
		return nil, err
	}
	return all, s.recordExport(ctx, by, subject(id))
}

func (s *Service) recordExport(ctx context.Context, by authz.Principal, subject string) error {
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		return audit.Record(tx, audit.Event{Account: by.Account, Action: "investigation.exported", Subject: subject})
	})
}

// Match is a vehicle that a search has found.
type Match struct {
	Item
	InvestigationName string
	ByReference       bool
}

// Matching returns a page of the listed vehicles that have one of the VINs, or the given reference.
func (s *Service) Matching(
	ctx context.Context, by authz.Principal, vins []string, reference, after string,
) (store.Page[Match], error) {
	return view(ctx, s, by, func(tx *store.Tx) (store.Page[Match], error) {
		return store.List(tx, func(row store.Row) (m Match, err error) {
			err = row.Scan(append(m.targets(), &m.InvestigationName)...)
			for _, claim := range m.Claims {
				m.ByReference = m.ByReference || claim.Reference != "" && search.Same(reference, claim.Reference)
			}
			return m, err
		}, store.Query{
			Select: itemColumns + `, (SELECT name FROM investigations WHERE id = investigation)`,
			From:   "investigation_vehicles",
			Where: `id IN (SELECT id FROM investigation_vehicles WHERE vin IN (SELECT value FROM json_each(?))
				UNION SELECT item FROM investigation_references WHERE reference = ?)`,
			Args: []any{store.JSON(&vins), search.Normalise(reference)},
			Key:  []string{"id"}, Descending: true, After: after,
		})
	})
}
