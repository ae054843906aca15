package desktest

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// User simulates a person who uses the desk in a browser without JavaScript.
type User struct {
	authz.Principal
	Desk   *Desk
	Client *http.Client
	Header http.Header // sent with every request

	t      testing.TB
	portal bool // the user visits the portal instead of the staff site
}

// Visitor returns a user who is not signed in.
func (d *Desk) Visitor() *User {
	jar, err := cookiejar.New(nil)
	Must(d.t, err)
	client := &http.Client{Jar: jar, Timeout: time.Minute, Transport: &http.Transport{DisableKeepAlives: true}}
	return &User{Desk: d, Client: client, Header: http.Header{}, t: d.t}
}

// SignIn starts a new session without checking credentials.
func (u *User) SignIn() {
	u.t.Helper()
	token := rand.Text()
	Must(u.t, u.Desk.DB.Update(u.t.Context(), func(tx *store.Tx) error {
		return auth.ImportSession(tx, fmt.Sprintf("%x", sha256.Sum256([]byte(token))), u.Account, tx.Now(), tx.Now())
	}))
	u.Client.Jar.SetCookies(u.Site(), []*http.Cookie{{Name: u.cookieName(), Value: token}})
}

// Register registers the user's key and role on the log, as the member's administrator would.
func (u *User) Register() {
	u.t.Helper()
	d, ctx := u.Desk, u.t.Context()
	Must(u.t, d.Cluster.AddKey(ctx, []byte(u.Get("/key").HTML)))
	if role := u.Role.LogRole(); role != "" {
		Must(u.t, d.Cluster.GrantRole(ctx, d.Config.Member, u.Actor(), role))
	}
}

// Do sends a request, follows redirects and returns the response, whatever its status.
func (u *User) Do(method, path, contentType string, body io.Reader) *Page {
	u.t.Helper()
	request, err := http.NewRequestWithContext(u.t.Context(), method, u.Site().String()+path, body)
	Must(u.t, err)
	request.Header = u.Header.Clone()
	request.Header.Set("Content-Type", contentType)
	response, err := u.Client.Do(request)
	Must(u.t, err)
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	Must(u.t, err)
	page := &Page{
		Status: response.StatusCode, Path: response.Request.URL.RequestURI(), Header: response.Header,
		HTML: string(content), t: u.t,
	}
	if strings.HasPrefix(page.Header.Get("Content-Type"), "text/") {
		page.WantTranslated()
	}
	if page.Status == http.StatusInternalServerError {
		u.t.Errorf("%s %s: internal error", method, path)
	}
	return page
}

// Try loads a page, whatever its status.
func (u *User) Try(path string) *Page {
	u.t.Helper()
	return u.Do(http.MethodGet, path, "", nil)
}

// Get loads a page that must have status 200.
func (u *User) Get(path string) *Page {
	u.t.Helper()
	return u.Try(path).WantStatus(http.StatusOK)
}

// WaitFor reloads a page until it shows a text.
func (u *User) WaitFor(path, text string) *Page {
	u.t.Helper()
	return u.WaitUntil(path, func(page *Page) { page.Shows(text) })
}

// WaitUntil reloads a page until it passes some assertions.
func (u *User) WaitUntil(path string, assert func(*Page)) (page *Page) {
	u.t.Helper()
	Eventually(u.t, func() error {
		page = u.Try(path)
		return page.Check(assert)
	})
	return page
}

// Post submits a URL-encoded form.
func (u *User) Post(path string, values url.Values) *Page {
	u.t.Helper()
	return u.Do(http.MethodPost, path, "application/x-www-form-urlencoded", strings.NewReader(values.Encode()))
}

// PostFiles submits a multipart form. The files are keyed by field name.
func (u *User) PostFiles(path string, values url.Values, files map[string][]byte) *Page {
	u.t.Helper()
	var body bytes.Buffer
	parts := multipart.NewWriter(&body)
	for name, all := range values {
		for _, value := range all {
			Must(u.t, parts.WriteField(name, value))
		}
	}
	for name, content := range files {
		part, err := parts.CreateFormFile(name, "upload")
		Must(u.t, err)
		part.Write(content)
	}
	Must(u.t, parts.Close())
	return u.Do(http.MethodPost, path, parts.FormDataContentType(), &body)
}

// Set sets fields in a form and returns the form. The pairs are alternating names and values. The form may be nil.
func Set(form url.Values, pairs ...string) url.Values {
	if form == nil {
		form = url.Values{}
	}
	for pair := range slices.Chunk(pairs, 2) {
		form.Set(pair[0], pair[1])
	}
	return form
}

// NewVisit opens the check-in form and fills it in. Further fields are alternating names and values.
func (u *User) NewVisit(vin, mileage string, fields ...string) url.Values {
	u.t.Helper()
	return Set(u.Get("/visit").Form("editor", "vin", vin, "km", mileage), fields...)
}

// Attach uploads a file for a check-in form. On success, the response body is the file's ID.
func (u *User) Attach(visit url.Values, content []byte) *Page {
	u.t.Helper()
	return u.Do(http.MethodPost, "/visit/"+visit.Get("id")+"/papers", "", bytes.NewReader(content))
}

// SaveVisit submits a check-in form, confirms any warnings and returns the page of the saved visit.
func (u *User) SaveVisit(visit url.Values) *Page {
	u.t.Helper()
	page := u.Post("/visit", visit)
	if page.Status == http.StatusUnprocessableEntity {
		visit["seen"] = page.Form("editor")["seen"]
		page = u.Post("/visit", visit)
	}
	if page.Path != "/visit/"+visit.Get("id") {
		u.t.Fatalf("the visit was not saved: %s: %s", page.Path, page.Text())
	}
	return page.WantStatus(http.StatusOK)
}

// CheckIn saves a new visit, waits until it is on the log and returns its page.
func (u *User) CheckIn(vin, mileage string, fields ...string) *Page {
	u.t.Helper()
	return u.WaitUntil(u.SaveVisit(u.NewVisit(vin, mileage, fields...)).Path, func(page *Page) {
		if !page.Has(Msg("repair.checked_in")) {
			page.Shows(Msg("visit.accepted"))
		}
	})
}
