package ui

import (
	"cmp"
	"net/http"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// Cookie describes one of the site's cookies. All are HttpOnly, and Secure on an HTTPS site.
type Cookie struct {
	Suffix   string // appended to the site's cookie name
	Lifetime time.Duration
	SameSite http.SameSite
}

var (
	// SessionCookie outlives its session, so that a form posted after the timeout can be stored as a draft.
	SessionCookie = Cookie{Lifetime: 24 * time.Hour, SameSite: http.SameSiteStrictMode}

	// LanguageCookie holds the language chosen in this browser.
	LanguageCookie = Cookie{Suffix: "-language", Lifetime: 365 * 24 * time.Hour, SameSite: http.SameSiteLaxMode}
)

// name returns the cookie's name. The name includes the port, because browsers share cookies between all ports of a
// host.
func (c Cookie) name(r *Request) string {
	return cmp.Or(r.server.CookieName, "desk") + r.server.Origin.Port() + c.Suffix
}

// Get returns the cookie's value, or "".
func (c Cookie) Get(r *Request) string {
	cookie, err := r.Cookie(c.name(r))
	if err != nil {
		return ""
	}
	return cookie.Value
}

// Set stores a value in the browser. An empty value deletes the cookie.
func (c Cookie) Set(r *Request, value string) {
	maxAge := int(c.Lifetime.Seconds())
	if value == "" {
		maxAge = -1
	}
	http.SetCookie(r.Writer, &http.Cookie{
		Name: c.name(r), Value: value, Path: "/", MaxAge: maxAge,
		HttpOnly: true, Secure: r.server.Origin.Scheme == "https", SameSite: c.SameSite,
	})
}

// SessionToken returns the value of the session cookie, or "".
func (r *Request) SessionToken() string { return SessionCookie.Get(r) }

func (r *Request) browserLanguage() i18n.Language {
	if chosen := i18n.Language(LanguageCookie.Get(r)); chosen.Supported() {
		return chosen
	}
	return i18n.Negotiate(r.Header.Get("Accept-Language"))
}
