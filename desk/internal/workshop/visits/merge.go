package visits

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
)

// everything is a user who can see and change every value.
var everything = authz.Principal{Role: authz.Administrator}

// A baseline maps the key of each value that a page showed to the value's digest, and omits empty values. The keys are
// the names of the order's own fields, "JOB.field" and "JOB.LINE.field". The keys "JOB" and "JOB.LINE" mark what existed.
type baseline map[string]string

// digest returns a short hash, or "" for the empty string.
func digest(value string) string {
	if value == "" {
		return ""
	}
	sum := sha256.Sum256([]byte(value))
	return hex.EncodeToString(sum[:6])
}

func (b baseline) set(key, value string) {
	if b[key] = digest(value); value == "" {
		delete(b, key)
	}
}

func (b baseline) shows(key, value string) bool { return b[key] == digest(value) }

func (b baseline) forget(key string) {
	maps.DeleteFunc(b, func(other, _ string) bool { return other == key || strings.HasPrefix(other, key+".") })
}

// String encodes the baseline. The result is never empty.
func (b baseline) String() string {
	values := url.Values{"": {""}}
	for key, value := range b {
		values.Set(key, value)
	}
	return values.Encode()
}

// EmptyBase is the Edit.Base of a page that shows none of an order's values.
var EmptyBase = baseline{}.String()

func parseBaseline(text string) baseline {
	values, _ := url.ParseQuery(text) // an unreadable entry counts as a value that the page did not show
	b := baseline{}
	for key := range values {
		if key != "" {
			b[key] = values.Get(key)
		}
	}
	return b
}

// slot is one of the order's own values.
type slot struct {
	name  string // of its form field
	value *string
}

var (
	arrivalFields = []string{"vin", mileageKey, "unit"}
	contactFields = []string{"plate", "customer", "phone", "known", "role"}
	rateFields    = []string{"rate", "vat"}
)

const (
	mileageKey      = "km"
	operationPrefix = "op:"
)

func (in *Input) slots(by authz.Principal) []slot {
	all := []slot{{"vin", &in.VIN}, {mileageKey, &in.Mileage}, {"unit", &in.Unit}, {"order", &in.Order}}
	if by.Can(authz.EditCustomers) {
		c := &in.Contact
		all = append(all, slot{"plate", &c.Plate}, slot{"customer", &c.Name}, slot{"phone", &c.Phone},
			slot{"known", &c.Known}, slot{"role", (*string)(&c.Role)})
	}
	for _, detail := range in.fields("") {
		if by.Can(authz.ViewPrices) || !slices.Contains(rateFields, detail.Name) {
			all = append(all, slot{detail.Name, detail.value})
		}
	}
	return all
}

func visible(by authz.Principal, fields []work.Field) []work.Field {
	return slices.DeleteFunc(fields, func(f work.Field) bool { return f.Price && !by.Can(authz.ViewPrices) })
}

// baseline describes the values that a user's form shows.
func (in Input) baseline(by authz.Principal) baseline {
	b := baseline{}
	for _, s := range in.slots(by) {
		b.set(s.name, *s.value)
	}
	for _, operation := range in.Operations {
		b[operationPrefix+operation] = "1"
	}
	for _, job := range in.Jobs {
		maps.Copy(b, jobBaseline(by, job))
	}
	return b
}

func jobBaseline(by authz.Principal, job work.Job) baseline {
	b := baseline{job.ID: "1"}
	for _, field := range visible(by, job.Fields()) {
		b.set(job.ID+"."+field.Name, *field.Value)
	}
	for _, line := range job.FilledLines() {
		b[job.ID+"."+line.ID] = "1"
		for _, field := range visible(by, line.Fields()) {
			b.set(job.ID+"."+line.ID+"."+field.Name, *field.Value)
		}
	}
	return b
}

// merger applies the values that a user has changed, and retains those that colleagues have changed. If both have
// changed a value, the stored one stays and the user's becomes a Conflict.
type merger struct {
	by   authz.Principal
	edit *Edit
	base baseline // what the page showed before this edit
	sent baseline // what it shows now, apart from the values in conflict

	preferMine bool // the user's value applies even in a conflict
	conflicts  []Conflict
	settled    []string // keys of the values that the edit has changed
	err        error
}

func newMerger(tx *store.Tx, by authz.Principal, edit *Edit, v *Visit) (*merger, error) {
	previous, err := store.Value[string](tx, `SELECT coalesce(max(base), '') FROM visit_editors
		WHERE visit = ? AND editor = ?`, v.ID, edit.editorID(by))
	m := &merger{by: by, edit: edit, base: parseBaseline(cmp.Or(previous, edit.Base))}
	current := v.editor == edit.editorID(by) || edit.Editor != "" && edit.Revision == v.Revision ||
		edit.Editor == "" && !v.HasWork()
	if v.Revision == 0 || previous+edit.Base == "" && current {
		m.base = v.baseline(by)
	}
	m.sent = maps.Clone(m.base)
	return m, err
}

// merge applies the edit to the input of a visit, or to a copy of it.
func (m *merger) merge(v *Visit, in *Input) {
	in.Currency = cmp.Or(in.Currency, m.edit.Currency)
	mine := m.edit.slots(m.by)
	for i, s := range in.slots(m.by) {
		value := *mine[i].value
		switch {
		case !m.edit.has(s.name):
		case v.ReadingID != 0 && slices.Contains(arrivalFields, s.name):
			if s.name == mileageKey && value != "" && !m.base.shows(s.name, value) && !v.arrivedWith(m.edit.Input) {
				m.conflict(Conflict{Key: s.name, Value: value})
			}
		case v.Stage != "" && (s.name == "expected" || s.name == "time"): // later changes go through SetProgress
		case v.Stage != "" && s.name == "order" && value == "": // an order never loses its number
			m.field(Conflict{Key: s.name, Value: in.Numbered}, s.value)
		default:
			m.field(Conflict{Key: s.name, Value: value}, s.value)
		}
	}
	if in.Unit == "" {
		in.Unit = m.edit.Unit
	}
	if m.edit.has("op") {
		m.operations(in)
	}
	m.jobs(&in.Sheet)
}

// field merges one value. The argument holds its key and the user's value.
func (m *merger) field(mine Conflict, stored *string) {
	switch {
	case mine.Value == *stored, m.base.shows(mine.Key, mine.Value):
	case m.base.shows(mine.Key, *stored):
		*stored, m.settled = mine.Value, append(m.settled, mine.Key)
	default:
		if m.conflict(mine); m.preferMine {
			*stored = mine.Value
		}
		return
	}
	m.sent.set(mine.Key, mine.Value)
}

func (m *merger) conflict(c Conflict) {
	c.Account, c.editor = m.by.Account, m.edit.editorID(m.by)
	m.conflicts = append(m.conflicts, c)
}

func (m *merger) operations(in *Input) {
	in.Operations = slices.DeleteFunc(in.Operations, func(operation string) bool {
		return m.base[operationPrefix+operation] != "" && !slices.Contains(m.edit.Operations, operation)
	})
	maps.DeleteFunc(m.sent, func(key, _ string) bool { return strings.HasPrefix(key, operationPrefix) })
	for _, operation := range m.edit.Operations {
		if m.sent[operationPrefix+operation] = "1"; m.base[operationPrefix+operation] == "" {
			in.Operations = append(in.Operations, operation)
		}
	}
	slices.Sort(in.Operations)
	in.Operations = slices.Compact(in.Operations)
}

var errFull = i18n.NewError("too_large", i18n.M("repair.error.full", "jobs", work.MaxJobs, "parts", work.MaxLines))

func (m *merger) jobs(sheet *work.Sheet) {
	onPage := map[string]bool{}
	for row, mine := range m.edit.Jobs {
		if mine.ID == m.edit.remove || !m.edit.has(work.JobField("work", row)) && mine.Empty() {
			continue
		}
		onPage[mine.ID] = true
		if sheet.Job(mine.ID) == nil {
			existed := m.base[mine.ID] != ""
			if mine.Empty() || existed && m.unchanged(mine) {
				continue
			}
			if existed { // a colleague has removed the job that the user has changed
				m.base.forget(mine.ID)
				m.conflict(Conflict{Key: mine.ID, Job: mine.ID})
			}
			sheet.Jobs = append(sheet.Jobs, work.Job{ID: mine.ID, Pay: mine.Pay})
		}
		m.job(sheet.Job(mine.ID), mine, row)
	}
	sheet.Jobs = slices.DeleteFunc(sheet.Jobs, func(job work.Job) bool {
		if onPage[job.ID] || m.base[job.ID] == "" || m.edit.Base == "" {
			return false
		}
		removable := m.unchanged(job) || m.preferMine
		if m.sent.forget(job.ID); !removable {
			m.conflict(Conflict{Key: job.ID, Job: job.ID})
		}
		return removable
	})
	if len(sheet.Jobs) > work.MaxJobs {
		m.err = errFull
	}
}

// unchanged reports whether a job is as the page showed it.
func (m *merger) unchanged(job work.Job) bool {
	shown := maps.Clone(m.base)
	maps.DeleteFunc(shown, func(key, _ string) bool { return key != job.ID && !strings.HasPrefix(key, job.ID+".") })
	return maps.Equal(shown, jobBaseline(m.by, job))
}

func (m *merger) job(stored *work.Job, mine work.Job, row int) {
	m.sent[mine.ID] = "1"
	m.fields(mine.ID, mine.ID, stored.Fields(), mine.Fields(), func(name string) string { return work.JobField(name, row) })
	onPage := map[string]bool{}
	for i, line := range mine.Lines {
		key := mine.ID + "." + line.ID
		if key == m.edit.remove {
			continue
		}
		onPage[line.ID] = true
		at := slices.IndexFunc(stored.Lines, func(l work.Line) bool { return l.ID == line.ID })
		if at < 0 {
			asShown := !slices.ContainsFunc(visible(m.by, line.Fields()), func(f work.Field) bool {
				return !m.base.shows(key+"."+f.Name, *f.Value)
			})
			if line.Empty() || asShown {
				continue
			}
			m.base.forget(key)
			at, stored.Lines = len(stored.Lines), append(stored.Lines, work.Line{ID: line.ID})
		}
		m.sent[key] = "1"
		target, number := &stored.Lines[at], stored.Lines[at].Number
		m.fields(mine.ID, key, target.Fields(), line.Fields(), func(name string) string { return work.LineField(name, row, i) })
		if target.Number != number {
			if target.Unlist(); !m.by.Can(authz.ViewPrices) && number != "" {
				target.Price = "" // the hidden price was another part's
			}
		}
	}
	stored.Lines = slices.DeleteFunc(stored.Lines, func(line work.Line) bool {
		key := mine.ID + "." + line.ID
		removed := m.base[key] != "" && !onPage[line.ID] && m.edit.Base != ""
		if removed {
			m.sent.forget(key)
		}
		return removed
	})
	if len(stored.Lines) > work.MaxLines {
		m.err = errFull
	}
}

func (m *merger) fields(job, key string, stored, mine []work.Field, control func(name string) string) {
	for i, field := range stored {
		if m.edit.has(control(field.Name)) && (!field.Price || m.by.Can(authz.ViewPrices)) {
			m.field(Conflict{Key: key + "." + field.Name, Job: job, Value: *mine[i].Value}, field.Value)
		}
	}
}

// behind reports whether the visit has jobs that the user's page shows differently.
func (m *merger) behind(v *Visit) bool {
	for key, shown := range m.sent {
		if job, _, isField := strings.Cut(key, "."); isField && shown != "" && v.Job(job) == nil {
			return true
		}
	}
	m.base = m.sent
	return slices.ContainsFunc(v.FilledJobs(), func(job work.Job) bool { return !m.unchanged(job) })
}

// save stores what the page now shows, as the base of its next edit.
func (m *merger) save(tx *store.Tx, v *Visit) error {
	return errors.Join(m.saveConflicts(tx, v), tx.Exec(`INSERT INTO visit_editors (visit, editor, base) VALUES (?, ?, ?)
		ON CONFLICT (visit, editor) DO UPDATE SET base = excluded.base`, v.ID, m.edit.editorID(m.by), m.sent.String()))
}
