package ui

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// newSite returns a site whose session token is the name of a role, with the prefix "expired-" for an ended session.
func newSite(routes ...Route) http.Handler {
	templates, err := ReadTemplates(fstest.MapFS{"test.html": {Data: []byte(`{{define "main"}}{{template "form" .}}{{end}}`)}})
	if err != nil {
		panic(err)
	}
	return NewHandler(Config{
		Origin:    &url.URL{Scheme: "https", Host: "desk.example"},
		Routes:    routes,
		Templates: templates,
		Authenticate: func(_ context.Context, token string, _ bool) (*authz.Session, error) {
			role, expired := strings.CutPrefix(token, "expired-")
			return &authz.Session{Principal: authz.Principal{Role: authz.Role(role)}, Expired: expired}, nil
		},
		Host: func(context.Context) (string, *time.Location) { return "Garage", time.UTC },
		Now:  time.Now,
		Log:  slog.New(slog.DiscardHandler),
	})
}

func newPost(token, contentType string, body io.Reader) *http.Request {
	r := httptest.NewRequest(http.MethodPost, "https://desk.example/test", body)
	r.Header.Set("Content-Type", contentType)
	r.AddCookie(&http.Cookie{Name: "desk", Value: token})
	return r
}

func serve(site http.Handler, r *http.Request) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	site.ServeHTTP(w, r)
	return w
}

func TestOtherSitesAreRefused(t *testing.T) {
	site := newSite(Handle("POST /test", authz.EnterVisits, (*Request).NoContent))
	for _, c := range []struct {
		host, header, value string
		want                int
	}{
		{"desk.example", "Sec-Fetch-Site", "same-origin", http.StatusNoContent},
		{"DESK.example:443", "Origin", "https://desk.example", http.StatusNoContent},
		{"127.0.0.1:7490", "Origin", "https://desk.example", http.StatusNoContent},
		{"desk.example", "Sec-Fetch-Site", "cross-site", http.StatusForbidden},
		{"desk.example", "Sec-Fetch-Site", "same-site", http.StatusForbidden},
		{"desk.example", "Origin", "https://other.example", http.StatusForbidden},
		{"other.example", "X-Forwarded-Host", "desk.example", http.StatusMisdirectedRequest},
	} {
		r := newPost("reception", "", nil)
		r.Host = c.host
		r.Header.Set(c.header, c.value)
		if w := serve(site, r); w.Code != c.want || w.Header().Get("Content-Security-Policy") != contentSecurityPolicy {
			t.Errorf("%+v: status %d, headers %v", c, w.Code, w.Header())
		}
	}
}

func TestFormKeepsUserTextAsText(t *testing.T) {
	const markup = `"></textarea><script>`
	text := i18n.Raw(markup)
	view := form.View{Errors: form.Errors{"": text, "field": text}, Values: url.Values{"field": {markup}}}
	for _, kind := range []form.Kind{
		form.Text, form.TextArea, form.Email, form.Money, form.Mileage, form.Date,
		form.Radio, form.Checkboxes, form.Select, form.File, form.Hidden,
	} {
		options := []form.Option{{Value: markup, Label: text}}
		view.Fields = append(view.Fields, form.Field{Name: "field", Kind: kind, Required: true, Options: options})
	}
	site := newSite(HandlePublic("POST /test", func(r *Request) error {
		return r.Render(http.StatusOK, Page{Template: "test", Title: text}, view)
	}))
	page := serve(site, newPost("reader", "", nil)).Body.String()
	if strings.Count(page, `name="field"`) != len(view.Fields) || strings.Contains(page, "<script>") {
		t.Error(page)
	}
}

func TestErrorPages(t *testing.T) {
	for _, c := range []struct {
		err    error
		status int
		text   string
	}{
		{authz.ErrForbidden, http.StatusForbidden, "keine Berechtigung"},
		{fmt.Errorf("secret detail"), http.StatusInternalServerError, "interner Fehler"},
		{fault.New("desk_storage", "/secret/desk.db", "full"), http.StatusInsufficientStorage, "nichts gespeichert"},
		{fault.New("unreachable", "secret:7511", "down"), http.StatusServiceUnavailable, "Keine Verbindung"},
		{fault.New("vin", "", "too short"), http.StatusUnprocessableEntity, `lang="en"><bdi>too short`},
	} {
		r := newPost("", "", nil)
		r.Header.Set("Accept-Language", "de")
		w := serve(newSite(HandlePublic("POST /test", func(*Request) error { return c.err })), r)
		if page := w.Body.String(); w.Code != c.status || !strings.Contains(page, c.text) || strings.Contains(page, "secret") {
			t.Errorf("%v: status %d\n%s", c.err, w.Code, page)
		}
	}
}

func TestPagerPreservesOtherParameters(t *testing.T) {
	r := &Request{Request: httptest.NewRequest(http.MethodGet, "/cars?q=a%26b&after=one", nil)}
	want := Pager{First: "/cars?q=a%26b", Next: "/cars?after=two&q=a%26b"}
	if got := r.Pager("after", "two"); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestTemplatesCannotOverrideEachOther(t *testing.T) {
	for file, text := range map[string]string{
		"error.html":         `{{define "main"}}{{end}}`,
		"partials/mine.html": `{{define "table"}}{{end}}`,
		"mine.html":          `{{define "main"}}{{end}}{{define "pager"}}{{end}}`,
	} {
		if _, err := ReadTemplates(fstest.MapFS{file: {Data: []byte(text)}}); err == nil {
			t.Errorf("%s was accepted", file)
		}
	}
}
