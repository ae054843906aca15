package ui

import (
	"cmp"
	"errors"
	"maps"
	"net/http"
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
)

// ErrNotFound is shown as the 404 page.
var ErrNotFound = i18n.NewError("not_found", i18n.M("error.not_found"))

// statusByCode lists the error codes whose status is not 422.
var statusByCode = map[string]int{
	"not_found":       http.StatusNotFound,
	"forbidden":       http.StatusForbidden,
	"desk_conflict":   http.StatusConflict,
	"document_erased": http.StatusGone,
	"overloaded":      http.StatusServiceUnavailable,
	"unreachable":     http.StatusServiceUnavailable,
}

// errorView is the content of the error page.
type errorView struct {
	Message, Hint i18n.Message
	Cause         *fault.Error // untranslated error from a node, shown as a technical detail; optional
}

// Explain returns the status and the message with which an error is shown to a user.
func Explain(err error) (status int, message i18n.Message) {
	status, view := describeError(err)
	return status, view.Message
}

func describeError(err error) (status int, view errorView) {
	code := fault.Code(err)
	status = cmp.Or(statusByCode[code], http.StatusUnprocessableEntity)
	if translated, ok := errors.AsType[*i18n.Error](err); ok {
		return status, errorView{Message: translated.Message, Hint: translated.Hint}
	}
	if fields, ok := errors.AsType[form.Errors](err); ok && len(fields) > 0 {
		return status, errorView{Message: fields[slices.Sorted(maps.Keys(fields))[0]]}
	}
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return http.StatusRequestEntityTooLarge,
			errorView{Message: i18n.M("error.too_large"), Hint: i18n.M("error.too_large.hint")}
	}
	switch {
	case logclient.IsUnavailable(err):
		return http.StatusServiceUnavailable,
			errorView{Message: i18n.M("error.offline"), Hint: i18n.M("error.offline.hint")}
	case code == "internal" || code == "file" || code == "desk_key":
		// Hide the details of these errors, because they reveal file paths on the server.
		return http.StatusInternalServerError,
			errorView{Message: i18n.M("error.internal"), Hint: i18n.M("error.internal.hint")}
	case code == "desk_storage":
		return http.StatusInsufficientStorage,
			errorView{Message: i18n.M("error.storage"), Hint: i18n.M("error.internal.hint")}
	case code == "desk_conflict":
		return status, errorView{Message: i18n.M("error.conflict")}
	case code == "not_found":
		return status, errorView{Message: ErrNotFound.Message}
	}
	cause := &fault.Error{Code: code, What: err.Error(), Hint: fault.Hint(err)}
	return status, errorView{Message: i18n.M("error.rejected"), Cause: cause}
}

func (r *Request) renderError(err error) {
	status, view := describeError(err)
	if status >= http.StatusInternalServerError && status != http.StatusServiceUnavailable && r.Context().Err() == nil {
		r.server.Log.Error("request failed", "route", r.route.Pattern, "err", err)
	}
	r.Writer.Header().Del("Content-Disposition")
	if r.route.script || r.Render(status, Page{Template: "error", Title: view.Message}, view) != nil {
		r.Text(status, view.Message)
	}
}
