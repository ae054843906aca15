package ui

import (
	"cmp"
	"context"
	"log/slog"
	"net/http"
	"net/url"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/node/web"
)

// Config describes a site.
type Config struct {
	Origin    *url.URL // from ParseOrigin
	Routes    []Route
	Templates *Templates
	Menu      []MenuItem
	Tabs      []MenuItem // see Request.sectionTabs

	// CookieName is the prefix of the site's cookie names. It defaults to "desk".
	CookieName string

	// Static, if set, registers handlers that serve the same content to everyone, such as the checker page.
	Static func(*http.ServeMux)

	// Authenticate returns the session for a cookie value, or nil. If active is true, the request counts as activity.
	Authenticate func(ctx context.Context, token string, active bool) (*authz.Session, error)

	// Host returns the legal name and time zone of the member that hosts the site.
	Host func(context.Context) (name string, zone *time.Location)
	// HostKinds returns the host member's kinds, such as DLR (dealer). Optional.
	HostKinds func(context.Context) []string

	// Frame, if set, supplies the parts of the layout that depend on stored data.
	Frame func(*Request) Frame

	Now func() time.Time
	Log *slog.Logger
}

const contentSecurityPolicy = "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self'; " +
	"connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

type server struct{ Config }

// NewHandler returns the handler of a site.
func NewHandler(cfg Config) http.Handler {
	s := &server{Config: cfg}

	pages := http.NewServeMux()
	for _, route := range cfg.Routes {
		pages.Handle(route.Pattern, s.handler(route))
	}
	if cfg.Static != nil {
		cfg.Static(pages)
	}
	pages.Handle("GET /desk.css", serveBundle(styles, "text/css; charset=utf-8"))
	pages.Handle("GET /desk.js", serveBundle(scripts, "text/javascript; charset=utf-8"))
	pages.Handle("/", s.handler(HandlePublic("/", func(*Request) error { return ErrNotFound })))

	protection := http.NewCrossOriginProtection()
	if err := protection.AddTrustedOrigin(cfg.Origin.String()); err != nil {
		panic(err) // ParseOrigin returns only valid origins.
	}
	root := http.NewServeMux()
	root.Handle("/", checkHost(cfg.Origin, protection.Handler(pages)))
	root.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte("ok\n")) })
	return web.Guard(contentSecurityPolicy, root)
}

func (s *server) handler(route Route) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, httpRequest *http.Request) {
		// Disable caching, so that the Back button cannot reveal a page after the user has signed out.
		w.Header().Set("Cache-Control", "no-store")
		if s.Origin.Scheme == "https" {
			w.Header().Set("Strict-Transport-Security", "max-age=31536000")
		}
		// The request is copied because net/http inspects the original body after the handler returns.
		r := &Request{Request: httpRequest.WithContext(httpRequest.Context()), Writer: w, server: s, route: route}
		r.limitBody()
		if err := s.serve(r); err != nil {
			r.renderError(err)
		}
	})
}

func (s *server) serve(r *Request) error {
	hostName, zone := s.Host(r.Context())
	r.HostName, r.Printer = hostName, i18n.NewPrinter(r.browserLanguage(), zone)

	var session *authz.Session
	if token := r.SessionToken(); token != "" {
		var err error
		if session, err = s.Authenticate(r.Context(), token, !r.route.passive); err != nil {
			return err
		}
	}
	if session != nil && !session.Expired {
		r.Session, r.Principal = session, session.Principal
		r.Printer = i18n.NewPrinter(cmp.Or(session.Language, r.Printer.Language), zone)
	}

	if !r.route.Public {
		if r.Session == nil {
			return redirectToSignIn(r, session)
		}
		if err := r.route.authorise(r.Principal, r.PathValue("vin")); err != nil {
			return err
		}
	}
	if err := r.parseSmallForm(); err != nil {
		return err
	}
	return r.route.handler(r)
}

// redirectToSignIn sends the user to the sign-in page, which returns to the current page afterwards. If a form was
// posted in an expired session, the route may store it as a draft first.
func redirectToSignIn(r *Request, expired *authz.Session) error {
	query := url.Values{"next": {r.returnPath()}}
	if expired != nil {
		query.Set("ended", "1")
		authorised := r.route.authorise(expired.Principal, r.PathValue("vin")) == nil
		if authorised && r.route.saveDraft != nil && r.parseSmallForm() == nil {
			r.Principal = expired.Principal
			query.Set("next", cmp.Or(r.route.saveDraft(r), "/"))
		}
	}
	return r.Redirect("/signin?" + query.Encode())
}
