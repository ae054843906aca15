package parts

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// batchSize is the number of rows that an import writes in one transaction. Other writers can run between the
// transactions.
const batchSize = 1000

// Mode determines what an import does with the parts that its file omits.
type Mode string

// The modes.
const (
	Update  Mode = "update"  // omitted parts stay in the catalogue
	Replace Mode = "replace" // omitted parts are withdrawn
)

// MaxPreviewed limits the number of parts whose changes a test describes.
const MaxPreviewed = 200

// Options control an import.
type Options struct {
	Mode  Mode
	Merge bool // combine the models of rows that repeat a number
	Test  bool // report the changes, and store nothing
}

// Import publishes a CSV or XLSX file as the next version. If the file changes nothing, it returns the current
// version, so a retry is harmless. Parts retain their values in the columns that the file lacks.
func (s *Service) Import(ctx context.Context, by authz.Principal, options Options, data []byte) (Version, error) {
	if err := by.Require(PriceParts); err != nil {
		return Version{}, err
	}
	if options.Mode != Update && options.Mode != Replace {
		return Version{}, form.Errors{"mode": i18n.M("form.required")}
	}
	if !s.importing.TryLock() {
		return Version{}, i18n.NewError("overloaded", i18n.M("parts.error.importing"))
	}
	defer s.importing.Unlock()

	current, err := store.Read(ctx, s.cfg.DB, Current)
	if err == nil && current.Number == 0 {
		current.Currency, err = s.cfg.Currency(ctx)
	}
	if err != nil {
		return Version{}, err
	}
	run := &staging{db: s.cfg.DB, Options: options, index: index{}, successors: map[string]string{}, next: Version{
		Number: current.Number + 1, Digest: fmt.Sprintf("%x", sha256.Sum256(data)),
		Currency: current.Currency,
	}}
	if run.catalogueFile, err = parseCatalogue(data, run.next.Currency, options.Merge); err != nil {
		return Version{}, err
	}
	run.Test = run.Test || run.problems.Count > 0 // continue only to find the remaining problems
	if err := run.stage(ctx); err != nil {
		return Version{}, err
	}
	if options.Test {
		run.next.At, run.next.Listed = s.cfg.DB.Now(), int64(len(run.listed))
		return run.next, nil
	}
	if run.next.Changed+run.next.Withdrawn == 0 {
		return current, nil
	}
	return run.publish(ctx, by)
}

// staging holds the state of an import in progress. The file's parts and the stored parts are both sorted by key,
// and are merged in one pass.
type staging struct {
	Options
	catalogueFile // its entries are removed as they are merged
	db            *store.DB
	next          Version
	cursor        string            // the last merged key
	lastID        int64             // the highest part ID
	listed        []entry           // the merged parts, without their details
	successors    map[string]string // maps a part's key to its successor
	index         index
}

func (s *staging) stage(ctx context.Context) error {
	transact := s.db.View
	if !s.Test {
		transact = s.db.Update
		if err := s.discardLeftovers(ctx); err != nil {
			return err
		}
	}
	s.listed = make([]entry, 0, len(s.entries))
	for {
		stored, err := store.Read(ctx, s.db, func(tx *store.Tx) ([]entry, error) {
			return store.All(tx, func(row store.Row) (e entry, err error) {
				err = row.Scan(&e.id, &e.key, &e.detail)
				return e, err
			}, `SELECT id, key, `+detailAt+` FROM parts WHERE key > ?2 ORDER BY key LIMIT ?3`,
				s.next.Number-1, s.cursor, batchSize)
		})
		if err != nil {
			return err
		}
		if len(stored)+len(s.entries) == 0 {
			s.checkSuccessors()
			return s.problems.Err()
		}
		if err := transact(ctx, func(tx *store.Tx) error { return s.mergeBatch(tx, stored) }); err != nil {
			return err
		}
	}
}

// discardLeftovers deletes the rows of failed imports, and the indexes of earlier versions.
func (s *staging) discardLeftovers(ctx context.Context) (err error) {
	const span = 10 * batchSize
	s.lastID, err = store.Read(ctx, s.db, lastPartID)
	for first := int64(0); first < s.lastID && err == nil; first += span {
		err = s.db.Update(ctx, func(tx *store.Tx) error {
			return tx.Exec(`DELETE FROM part_revisions WHERE part > ? AND part <= ? AND version >= ?`,
				first, first+span, s.next.Number)
		})
	}
	for deleted := int64(1); deleted > 0 && err == nil; {
		err = s.db.Update(ctx, func(tx *store.Tx) (err error) {
			deleted, err = tx.ExecCount(`DELETE FROM part_terms WHERE rowid IN (
				SELECT rowid FROM part_terms WHERE version < ?1 UNION ALL
				SELECT rowid FROM part_terms WHERE version > ?1 LIMIT ?2)`, s.next.Number-1, batchSize)
			return err
		})
	}
	return err
}

func lastPartID(tx *store.Tx) (int64, error) {
	return store.Value[int64](tx, `SELECT coalesce(max(id), 0) FROM parts`)
}

// mergeBatch merges the file's entries with the next batch of stored parts. It processes at most batchSize keys, so
// the batch of stored parts can run out only at the end of the table.
func (s *staging) mergeBatch(tx *store.Tx, stored []entry) error {
	for n := 0; n < batchSize && len(stored)+len(s.entries) > 0; n++ {
		var before, after entry
		if len(stored) > 0 && (len(s.entries) == 0 || stored[0].key <= s.entries[0].key) {
			before, stored = stored[0], stored[1:]
		}
		switch {
		case len(s.entries) > 0 && (before.id == 0 || before.key == s.entries[0].key):
			after, s.entries[0] = s.entries[0], entry{} // lets the entry's JSON be garbage collected
			s.entries = s.entries[1:]
			if err := s.complete(tx, before, &after); err != nil {
				return err
			}
		case s.Mode == Update:
			after = before
		default:
			after.key = before.key
		}
		if err := s.merge(tx, before, after); err != nil {
			return err
		}
	}
	return nil
}

// complete fills the columns that the file lacks from the part's latest listing, even if it has since been withdrawn.
func (s *staging) complete(tx *store.Tx, before entry, after *entry) (err error) {
	if before.id != 0 && before.detail == "" {
		before.detail, err = store.Value[string](tx, `SELECT coalesce((SELECT detail FROM part_revisions
			WHERE part = ? AND version < ? AND detail <> '' ORDER BY version DESC LIMIT 1), '')`, before.id, s.next.Number)
	}
	if err != nil || len(s.absent) == 0 || before.detail == after.detail {
		return err
	}
	if before.detail == "" {
		for _, column := range []string{"name", "price"} {
			if s.lacks(column) {
				s.problems.Add(after.line, column, i18n.M("parts.error.new_part"))
			}
		}
		return nil
	}
	earlier, err := before.part()
	part, afterErr := after.part()
	for _, column := range s.absent {
		part.inherit(column, earlier)
	}
	return cmp.Or(err, afterErr, after.setPart(part))
}

func (s *staging) lacks(column string) bool { return slices.Contains(s.absent, column) }

// describe adds a part's changes to the result of a test.
func (s *staging) describe(before, after entry) error {
	if s.next.Changed+s.next.Withdrawn > MaxPreviewed {
		return nil
	}
	earlier, err := before.part()
	part, afterErr := after.part()
	if before.detail == "" || after.detail == "" {
		number := cmp.Or(part.Number, earlier.Number)
		s.next.Changes = append(s.next.Changes, Change{number, "number", earlier.Number, part.Number})
		return cmp.Or(err, afterErr)
	}
	for _, column := range CatalogueLayout.Columns() {
		if from, to := earlier.cell(column), part.cell(column); from != to {
			s.next.Changes = append(s.next.Changes, Change{part.Number, column, from, to})
		}
	}
	return cmp.Or(err, afterErr)
}

func (s *staging) merge(tx *store.Tx, before, after entry) error {
	s.cursor, after.id = after.key, before.id
	if after.id == 0 && !s.Test {
		s.lastID++
		after.id = s.lastID
		if err := tx.Exec(`INSERT INTO parts (id, key) VALUES (?, ?)`, after.id, after.key); err != nil {
			return err
		}
	}
	if after.detail != "" {
		part, err := after.part()
		if err != nil {
			return err
		}
		s.index.addPart(after.id, part)
		s.listed = append(s.listed, entry{key: after.key, id: after.id, line: after.line})
		if part.Successor != "" {
			s.successors[after.key] = Key(part.Successor)
		}
	}
	switch after.detail {
	case before.detail:
		return nil
	case "":
		s.next.Withdrawn++
	default:
		s.next.Changed++
	}
	if s.Test {
		return s.describe(before, after)
	}
	return tx.Exec(`INSERT INTO part_revisions (part, version, detail) VALUES (?, ?, ?)`,
		after.id, s.next.Number, after.detail)
}

// checkSuccessors checks that every superseded part leads, through its successors, to a part that the catalogue
// lists. It checks only the rows of the imported file, because no other rows can break such a chain.
func (s *staging) checkSuccessors() {
	const maxChain = 50
	for _, e := range s.listed {
		if e.line == 0 {
			continue
		}
		key, superseded := s.successors[e.key]
		for steps := 0; superseded; steps++ {
			_, found := slices.BinarySearchFunc(s.listed, key, func(e entry, key string) int {
				return strings.Compare(e.key, key)
			})
			if steps == 0 && !found || steps == maxChain {
				s.problems.Add(e.line, "superseded_by", i18n.M("parts.error.successor"))
				break
			}
			key, superseded = s.successors[key]
		}
	}
}

func (s *staging) publish(ctx context.Context, by authz.Principal) (Version, error) {
	v := s.next
	s.index.addNumbers(s.listed, 0)
	if err := s.index.save(ctx, s.db, v.Number); err != nil {
		return Version{}, err
	}
	v.At, v.Listed = s.db.Now(), int64(len(s.listed))
	return v, s.db.Update(ctx, func(tx *store.Tx) error {
		return errors.Join(
			tx.Exec(`INSERT INTO catalogue_versions (`+versionColumns+`) VALUES (?, ?, ?, ?, ?, ?, ?)`,
				v.Number, v.At, v.Digest, v.Currency, v.Listed, v.Changed, v.Withdrawn),
			audit.Record(tx, audit.Event{
				Account: by.Account, Action: "parts.imported", Subject: fmt.Sprint("catalogue/", v.Number),
			}),
		)
	})
}
