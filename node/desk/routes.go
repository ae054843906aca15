package desk

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/web"
)

// route is one address of the desk, and who may use it.
type route struct {
	pattern string
	may     []Role // nil: everybody, signed in or not
	do      func(*call) error
}

var (
	everyone = Roles
	inside   = []Role{Administrator, Reception, Workshop, Support, Arbitrator, Financier, Reader} // all but customers
	enters   = []Role{Administrator, Reception, Workshop}
	handles  = []Role{Administrator, Reception, Workshop, Support, Arbitrator, Financier}
	opens    = []Role{Administrator, Reception}
	shares   = []Role{Administrator, Reception}
	governs  = []Role{Administrator}
)

// routes is the one table of what there is.
func (d *Desk) routes() []route {
	return []route{
		{"GET /signin", nil, d.getSignIn},
		{"POST /signin", nil, d.postSignIn},
		{"GET /join", nil, d.getJoin},
		{"POST /join", nil, d.postJoin},
		{"POST /signout", nil, d.postSignOut},
		{"POST /passkey", nil, d.postPasskey},
		{"POST /passkey/used", nil, d.postPasskeyUsed},
		{"POST /passkey/new", nil, d.postNewPasskey},
		{"POST /passkey/made", nil, d.postPasskeyMade},
		{"POST /stay", everyone, func(c *call) error { c.w.WriteHeader(http.StatusNoContent); return nil }},

		{"GET /{$}", everyone, d.getToday},
		{"POST /send", enters, d.postSend},
		{"GET /visit", enters, d.getVisit},
		{"GET /visit/{id}", enters, d.getVisit},
		{"POST /visit/check", enters, d.postCheck},
		{"POST /visit", enters, d.postVisit},
		{"POST /visit/{id}/slip", enters, d.postSlip},
		{"POST /visit/{id}/papers", enters, d.postPaper},
		{"GET /visit/{id}/papers/{paper}", enters, d.getPaper},
		{"GET /cars", everyone, d.getCars},
		{"GET /cars/{vin}", everyone, d.getCard},
		{"GET /cars/{vin}/proof", everyone, d.getProof},
		{"GET /cars/{vin}/documents/{leaf}/{number}", everyone, d.getDocument},
		{"POST /cars/{vin}/share", shares, d.postShare},
		{"POST /cars/{vin}/stop", shares, d.postStop},
		{"GET /cars/{vin}/report", everyone, d.getReport},

		{"GET /cases", inside, d.getCases},
		{"GET /cases/{vin}/{case}", inside, d.getCase},
		{"POST /cases/{vin}/{case}", handles, d.postCase},
		{"GET /cases/{vin}/{case}/report", inside, d.getReport},
		{"GET /cars/{vin}/open/{what}", opens, d.getOpening},
		{"POST /cars/{vin}/open/{what}", opens, d.postOpening},

		{"GET /key", handles, d.getKeyRequest},
		{"GET /people", governs, d.getPeople},
		{"POST /people/invite", governs, d.postInvite},
		{"POST /people/{no}", governs, d.postPerson},
		{"GET /people/{no}/key", governs, d.getKeyRequest},
		{"GET /status", governs, d.getStatus},
	}
}

// call is one request, by an account or by nobody.
type call struct {
	w       http.ResponseWriter
	r       *http.Request
	account *Account
	ends    time.Time     // of the account's session, however busy it is
	whole   io.ReadCloser // the body, without the cap on forms
}

// contentPolicy lets a page use what the desk itself serves, and nothing else.
const contentPolicy = "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

// maxForm is the cap on a form in bytes.
const maxForm = 256 << 10

// Handler serves the desk.
func (d *Desk) Handler() http.Handler {
	mux := http.NewServeMux()
	for _, rt := range d.routes() {
		mux.HandleFunc(rt.pattern, func(w http.ResponseWriter, r *http.Request) { d.serve(&call{w: w, r: r}, rt) })
	}
	files, err := fs.Sub(pages, "pages")
	if err != nil {
		panic(err) // the name is a constant
	}
	for _, name := range []string{"desk.css", "desk.js"} {
		mux.HandleFunc("GET /"+name, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "no-cache")
			http.ServeFileFS(w, r, files, name)
		})
	}
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, r *http.Request) { w.Write([]byte("ok\n")) })
	if d.checker != nil { // its files are the same for everybody; the car's own file comes from this desk
		site := d.checker.Handler()
		mux.Handle("GET /check", rooted(site))
		for _, path := range d.checker.Files() {
			mux.Handle("GET "+path, site)
		}
	}
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		d.serve(&call{w: w, r: r}, route{do: func(*call) error { return errNoPage }})
	})
	return web.Guard(contentPolicy, d.named(http.NewCrossOriginProtection().Handler(mux)))
}

// rooted asks a handler for its first page.
func rooted(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r = r.Clone(r.Context())
		r.URL.Path = "/"
		h.ServeHTTP(w, r)
	})
}

// named answers under the desk's own name only: another website may have a name
// that leads to this machine (DNS rebinding).
func (d *Desk) named(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !slices.Contains(d.hosts, r.Host) && r.URL.Path != "/healthz" {
			http.Error(w, "The desk is at "+d.cfg.URL, http.StatusMisdirectedRequest)
			return
		}
		next.ServeHTTP(w, r)
	})
}

var (
	errNoPage = fault.New("not_found", "", "There is no such page.")
	errRole   = fault.New("forbidden", "", "Your account isn't for this.").WithHint("Whoever looks after accounts at your firm can change that.")
)

// serve finds out who asks, whether they may, and answers.
func (d *Desk) serve(c *call, rt route) {
	c.w.Header().Set("Cache-Control", "no-store") // no one finds it after a sign-out
	c.whole = c.r.Body
	c.r.Body = http.MaxBytesReader(c.w, c.r.Body, maxForm)
	a, s, ended, err := d.session(c.r)
	if !ended {
		c.account, c.ends = a, s.Began.Add(sessionEnds)
	}
	switch {
	case err != nil:
	case rt.may == nil:
		err = rt.do(c)
	case c.account == nil:
		err = d.toSignIn(c, rt, a, ended)
	case !rt.lets(a, c.r):
		err = errRole
	default:
		err = rt.do(c)
	}
	if err != nil {
		d.refuse(c, err)
	}
}

// lets reports whether a route is for an account, and the car in a request's address too.
func (rt route) lets(a *Account, r *http.Request) bool {
	vin := r.PathValue("vin")
	return slices.Contains(rt.may, a.Role) && (vin == "" || a.sees(vin))
}

// toSignIn leads to the sign-in and back. What was typed when the session had
// ended is kept, and shown again after it.
func (d *Desk) toSignIn(c *call, rt route, was *Account, ended bool) error {
	next := c.r.URL.RequestURI()
	if c.r.Method != http.MethodGet {
		next = "/"
		if was != nil && rt.lets(was, c.r) {
			next = cmp.Or(d.keepTyped(c, rt, was), next)
		}
	}
	q := url.Values{"next": {next}}
	if ended {
		q.Set("ended", "1")
	}
	c.to("/signin?" + q.Encode())
	return nil
}

// to leads the browser to another page.
func (c *call) to(path string) { http.Redirect(c.w, c.r, path, http.StatusSeeOther) }

// refuse shows an error as a page.
func (d *Desk) refuse(c *call, err error) {
	status, says := http.StatusInternalServerError, errorView{Says: "Something went wrong here.", Do: "Try again. If it stays so, tell whoever looks after this desk."}
	var tooLarge *http.MaxBytesError
	switch code := fault.Code(err); {
	case errors.As(err, &tooLarge):
		status, says = http.StatusRequestEntityTooLarge, errorView{Says: "That was too much text.", Do: "Shorten it, and save again."}
	case code == "not_found":
		status = http.StatusNotFound
	case code == "forbidden" && err == error(errRole):
		status = http.StatusForbidden
	case noLine(err):
		status, says = http.StatusServiceUnavailable, errorView{Says: "No line at the moment.", Do: "Go on taking cars in: that is kept here, and sent by itself. Cards open again when the line is back."}
	case code != "internal":
		status = http.StatusUnprocessableEntity
	default:
		d.cfg.Log.Error("a page failed", "path", c.r.URL.Path, "err", err)
	}
	if status < 500 && status != http.StatusRequestEntityTooLarge {
		says = errorView{Says: err.Error(), Do: fault.Hint(err)}
	}
	d.show(c, status, "error", frame{Title: says.Says}, says)
}

// errorView is what the page of an error says.
type errorView struct {
	Says, Do string
	Typed    string // where what was typed is kept; "" for nothing
}
