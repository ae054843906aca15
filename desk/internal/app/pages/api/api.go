package api

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/customerdata/factimport"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/desk/internal/trade/tokens"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl"
)

const (
	basePath     = "/api/v1"
	maxJSONBytes = 2 << 20

	jsonType = "application/json"
	xmlType  = "application/xml"
	fileType = "application/octet-stream"
)

// API holds the services behind the routes.
type API struct {
	Tokens  tokens.Service
	Parts   *parts.Service
	Orders  *orders.Service
	Billing *billing.Service
	Imports *factimport.Service // nil on the portal
	Log     *slog.Logger
}

// endpoint is a route with its description.
type endpoint struct {
	id, pattern, summary string
	scope                tokens.Scope
	query                []string // names of the optional parameters
	keyed                bool     // uses the Idempotency-Key header
	handler
}

// handler is an endpoint's function together with the types of its request and response bodies.
type handler struct {
	request, response reflect.Type
	serve             ui.Handler
}

// These types represent request and response bodies that are not JSON.
type (
	none        struct{}
	xmlDocument []byte
	tableFile   []byte
	factFile    []byte
)

// format returns the media type and size limit of a body.
func format(body reflect.Type) (mediaType string, maxBytes int64) {
	switch body {
	case reflect.TypeFor[none]():
		return "", 0
	case reflect.TypeFor[xmlDocument]():
		return xmlType, ubl.MaxOrderBytes
	case reflect.TypeFor[tableFile]():
		return fileType, parts.MaxFileBytes
	case reflect.TypeFor[factFile]():
		return fileType, factimport.MaxFileBytes
	}
	return jsonType, maxJSONBytes
}

func handle[In, Out any](serve func(*ui.Request, In) (Out, error)) handler {
	return handler{reflect.TypeFor[In](), reflect.TypeFor[Out](), func(r *ui.Request) error {
		in, err := decode[In](r.Body)
		if err != nil {
			return err
		}
		out, err := serve(r, in)
		if err != nil {
			return err
		}
		if document, ok := any(out).(xmlDocument); ok {
			return r.Send(http.StatusOK, xmlType, document)
		}
		return r.JSON(out)
	}}
}

func decode[T any](body io.Reader) (value T, err error) {
	data, err := io.ReadAll(body)
	if err != nil {
		return value, err
	}
	switch target := any(&value).(type) {
	case *none:
	case *xmlDocument:
		*target = data
	case *tableFile:
		*target = data
	case *factFile:
		*target = data
	default:
		return decodeJSON[T](data)
	}
	return value, nil
}

// embeddedTypes removes the names of embedded Go types from the path of a JSON field.
var embeddedTypes = strings.NewReplacer("Terms.", "", "subject.", "")

func decodeJSON[T any](data []byte) (value T, err error) {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	err = decoder.Decode(&value)
	if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return value, fault.New("field", embeddedTypes.Replace(mismatch.Field), "unexpected JSON "+mismatch.Value)
	}
	if err != nil {
		return value, fault.New("request_form", "", "cannot decode the body: "+err.Error())
	}
	if _, err := decoder.Token(); err != io.EOF || !utf8.Valid(data) {
		return value, fault.New("request_form", "", "the body must be a single JSON value in UTF-8")
	}
	return value, nil
}

// Routes returns the API's routes. They are declared public because they use bearer tokens instead of sessions.
func (a API) Routes() []ui.Route {
	endpoints := append(a.endpoints(), a.factEndpoints()...)
	routes := []ui.Route{
		ui.HandlePublic("GET "+basePath+"/openapi.json", func(r *ui.Request) error { return r.JSON(describe(endpoints)) }),
	}
	for _, e := range endpoints {
		_, maxBytes := format(e.request)
		routes = append(routes, ui.HandlePublic(strings.Replace(e.pattern, "/", basePath+"/", 1), func(r *ui.Request) error {
			if err := a.serve(r, e); err != nil {
				return a.sendError(r, err)
			}
			return nil
		}).WithUploads(maxBytes))
	}
	return routes
}

func (a API) serve(r *ui.Request, e endpoint) (err error) {
	scheme, secret, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return tokens.ErrInvalid
	}
	if r.Principal, err = a.Tokens.Authenticate(r.Context(), secret, e.scope); err != nil {
		return err
	}
	// Check the query strictly, so that a misspelt or misplaced "test" parameter cannot result in a real order.
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return fault.New("request_form", "", "the URL's query is malformed")
	}
	for name, values := range query {
		if !slices.Contains(e.query, name) || len(values) > 1 {
			return fault.New("field", name, "unknown or repeated parameter")
		}
	}
	return e.serve(r)
}

// problem is the body of every error response.
type problem struct {
	Code    string `json:"code" doc:"stable error code"`
	Field   string `json:"field,omitempty" doc:"such as items[0].price"`
	Message string `json:"message"`
}

func (a API) sendError(r *ui.Request, err error) error {
	status, message := ui.Explain(err)
	p := problem{Code: fault.Code(err), Message: r.Printer.Text(message)}
	fields, _ := errors.AsType[form.Errors](err)
	cause, untranslated := err.(*fault.Error)
	switch {
	case status == http.StatusRequestEntityTooLarge:
		p.Code = "too_large"
	case status == http.StatusServiceUnavailable:
		r.Writer.Header().Set("Retry-After", "30")
	case status >= http.StatusInternalServerError:
		a.Log.Error("request failed", "route", r.Pattern, "err", err)
	case len(fields) > 0:
		p.Field = slices.Sorted(maps.Keys(fields))[0]
	case untranslated:
		p.Field, p.Message = cause.Where, cause.What
	}
	if errors.Is(err, tokens.ErrInvalid) {
		status = http.StatusUnauthorized
		r.Writer.Header().Set("WWW-Authenticate", "Bearer")
	}
	body, err := json.Marshal(p)
	if err != nil {
		return err
	}
	return r.Send(status, jsonType, body)
}
