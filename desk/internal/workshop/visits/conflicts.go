package visits

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
)

// Conflict is a value that a user entered while a colleague changed the same value. The colleague's value is in force.
// An order cannot be closed until someone has accepted or rejected each conflict.
type Conflict struct {
	Key     string // see baseline. The key of a whole job means that one user removed it and another changed it.
	Job     string // empty for a value of the order itself
	Value   string
	Account int64
	Author  string // name of Account
	Hidden  bool   // the user may not see Value

	editor string
}

// Field returns the name of the value, or "" if the conflict is about a whole job.
func (c Conflict) Field() string {
	if c.Key == c.Job {
		return ""
	}
	return c.Key[strings.LastIndex(c.Key, ".")+1:]
}

// Acceptable reports whether the value can replace the stored one. A signed mileage can only be corrected.
func (c Conflict) Acceptable(v *Visit) bool { return c.Key != mileageKey || v.ReadingID == 0 }

func (c Conflict) visibleTo(by authz.Principal) bool {
	if field := c.Field(); field == "price" || field == "discount" || slices.Contains(rateFields, field) {
		return by.Can(authz.ViewPrices)
	}
	return !slices.Contains(contactFields, c.Key) || by.Can(authz.EditCustomers)
}

// ConflictsOf returns the conflicts of a job, or of the order itself for the empty ID.
func (v *Visit) ConflictsOf(job string) []Conflict {
	return slices.DeleteFunc(slices.Clone(v.Conflicts), func(c Conflict) bool { return c.Job != job })
}

func loadConflicts(tx *store.Tx, id string) ([]Conflict, error) {
	return store.All(tx, func(row store.Row) (c Conflict, err error) {
		err = row.Scan(&c.Key, &c.Job, &c.Value, &c.Account, &c.Author, &c.editor)
		return c, err
	}, `SELECT key, job, value, account, coalesce((SELECT name FROM accounts a WHERE a.id = account), ''), editor
		FROM visit_conflicts WHERE visit = ? ORDER BY id`, id)
}

// valueOf returns the value that has a key, or nil if it no longer exists.
func (in *Input) valueOf(key string) *string {
	path := strings.Split(key, ".")
	for _, s := range in.slots(everything) {
		if s.name == key {
			return s.value
		}
	}
	job := in.Job(path[0])
	if job == nil {
		return nil
	}
	fields := job.Fields()
	if len(path) == 3 {
		i := slices.IndexFunc(job.Lines, func(line work.Line) bool { return line.ID == path[1] })
		if i < 0 {
			return nil
		}
		fields = job.Lines[i].Fields()
	}
	if i := slices.IndexFunc(fields, func(f work.Field) bool { return f.Name == path[len(path)-1] }); i >= 0 {
		return fields[i].Value
	}
	return nil
}

// resolve applies the user's choice about a conflict.
func (m *merger) resolve(v *Visit) error {
	key := cmp.Or(m.edit.Accept, m.edit.Reject)
	all := slices.Concat(m.conflicts, v.Conflicts)
	i := slices.IndexFunc(all, func(c Conflict) bool { return c.Key == key })
	if i < 0 {
		return nil // a colleague has resolved it
	}
	c := all[i]
	if !c.visibleTo(m.by) {
		return authz.ErrForbidden
	}
	m.settled = append(m.settled, key)
	m.conflicts = slices.DeleteFunc(m.conflicts, func(other Conflict) bool { return other.Key == key })
	if value := v.valueOf(key); m.edit.Accept != "" && value != nil && c.Acceptable(v) {
		*value = c.Value
	} else if m.edit.Accept != "" && c.Key == c.Job {
		v.Jobs = slices.DeleteFunc(v.Jobs, func(job work.Job) bool { return job.ID == c.Job })
	}
	return nil
}

// saveConflicts stores the new conflicts, and deletes those whose value has since been changed or removed.
func (m *merger) saveConflicts(tx *store.Tx, v *Visit) (err error) {
	for _, c := range v.Conflicts {
		gone := c.Job != "" && (v.Job(c.Job) == nil || c.Key != c.Job && v.valueOf(c.Key) == nil)
		if gone || slices.Contains(m.settled, c.Key) {
			err = errors.Join(err, tx.Exec(`DELETE FROM visit_conflicts WHERE visit = ? AND key = ?`, v.ID, c.Key))
		}
	}
	for _, c := range m.conflicts {
		err = errors.Join(err, tx.Exec(`INSERT INTO visit_conflicts (visit, key, job, value, account, editor)
			VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT (visit, key, account) DO UPDATE SET value = excluded.value, editor = excluded.editor`,
			v.ID, c.Key, c.Job, c.Value, c.Account, c.editor))
	}
	return err
}

// Stored returns the value that is in force instead of a conflict's.
func (v *Visit) Stored(c Conflict) string {
	if value := v.valueOf(c.Key); value != nil {
		return *value
	}
	return ""
}
