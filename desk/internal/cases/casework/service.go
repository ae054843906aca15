package casework

import (
	"context"
	"net/url"
	"regexp"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/verify/cases"
)

// HandleCases lets a user act in a case, limited further by Principal.CanSubmit.
var HandleCases = authz.Permit("cases.handle", authz.Handlers)

// Config holds the dependencies of a Service.
type Config struct {
	DB          *store.DB
	Log         *logclient.Client
	Model       *readmodel.Model
	Submit      *submit.Service
	Attachments *attachments.Service
	Visits      *visits.Service

	// AccountName returns the name of one of the desk's users, or "" if it is unknown.
	AccountName func(ctx context.Context, account int64) (string, error)
}

// Service handles cases on behalf of the desk's users.
type Service struct{ cfg Config }

// New returns a service.
func New(cfg Config) *Service { return &Service{cfg: cfg} }

// Request identifies a user and a page. The page shows either an existing case or the form for a new case.
type Request struct {
	By      authz.Principal
	Printer *i18n.Printer // formats the initial values of fields
	VIN     string
	Case    string // ID of an existing case
	Opening string // if Case is empty, the kind of case to open: "claim", "wrong" (a correction) or "dispute"
	Visit   string // optional ID of a visit, used to prefill the form that opens a case

	Difference string // optional ID of a claim whose reductions prefill the form for a new claim

	// Ground and Targets prefill the form for a new dispute; see DisputePath.
	Ground  string
	Targets []string
}

// CasePath returns the escaped URL path of a case.
func CasePath(vin, id string) string { return readmodel.CasePath(vin, id) }

// DisputePath returns the address of the form for a new dispute, with a ground and some entries preselected. The
// ground may be empty.
func DisputePath(vin, ground string, targets ...string) string {
	return vehicles.Path(vin) + "/open/dispute?" + url.Values{"claim": {ground}, "target": targets}.Encode()
}

func (r Request) path() string {
	if r.Case != "" {
		return CasePath(r.VIN, r.Case)
	}
	return vehicles.Path(r.VIN) + "/open/" + r.Opening
}

// authorise requires the given permission if the request is for an existing case, or OpenCases if it is for a new
// case.
func (r Request) authorise(permission authz.Permission) error {
	if r.Case == "" {
		permission = authz.OpenCases
	}
	if err := r.By.RequireVehicle(permission, r.VIN); err != nil {
		return err
	}
	if !caseIDPattern.MatchString(r.Case) && (r.Case != "" || openers[r.Opening] == nil) {
		return store.ErrNotFound
	}
	return nil
}

var caseIDPattern = regexp.MustCompile(`^[0-9a-f]{64}$`)

// Status distinguishes the results of a request.
type Status int

// The statuses.
const (
	Editing  Status = iota // Result.Page is to be shown
	Unsent                 // the log is unavailable, and the input is stored as a draft
	Queued                 // the records are signed and will be submitted automatically
	Accepted               // the records are on the log
)

// Result is the outcome of showing or submitting a form.
type Result struct {
	Status Status
	Page   *Page  // set if the status is Editing
	URL    string // the case's page if the status is Accepted; otherwise the page that resumes the form
}

// Page holds the data for a page that shows an existing case or the form for a new case.
type Page struct {
	VIN     string
	Vehicle string         // make and model, or the VIN
	Partial bool           // the member may read only this case, not the vehicle's history
	Case    *Detail        // nil on the form for a new case
	Main    *form.View     // the step that awaits the user; nil if there is none
	Others  []form.View    // optional steps
	Related []RelatedClaim // for a warranty claim, the vehicle's other claims
	Errors  form.Errors    // validation errors in the submitted form

	// Obsolete is true if the user's draft is for a step that the case no longer allows. The Typed field then holds
	// the text of the draft.
	Obsolete bool
	Typed    []string
}

// workspace holds a page and its available actions, before the user's input is added.
type workspace struct {
	history *readmodel.History
	subject string // history in which the case's records are stored; empty for a new case
	detail  *Detail
	related []RelatedClaim
	main    *action
	others  []*action
}

func (s *Service) loadWorkspace(ctx context.Context, r Request, draft url.Values) (w *workspace, err error) {
	if r.Case != "" {
		w, err = s.loadCase(ctx, r, draft)
	} else {
		w, err = s.loadOpening(ctx, r, draft)
	}
	if logclient.IsForbidden(err) {
		return nil, vehicles.ErrUnknown
	}
	return w, err
}

// action returns the offered action of the given name, or nil.
func (w *workspace) action(name string) *action {
	for _, a := range append([]*action{w.main}, w.others...) {
		if a != nil && a.Name == name {
			return a
		}
	}
	return nil
}

// present combines the workspace with the user's input, which may be empty.
func (s *Service) present(r Request, w *workspace, in input, errs form.Errors) Result {
	in.Errors = errs
	view := func(a *action) form.View {
		if a.Name == in.text("do") {
			return in.View(a.Spec, s.cfg.DB.Now())
		}
		return (&intake.Form{Values: a.initial}).View(a.Spec, s.cfg.DB.Now())
	}
	p := &Page{
		VIN: r.VIN, Vehicle: w.history.Title(), Partial: w.history.Partial, Case: w.detail, Related: w.related, Errors: errs,
	}
	if w.main != nil {
		p.Main = new(view(w.main))
	}
	for _, a := range w.others {
		p.Others = append(p.Others, view(a))
	}
	if in.ID == "" {
		return Result{Page: p}
	}
	if w.action(in.text("do")) == nil {
		p.Obsolete, p.Typed = true, in.freeText()
	}
	return Result{Page: p, URL: in.Link(in.ID)}
}

// actor returns the user's identity and roles on the log, for evaluating the case rules.
func (s *Service) actor(ctx context.Context, by authz.Principal) *cases.Actor {
	actor := &cases.Actor{
		Party: cases.Party{Member: s.cfg.Log.Name(), Actor: by.Actor()},
		Roles: s.cfg.Log.Roles(ctx, by.Actor(), by.Role.LogRole()),
	}
	if host := s.cfg.Log.Host(ctx); host.Suspended == nil {
		actor.Kinds = host.Kinds
	}
	return actor
}

func (s *Service) currency(ctx context.Context) string {
	return i18n.CurrencyOf(s.cfg.Log.Host(ctx).Country)
}
