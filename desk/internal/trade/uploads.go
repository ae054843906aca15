package trade

import (
	"crypto/rand"
	"errors"
	"strconv"
	"sync"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// previewLifetime is the time within which a user can confirm a previewed file.
const previewLifetime = 30 * time.Minute

// previews holds the file that each user last previewed. The files are only in memory, because a bank statement names
// people who are not customers.
type previews struct {
	files sync.Map // maps an account to its *heldFile
}

type heldFile struct {
	id, action string
	data       []byte
}

// upload is a file from a form that offers a preview.
type upload struct {
	data    []byte
	key     string // idempotency key
	preview bool
}

// receive returns the posted file, or the previewed file that the form confirms.
func (p *previews) receive(r *ui.Request, files []form.Upload) (upload, error) {
	u := upload{key: r.PostFormValue("id"), preview: r.PostFormValue("more") != ""}
	if len(files) > 0 {
		u.data = files[0].Data
		return u, nil
	}
	id := r.PostFormValue("previewed")
	if id == "" {
		return u, form.Errors{"file": i18n.M("form.required")}
	}
	stored, _ := p.files.Load(r.Principal.Account)
	held, ok := stored.(*heldFile)
	if !ok || held.id != id || !r.Posted(held.action) {
		return u, form.Errors{"file": label("preview.expired")}
	}
	u.data, u.key = held.data, id
	return u, nil
}

// confirmation holds a file, and returns the form that imports it with the same values in the named fields.
func (p *previews) confirmation(r *ui.Request, u upload, submit i18n.Message, fields ...string) *form.View {
	held, account := &heldFile{rand.Text(), r.PostFormValue("do"), u.data}, r.Principal.Account
	p.files.Store(account, held)
	id := held.id // the timer must not retain a file that has been replaced
	time.AfterFunc(previewLifetime, func() {
		if stored, ok := p.files.Load(account); ok && stored.(*heldFile).id == id {
			p.files.CompareAndDelete(account, stored)
		}
	})
	confirm := &form.View{ID: id, Action: r.URL.EscapedPath(), Spec: form.Spec{
		Name: held.action, Submit: submit, Fields: []form.Field{hidden("previewed", id)},
	}}
	for _, name := range fields {
		confirm.Fields = append(confirm.Fields, hidden(name, r.PostFormValue(name)))
	}
	return confirm
}

// withPreview adds the button that previews a form's file.
func withPreview(f *form.View) *form.View {
	f.Preview = label("preview")
	return f
}

// previewPage returns a page with the form that confirms an import, above the given changes.
func previewPage(r *ui.Request, confirm *form.View, changes section) *view {
	v := &view{Title: label("preview")}
	v.notice("warn", label("preview.help"))
	v.add(section{Forms: []*form.View{confirm}})
	v.add(changes)
	v.add(section{Links: []ui.Cell{link(label("preview.cancel"), r.URL.EscapedPath())}})
	return v
}

// problemSection lists the faults of a refused file. It reports false for any other error.
func problemSection(err error) (section, bool) {
	problems, ok := errors.AsType[*form.Problems](err)
	if !ok {
		return section{}, false
	}
	s := section{
		Title: label("problems"), Table: newTable("row", "column", "problem"),
		Text: i18n.M("parts.problems.help", "shown", len(problems.List), "total", problems.Count),
	}
	for _, p := range problems.List {
		addRow(&s.Table, ui.TextCell(strconv.Itoa(p.Line)), ui.TextCell(p.Column), ui.Cell{Text: p.Reason})
	}
	return s, true
}
