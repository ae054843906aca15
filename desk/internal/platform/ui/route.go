package ui

import (
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Handler serves a request. A returned error is shown as an error page.
type Handler func(*Request) error

// Route is a URL pattern with its access rule.
type Route struct {
	Pattern    string           // as for http.ServeMux
	Permission authz.Permission // required unless Public
	Public     bool

	handler   Handler
	maxUpload int64
	passive   bool
	script    bool
	saveDraft func(*Request) (resumeURL string)
}

// Handle returns a route for signed-in users who have a permission. If the pattern contains {vin}, the vehicle must
// also be in the user's scope.
func Handle(pattern string, permission authz.Permission, handler Handler) Route {
	return Route{Pattern: pattern, Permission: permission, handler: handler}
}

// HandlePublic returns a route that needs no session. Requests to it never extend a session.
func HandlePublic(pattern string, handler Handler) Route {
	return Route{Pattern: pattern, Public: true, handler: handler, passive: true}
}

// WithUploads raises the limit on the request body from MaxFormBytes to maxBytes.
func (r Route) WithUploads(maxBytes int64) Route {
	r.maxUpload = maxBytes
	return r
}

// ForScript marks a route that JavaScript calls. Its errors are sent as plain text instead of a page.
func (r Route) ForScript() Route {
	r.script = true
	return r
}

// OnExpired sets a function that runs instead of the handler when an authorised user's session has recently timed
// out. The function must do nothing except store the submitted text as that user's draft. It returns the URL at
// which the user can resume the form after signing in, or "". Request.ReadForm skips files in such a request.
func (r Route) OnExpired(saveDraft func(*Request) (resumeURL string)) Route {
	r.saveDraft = saveDraft
	return r
}

// authorise checks the route's permission and the scope of the vehicle in the path.
func (r Route) authorise(principal authz.Principal, pathVIN string) error {
	if pathVIN == "" {
		return principal.Require(r.Permission)
	}
	// An invalid VIN fails the check for users with a limited scope. Staff pass it, and the handler then explains
	// what is wrong with the VIN.
	vehicle, _ := authz.VehicleID(pathVIN)
	return principal.RequireVehicle(r.Permission, vehicle)
}

// WithVIN passes the normalised {vin} of the path to a handler.
func WithVIN(handler func(r *Request, vin string) error) Handler {
	return func(r *Request) error {
		vin, err := authz.VehicleID(r.PathValue("vin"))
		if err != nil {
			return ErrNotFound
		}
		return handler(r, vin)
	}
}

// PathID returns a numeric parameter of the path, as WholeNumber does.
func (r *Request) PathID(name string) int64 { return WholeNumber(r.PathValue(name)) }

// Revision returns the posted value of a form.Revision field, or 0 if there is none.
func (r *Request) Revision() int64 { return max(0, WholeNumber(r.FormValue("revision"))) }

// WholeNumber parses an ID, a revision or a typed quantity such as "1 200". For invalid text it returns -1, which
// every service rejects.
func WholeNumber(text string) int64 {
	if n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64); err == nil { // an ID may be longer than a quantity
		return n
	}
	if n, ok := scalar.ParseDecimal(text, 0); ok {
		return n
	}
	return -1
}
