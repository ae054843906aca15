package desk

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/attachment"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// Form is what somebody types in a case. It is kept until it is on the log: a bad line,
// an error or an ended session costs nobody a word.
type Form struct {
	ID      string // that of the first record, too
	Account int
	Path    string // of its page
	Values  url.Values
	Notes   [][]byte         // once signed, until the log has answered
	Costs   []record.Opening // of their amounts, until the nodes have them
	On      bool             // the log has them
	Case    string           // leaf hash of the first of them: the case that it opened

	papers []*Paper // that were chosen
}

// entry is a record that a deed makes, with the kinds of papers that go with it: nil is
// all of them.
type entry struct {
	Type    string
	Body    jcs.Value
	Refs    []string
	Papers  []string          // of those that were chosen
	Letters map[string]string // texts, by the kind that they go along as
	Place   string            // its history, where the type leaves a choice; "" for that of the case
	Costs   []cost            // commitments to be made, by the place in the body
}

// cost is an amount that a record commits to: its own, or that of a line.
type cost struct {
	Field, Amount string
	Line          int // -1 for none
}

// typed is what was typed into a deed's form.
type typed struct {
	url.Values
	papers []*Paper
}

func (v typed) text(name string) string { return strings.TrimSpace(v.Get(name)) }

// has reports whether there is a file of a kind.
func (v typed) has(kind string) bool {
	return slices.ContainsFunc(v.papers, func(p *Paper) bool { return p.Kind == kind })
}

const (
	maxLetter = 8000 // bytes
	maxUpload = 64 << 20
)

// letterType is the media type of what people write.
const letterType = "text/plain"

func (d *Desk) keptForm(id string) (f *Form, err error) {
	err = d.store.read(func(t *tx) error {
		f = new(Form)
		ok, err := t.get(formsBucket, id, f)
		if !ok || err != nil {
			f = nil
			return err
		}
		f.papers, err = t.papers(id)
		return err
	})
	return f, err
}

func (d *Desk) keepForm(f *Form, papers ...*Paper) error {
	return d.store.change(func(t *tx) error {
		for _, p := range papers {
			if err := t.keepPaper(f.ID, p); err != nil {
				return err
			}
		}
		return t.put(formsBucket, f.ID, f)
	})
}

// addPaper keeps a file that somebody chose, encrypted; what says why it isn't taken.
func (d *Desk) addPaper(visit, kind string, data []byte) (p *Paper, what string, err error) {
	p = &Paper{MediaType: http.DetectContentType(data), Bytes: int64(len(data)), Kind: kind}
	have, err := d.papersOf(visit)
	switch {
	case err != nil:
		return nil, "", err
	case !p.Photo() && p.MediaType != "application/pdf":
		return nil, "Photos and PDF files are taken, and nothing else.", nil
	case len(have) >= maxPapers:
		return nil, fmt.Sprintf("At most %d photos and papers.", maxPapers), nil
	}
	attachment.HidePlace(data) // a browser without scripts sends a photo as it is
	return p, "", d.writePaper(visit, p, data)
}

// writePaper keeps the file of a paper, and then that there is one.
func (d *Desk) writePaper(visit string, p *Paper, data []byte) error {
	var id [16]byte
	rand.Read(id[:])
	p.ID = fmt.Sprintf("%012x%x", d.cfg.Now().UnixMilli(), id)
	if err := durable.MkdirAll(filepath.Join(d.cfg.Dir, "papers"), 0o700); err != nil {
		return err
	}
	if err := durable.WriteFile(d.paperPath(p.ID), d.store.sealer.Seal(nil, nil, data, place(papersBucket, []byte(p.ID))), 0o600); err != nil {
		return fault.New("file", d.paperPath(p.ID), "it can't be written").Because(err)
	}
	return d.store.change(func(t *tx) error { return t.keepPaper(visit, p) })
}

// missing says which of a deed's questions have no answer.
func (v typed) missing(asks []ask) wrong {
	bad := wrong{}
	for _, q := range asks {
		answered := v.text(q.Name) != "" || q.Kind == "file" && v.has(q.Paper)
		if q.Must && !answered {
			bad[q.Name] = "This is needed."
		}
		if q.Kind == "letter" && len(v.text(q.Name)) > maxLetter {
			bad[q.Name] = "Shorter, please: 8,000 letters at most. A longer text goes along as a PDF."
		}
	}
	return bad
}

// carryOut signs what a deed enters and has the log take it. What is wrong with the
// answers comes back by field; then nothing is signed.
func (d *Desk) carryOut(c *call, f *Form, vehicle, place string, do *deed) (wrong, error) {
	ctx := c.r.Context()
	if f.On {
		return nil, nil
	}
	if f.Notes == nil {
		if do.bring != nil {
			if bad, err := do.bring(f); bad != nil || err != nil {
				return bad, err
			}
		}
		v := typed{f.Values, f.papers}
		if bad := v.missing(do.Asks); len(bad) > 0 {
			return bad, nil
		}
		entries, bad := do.enter(v)
		if len(bad) > 0 {
			return bad, nil
		}
		if err := d.signForm(ctx, c.account, f, vehicle, place, entries); err != nil {
			return nil, err
		}
	}
	var ans *client.SubmitAnswer
	ans, err := d.line.SubmitEach(ctx, f.Notes...)
	if err != nil {
		return nil, err
	}
	d.cars.forget()
	var again *Form
	switch refused := ans.Refused(); {
	case refused == len(f.Notes):
		f.Notes = nil // it may be put right, and signed anew
	case refused > 0:
		if again, err = d.takeApart(f, ans); err != nil {
			return nil, err
		}
		f.On, f.Values = true, nil
	default:
		f.On, f.Values = true, nil
	}
	if err := d.keepForm(f); err != nil {
		return nil, err
	}
	if f.On {
		d.handInOf(ctx, f)
	}
	if again != nil {
		*f = *again
	}
	for _, r := range ans.Records {
		if r.Error != nil {
			return nil, fault.New(r.Error.Code, "", sentence(r.Error.Error)).WithHint(r.Error.Hint)
		}
	}
	if do != nil {
		d.wrote(c.account, "pressed “"+do.Button+"”", strings.TrimPrefix(vehicle, "vehicle/"))
	}
	return nil, nil
}

// takeApart leaves with a form what the log took of it. What it refused goes on as a form
// of its own, with its papers and all that was typed.
func (d *Desk) takeApart(f *Form, ans *client.SubmitAnswer) (again *Form, err error) {
	again = &Form{ID: d.newID(), Account: f.Account, Path: f.Path, Values: f.Values}
	var taken [][]byte
	refused := map[string]bool{} // by leaf hash
	for i, note := range f.Notes {
		if ans.Records[i].Error == nil {
			taken = append(taken, note)
			continue
		}
		r, err := record.Open(note)
		if err != nil {
			return nil, err
		}
		refused[verify.Hex(r.Hash)] = true
	}
	f.Notes = taken
	return again, d.store.change(func(t *tx) error {
		all, err := t.papers(f.ID)
		for _, p := range all {
			if err != nil || !refused[p.Leaf] {
				continue
			}
			p.Leaf, p.Sum = "", ""
			if err = t.delete(papersBucket, f.ID+"/"+p.ID); err == nil {
				err = t.keepPaper(again.ID, p)
			}
			again.papers = append(again.papers, p)
		}
		if err != nil {
			return err
		}
		return t.put(formsBucket, again.ID, again)
	})
}

// signForm signs a deed's records, each after the one before in its case, and keeps
// them with their papers before anybody hears of it. Letters and amounts become papers.
func (d *Desk) signForm(ctx context.Context, a *Account, f *Form, vehicle, place string, entries []entry) error {
	d.firm(ctx) // asked for before others have to wait
	d.saving.Lock()
	defer d.saving.Unlock()
	if signed, err := d.keptForm(f.ID); err != nil || signed != nil && signed.Notes != nil {
		if signed != nil { // somebody pressed twice
			*f = *signed
		}
		return err
	}
	have, err := d.papersOf(f.ID)
	if err != nil {
		return err
	}
	for _, p := range have { // of a try that the log refused
		if p.MediaType == letterType {
			if err := d.store.change(func(t *tx) error { return t.delete(papersBucket, f.ID+"/"+p.ID) }); err != nil {
				return err
			}
			os.Remove(d.paperPath(p.ID))
		}
	}
	all, err := d.papersOf(f.ID)
	if err != nil {
		return err
	}
	f.Costs = nil
	now, id, prev := d.cfg.Now(), f.ID, ""
	var signed []*Paper
	for i, e := range entries {
		if i > 0 { // the case has gone on by the one before
			if id, err = record.NewUUIDv7(now, rand.Reader); err != nil {
				return err
			}
			e.Body = e.Body.With("prev", jcs.Text(prev))
		}
		var papers []*Paper
		for _, p := range all {
			if e.Papers == nil || slices.Contains(e.Papers, p.Kind) {
				papers = append(papers, p)
			}
		}
		for kind, text := range e.Letters {
			p := &Paper{MediaType: letterType, Bytes: int64(len(text)), Kind: kind}
			if err := d.writePaper(f.ID, p, []byte(text)); err != nil {
				return err
			}
			papers = append(papers, p)
		}
		costs, err := commit(id, &e)
		if err != nil {
			return err
		}
		f.Costs = append(f.Costs, costs...)
		s, err := d.signAt(a, e.Type, vehicle, cmp.Or(e.Place, place), d.local(ctx, now), id, e.Body, papers, e.Refs)
		if err != nil {
			return err
		}
		f.Notes, prev, signed = append(f.Notes, s.Note), s.Hash, append(signed, papers...)
		if i == 0 {
			f.Case = s.Hash
		}
	}
	return d.keepForm(f, signed...)
}

// commit puts commitments in the place of amounts, and returns what opens them.
func commit(id string, e *entry) (all []record.Opening, err error) {
	for _, c := range e.Costs {
		key, err := record.NewCommitmentKey(rand.Reader)
		if err != nil {
			return nil, err
		}
		o := record.NewOpening(key, id, c.Field, c.Amount)
		all = append(all, o)
		if c.Line < 0 {
			e.Body = e.Body.With(c.Field, jcs.Text(o.Commitment))
			continue
		}
		lines := slices.Clone(e.Body.Get("lines").List)
		lines[c.Line] = lines[c.Line].With(c.Field, jcs.Text(o.Commitment))
		e.Body = e.Body.With("lines", jcs.Array(lines...))
	}
	return all, nil
}

// handInOf hands in the papers and amounts of a form at once, so that its page shows
// them; what fails is tried again by itself.
func (d *Desk) handInOf(ctx context.Context, f *Form) {
	within, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	err := d.handInCosts(within, f)
	papers, perr := d.papersOf(f.ID)
	err = errors.Join(err, perr)
	for _, p := range papers {
		if p.Leaf != "" && !p.HandedIn {
			err = errors.Join(err, d.handInOne(within, f.ID, p))
		}
	}
	if err != nil {
		select {
		case d.papersWait <- struct{}{}:
		default:
		}
	}
}

// handInCosts gives the nodes the amounts of a form whose records are on the log.
func (d *Desk) handInCosts(ctx context.Context, f *Form) error {
	if len(f.Costs) == 0 || !f.On {
		return nil
	}
	for _, note := range f.Notes {
		r, err := record.Open(note)
		if err != nil {
			return err
		}
		for _, v := range documents.Opened(r, f.Costs) {
			err := d.line.askFor(ctx, patience, func(ctx context.Context, c *client.Client) error { _, err := v.Send(ctx, c); return err })
			if code := fault.Code(err); err != nil && code != "document_erased" {
				return err
			}
		}
	}
	f.Costs = nil
	return d.keepForm(f)
}

// handInForms tries again with the amounts that no node took.
func (d *Desk) handInForms(ctx context.Context) error {
	var due []*Form
	err := d.store.read(func(t *tx) error {
		return t.each(formsBucket, func(_ string, open func(any) error) error {
			f := new(Form)
			err := open(f)
			if f.On && len(f.Costs) > 0 {
				due = append(due, f)
			}
			return err
		})
	})
	for _, f := range due {
		err = errors.Join(err, d.handInCosts(ctx, f))
	}
	return err
}
