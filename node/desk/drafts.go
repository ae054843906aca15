package desk

import (
	"cmp"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
)

var errOldPage = fault.New("request_form", "id", "This page is too old, or not whole.").WithHint("Open it anew.")

// readForm keeps what somebody typed and chose. wrong tells of files that aren't taken.
// Without a session no file is.
func (d *Desk) readForm(c *call, a *Account) (f *Form, bad wrong, err error) {
	kind, params, _ := mime.ParseMediaType(c.r.Header.Get("Content-Type"))
	values, files := url.Values{}, map[string][][]byte{}
	bad = wrong{}
	room := int64(maxForm) // for all that was typed
	if kind == "multipart/form-data" {
		in := multipart.NewReader(http.MaxBytesReader(c.w, c.whole, maxUpload), params["boundary"])
		for {
			part, err := in.NextPart()
			if err == io.EOF {
				break
			}
			if err != nil {
				return nil, nil, err
			}
			if part.FileName() != "" && c.account == nil {
				continue
			}
			limit := room
			if part.FileName() != "" {
				limit = maxPaper
			}
			data, err := io.ReadAll(io.LimitReader(part, limit+1))
			switch name := part.FormName(); {
			case err != nil:
				return nil, nil, err
			case int64(len(data)) > limit && part.FileName() == "":
				return nil, nil, &http.MaxBytesError{Limit: maxForm}
			case int64(len(data)) > limit:
				bad[name] = "This is too large: 16 MB at most."
			case part.FileName() != "" && len(data) > 0:
				files[name] = append(files[name], data)
			case part.FileName() == "" && !strings.HasPrefix(name, "file:"):
				values.Add(name, string(data))
				room -= int64(len(data))
			}
		}
	} else if err := c.r.ParseForm(); err != nil {
		return nil, nil, err
	} else {
		values = c.r.PostForm
	}
	id := values.Get("id")
	if !visitID.MatchString(id) {
		return nil, nil, errOldPage
	}
	f = &Form{ID: id, Account: a.No, Path: c.r.URL.Path, Values: values}
	if old, err := d.keepNew(f); old != nil || err != nil {
		if err == nil && !old.On && !old.holds(values, files) {
			return old, wrong{"": "Your changes are not taken, and nothing was sent this time."}, nil
		}
		return old, nil, err
	}
	for name, all := range files {
		for _, data := range all {
			if _, what, err := d.addPaper(id, strings.TrimPrefix(name, "file:"), data); err != nil {
				return nil, nil, err
			} else if what != "" {
				bad[name] = what
			}
		}
	}
	f.papers, err = d.papersOf(id)
	return f, bad, err
}

// typing reports whether a form comes while somebody types into it, to be kept and no more.
func (c *call) typing() bool { return c.r.URL.Query().Has("keep") }

// keepNew keeps what was typed, or returns the form that is signed already: somebody
// pressed twice, or the log's answer was lost.
func (d *Desk) keepNew(f *Form) (signed *Form, err error) {
	d.saving.Lock()
	defer d.saving.Unlock()
	if v, err := d.keptVisit(f.ID); v != nil || err != nil { // papers of both are kept by that id
		return nil, cmp.Or(err, error(errOldPage))
	}
	old, err := d.keptForm(f.ID)
	if old != nil && (old.Account != f.Account && old.Account != 0 || old.Path != f.Path) {
		return nil, errOldPage
	}
	if err != nil || old != nil && (old.On || old.Notes != nil) {
		return old, err
	}
	return nil, d.keepForm(f)
}

// holds reports whether a form has all that was typed and chosen.
func (f *Form) holds(values url.Values, files map[string][][]byte) bool {
	for name, all := range values {
		if !slices.Equal(all, f.Values[name]) {
			return false
		}
	}
	for _, all := range files {
		for _, data := range all {
			if !slices.ContainsFunc(f.papers, func(p *Paper) bool { return p.Bytes == int64(len(data)) }) {
				return false
			}
		}
	}
	return len(values) == len(f.Values) || len(values) == 2 // the page of a signed form sends id and do alone
}

// backTo is the address at which somebody goes on with a form.
func (c *call) backTo(f *Form) string {
	q := url.Values{"typed": {f.ID}}
	if visit := c.r.URL.Query().Get("visit"); visit != "" {
		q.Set("visit", visit)
	}
	return c.r.URL.EscapedPath() + "?" + q.Encode()
}

// keepTyped keeps the text that somebody typed whose session has ended, as a draft of
// their own, and returns where it is; "" if nothing is kept.
func (d *Desk) keepTyped(c *call, rt route, a *Account) string {
	switch rt.pattern {
	case "POST /cases/{vin}/{case}", "POST /cars/{vin}/open/{what}":
		if f, _, err := d.readForm(c, a); err == nil {
			return c.backTo(f)
		}
	case "POST /visit", "POST /visit/check":
		if at, err := d.keepVisitOf(c, a); err == nil {
			return at
		}
	}
	return ""
}

// keepVisitOf is keepTyped for a visit. One that is signed, or another's, stays as it is:
// the draft is kept beside it.
func (d *Desk) keepVisitOf(c *call, a *Account) (at string, err error) {
	if err := c.r.ParseForm(); err != nil {
		return "", err
	}
	v, err := d.visitOf(c.r.PostForm)
	if err != nil {
		return "", err
	}
	at = "/visit/" + v.ID
	switch {
	case v.Work != nil:
		return at, nil
	case v.Reading == nil && (v.Account == 0 || v.Account == a.No):
		v.Account, v.By = a.No, a.Name
		return at, d.keep(v)
	}
	f := &Form{ID: d.newID(), Account: a.No, Path: at, Values: c.r.PostForm}
	return at + "?go=on&typed=" + f.ID, d.keepForm(f)
}
