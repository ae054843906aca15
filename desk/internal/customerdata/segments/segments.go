package segments

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/customerdata/handovers"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Service stores and evaluates segments and campaigns.
type Service struct {
	db        *store.DB
	jobs      *jobs.Queue
	handovers *handovers.Service
	rangeSize int64 // customer IDs per transaction
}

// New returns a service and registers its job.
func New(db *store.DB, queue *jobs.Queue, flows *handovers.Service) *Service {
	s := &Service{db: db, jobs: queue, handovers: flows, rangeSize: defaultRangeSize}
	queue.Handle(campaignJob, s.selectMembers)
	return s
}

// Segment is a saved filter.
type Segment struct {
	ID, Revision int64
	Name         string
	Filter
}

const segmentColumns = "id, revision, name, function, purpose, conditions"

func scanSegment(row store.Row) (s Segment, err error) {
	err = row.Scan(&s.ID, &s.Revision, &s.Name, &s.Function, &s.Purpose, store.JSON(&s.Conditions))
	return s, err
}

func loadSegment(tx *store.Tx, by authz.Principal, id int64) (Segment, error) {
	segment, err := store.One(tx, scanSegment, `SELECT `+segmentColumns+` FROM segments WHERE id = ?`, id)
	if err == nil && !actsFor(by, segment.Function) {
		return Segment{}, store.ErrNotFound
	}
	return segment, err
}

func segmentSubject(id int64) string { return fmt.Sprint("segment/", id) }

// Get returns a segment, or store.ErrNotFound unless the user acts for its function.
func (s *Service) Get(ctx context.Context, by authz.Principal, id int64) (Segment, error) {
	return store.Read(ctx, s.db, func(tx *store.Tx) (Segment, error) { return loadSegment(tx, by, id) })
}

// List returns a page of the segments that the user may use, newest first.
func (s *Service) List(ctx context.Context, by authz.Principal, after string) (store.Page[Segment], error) {
	if err := by.Require(authz.UseFunction); err != nil {
		return store.Page[Segment]{}, err
	}
	list := store.Query{
		Select: segmentColumns, From: "segments", Where: "function = ?", Args: []any{by.Role.Function()},
		Key: []string{"id"}, Descending: true, After: after,
	}
	if actsFor(by, AllFunctions) {
		list.Where, list.Args = "true", nil
	}
	return store.Read(ctx, s.db, func(tx *store.Tx) (store.Page[Segment], error) {
		return store.List(tx, scanSegment, list)
	})
}

func (s *Service) validate(ctx context.Context, by authz.Principal, segment Segment) error {
	sources, err := s.Sources(ctx, by, segment.Function)
	if err != nil {
		return err
	}
	errs := segment.Filter.validate(sources)
	if problem := checkText(segment.Name); !problem.IsZero() {
		errs["name"] = problem
	}
	return errs.Err()
}

// Create saves a new segment once per form ID, and returns its ID. Invalid input gives form.Errors.
func (s *Service) Create(ctx context.Context, by authz.Principal, formID string, segment Segment) (id int64, err error) {
	if err := s.validate(ctx, by, segment); err != nil {
		return 0, err
	}
	if !drafts.ValidID(formID) {
		return 0, drafts.ErrInvalidForm
	}
	err = s.db.Update(ctx, func(tx *store.Tx) error {
		earlier, err := store.One(tx, scanSegment, `SELECT `+segmentColumns+` FROM segments WHERE form_id = ?`, formID)
		switch {
		case err == nil && !earlier.sameContent(segment):
			return store.ErrConflict
		case !errors.Is(err, store.ErrNotFound):
			id = earlier.ID
			return err
		}
		id, err = store.Value[int64](tx, `INSERT INTO segments (form_id, name, function, purpose, conditions)
			VALUES (?, ?, ?, ?, ?) RETURNING id`,
			formID, segment.Name, segment.Function, segment.Purpose, store.JSON(&segment.Conditions))
		if err != nil {
			return err
		}
		return audit.Record(tx, audit.Event{Account: by.Account, Action: "segment.saved", Subject: segmentSubject(id)})
	})
	return id, err
}

func (s Segment) sameContent(other Segment) bool {
	return s.Name == other.Name && s.Function == other.Function && s.Purpose == other.Purpose &&
		slices.Equal(s.Conditions, other.Conditions)
}

// Update changes a segment's name, purpose and conditions, provided that edited.Revision is current. Campaigns retain
// the filter with which they started.
func (s *Service) Update(ctx context.Context, by authz.Principal, edited Segment) error {
	if err := s.validate(ctx, by, edited); err != nil {
		return err
	}
	return s.db.Update(ctx, func(tx *store.Tx) error {
		stored, err := loadSegment(tx, by, edited.ID)
		switch {
		case err != nil || stored.sameContent(edited):
			return err
		case stored.Revision != edited.Revision || stored.Function != edited.Function:
			return store.ErrConflict
		}
		return errors.Join(
			tx.Exec(`UPDATE segments SET revision = revision + 1, name = ?, purpose = ?, conditions = ? WHERE id = ?`,
				edited.Name, edited.Purpose, store.JSON(&edited.Conditions), edited.ID),
			audit.Record(tx, audit.Event{Account: by.Account, Action: "segment.saved", Subject: segmentSubject(edited.ID)}),
		)
	})
}

// Delete removes a segment and its campaigns.
func (s *Service) Delete(ctx context.Context, by authz.Principal, id int64) error {
	return s.db.Update(ctx, func(tx *store.Tx) error {
		if _, err := loadSegment(tx, by, id); err != nil {
			return err
		}
		return errors.Join(
			tx.Exec(`DELETE FROM segments WHERE id = ?`, id),
			audit.Record(tx, audit.Event{Account: by.Account, Action: "segment.deleted", Subject: segmentSubject(id)}),
		)
	})
}

// Count returns the number of a segment's current members.
func (s *Service) Count(ctx context.Context, by authz.Principal, id int64) (total int64, err error) {
	segment, err := s.Get(ctx, by, id)
	if err != nil {
		return 0, err
	}
	counts, err := readAll(ctx, s, func(tx *store.Tx, customers idRange) (int64, error) {
		q := newQuery(tx, segment.Filter, customers)
		statement := `SELECT count(*) FROM (` + q.members() + `)`
		return store.Value[int64](tx, statement, q.args...)
	})
	for _, count := range counts {
		total += count
	}
	return total, err
}
