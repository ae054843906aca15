package recalls

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Import reads an NHTSA flat file and stores the recalls for a comma-separated list of makes. It replaces earlier
// notices with the same numbers, and returns how many it stored. Invalid input is reported as form.Errors for the
// "makes" or "file" field.
func (s *Service) Import(ctx context.Context, by authz.Principal, makes string, file []byte) (int, error) {
	if !by.Can(authz.ManageProducts) || !slices.Contains(s.log.Host(ctx).Kinds, "MFR") {
		return 0, authz.ErrForbidden
	}
	const maxMakes = 32
	notices, err := readNHTSA(file, strings.SplitN(makes, ",", maxMakes))
	if err != nil {
		return 0, form.Errors{"file": i18n.M("import.unreadable", "reason", err.Error(), "code", fault.Code(err))}
	}
	if len(notices) == 0 {
		return 0, form.Errors{"makes": i18n.M("recall.import.empty")}
	}
	return len(notices), s.db.Update(ctx, func(tx *store.Tx) error {
		for number, notice := range notices {
			err := tx.Exec(`INSERT OR REPLACE INTO recall_notices (number, notice) VALUES (?, ?)`, number, store.JSON(notice))
			if err != nil {
				return err
			}
		}
		return audit.Record(tx, audit.Event{Account: by.Account, Action: "recalls.imported"})
	})
}

// Notice returns an imported notice, or store.ErrNotFound.
func (s *Service) Notice(ctx context.Context, by authz.Principal, number string) (Recall, error) {
	if err := by.Require(authz.ManageProducts); err != nil {
		return Recall{}, err
	}
	return store.Read(ctx, s.db, func(tx *store.Tx) (Recall, error) {
		return store.One(tx, scanJSON[Recall], `SELECT notice FROM recall_notices WHERE number = ?`, number)
	})
}

// matching is an SQL join that selects the vehicles (alias v) that match a notice (alias n). If either model year is
// unknown, the years count as matching. The expression for v.name must stay the same as in the vehicles_by_model
// index, so that SQLite can use that index.
const matching = `json_each(n.notice, '$.models') m CROSS JOIN vehicles v
	ON replace(replace(upper(v.name), ' ', ''), '-', '') = replace(replace(upper(m.value ->> 'name'), ' ', ''), '-', '')
	AND (m.value ->> 'year' = 0 OR v.model_year IN (0, m.value ->> 'year'))`

// PendingNotice is an imported notice that has not been published.
type PendingNotice struct {
	Recall
	HasCandidates bool
}

// Pending returns a page of the unpublished notices, highest number first. It can omit those without candidates.
func (s *Service) Pending(
	ctx context.Context, by authz.Principal, onlyMatching bool, after string,
) (store.Page[PendingNotice], error) {
	if err := by.Require(authz.ManageProducts); err != nil {
		return store.Page[PendingNotice]{}, err
	}
	scan := func(row store.Row) (n PendingNotice, err error) {
		err = row.Scan(store.JSON(&n.Recall), &n.HasCandidates)
		return n, err
	}
	const hasCandidates = "EXISTS (SELECT 1 FROM " + matching + ")"
	condition := "n.number NOT IN (SELECT number FROM campaigns)"
	if onlyMatching {
		condition += " AND " + hasCandidates
	}
	return store.Read(ctx, s.db, func(tx *store.Tx) (store.Page[PendingNotice], error) {
		return store.List(tx, scan, store.Query{
			Select: "n.notice, " + hasCandidates, From: "recall_notices n", Where: condition,
			Key: []string{"n.number"}, Descending: true, After: after,
		})
	})
}

// Candidate is a vehicle whose make, model and year match a notice.
type Candidate struct {
	VIN   string
	Model Model
}

// Label describes the candidate.
func (c Candidate) Label() i18n.Message {
	if c.Model.Year == 0 {
		return i18n.M("recall.candidate.no_year", "vin", c.VIN, "model", c.Model.Name)
	}
	return i18n.Value([]string{c.VIN, c.Model.String()})
}

// Candidates returns vehicles that match a campaign's notice but are not yet part of the campaign. The result is
// sorted by VIN and truncated to the given limit.
func (s *Service) Candidates(ctx context.Context, by authz.Principal, c Campaign, limit int) ([]Candidate, error) {
	if err := by.Require(authz.ManageProducts); err != nil {
		return nil, err
	}
	scan := func(row store.Row) (c Candidate, err error) {
		err = row.Scan(&c.VIN, &c.Model.Name, &c.Model.Year)
		return c, err
	}
	recalled := slices.AppendSeq([]string{}, maps.Keys(c.Vehicles))
	return store.Read(ctx, s.db, func(tx *store.Tx) ([]Candidate, error) {
		return store.All(tx, scan, `SELECT DISTINCT v.vin, v.name, v.model_year FROM recall_notices n, `+matching+`
			WHERE n.number = ? AND v.vin NOT IN (SELECT value FROM json_each(?)) ORDER BY v.vin LIMIT ?`,
			c.Number, store.JSON(&recalled), limit)
	})
}
