package trade

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

// shopPages serves the pages for parts and orders. A page is a list of sections built from the shared table and form
// components, so one template renders them all. Its forms post to the page's own address.
type shopPages struct{ *Area }

const uploadBytes = ui.MaxFileBytes + ui.MaxFormBytes

// sharedRoutes returns the routes for both sites.
func (p shopPages) sharedRoutes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /parts", parts.ViewParts, show(p.search)),
		ui.Handle("GET /parts/items/{part}", parts.ViewParts, show(p.part)),
		ui.Handle("POST /parts/items/{part}", parts.OrderParts, post(p.part, p.postPart)),
		ui.Handle("GET /parts/proposals", parts.ViewParts, show(p.proposals)),
		ui.Handle("GET /parts/cart", parts.OrderParts, show(p.cart)),
		ui.Handle("POST /parts/cart", parts.OrderParts, post(p.cart, p.postCart)),
		ui.Handle("GET /parts/orders", parts.ViewParts, show(p.orderList)),
		ui.Handle("GET /parts/warranty", parts.ViewParts, show(p.warranty)),
		ui.Handle("GET /parts/orders/{order}", parts.ViewParts, show(p.order)),
		ui.Handle("POST /parts/orders/{order}", parts.ViewParts, post(p.order, p.postOrder)).WithUploads(uploadBytes),
		ui.Handle("GET /parts/orders/{order}/ubl", parts.ViewParts, p.document),
		ui.Handle("GET /parts/requests", parts.ViewParts, show(p.requestList)),
		ui.Handle("POST /parts/requests", parts.OrderParts, post(p.requestList, p.openRequest)).WithUploads(uploadBytes),
		ui.Handle("GET /parts/requests/{request}", parts.ViewParts, show(p.request)),
		ui.Handle("POST /parts/requests/{request}", parts.OrderParts, post(p.request, p.advanceRequest)),
		ui.Handle("GET /parts/requests/{request}/file", parts.ViewParts, p.requestFile),
		ui.Handle("GET /parts/settings", parts.ViewParts, show(p.settings)),
		ui.Handle("POST /parts/settings", parts.ViewParts, post(p.settings, p.postSettings)),
	}
}

// staffRoutes returns the routes that only the staff site serves.
func (p shopPages) staffRoutes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /parts/stock", parts.SupplyParts, show(p.warehouses)),
		ui.Handle("POST /parts/stock", parts.SupplyParts, post(p.warehouses, p.postWarehouses)).WithUploads(uploadBytes),
		ui.Handle("GET /parts/pricing", parts.PriceParts, show(p.pricing)),
		ui.Handle("POST /parts/pricing", parts.PriceParts, post(p.pricing, p.postPricing)).WithUploads(uploadBytes),
		ui.Handle("GET /tokens", authz.UseFunction, show(p.functionTokens)),
		ui.Handle("POST /tokens", authz.UseFunction, post(p.functionTokens, p.postTokens)),
	}
}

// shopTabs returns the tabs of both sites, with any further tabs after the orders.
func shopTabs(further ...ui.MenuItem) []ui.MenuItem {
	tabs := []ui.MenuItem{
		{Label: label("catalogue"), URL: "/parts", Permission: parts.ViewParts},
		{Label: label("cart"), URL: cartPath, Permission: parts.OrderParts},
		{Label: label("orders"), URL: "/parts/orders", Permission: parts.ViewParts},
		{Label: label("proposals"), URL: "/parts/proposals", Permission: parts.ViewParts},
		{Label: label("requests"), URL: "/parts/requests", Permission: parts.ViewParts},
		{Label: label("stock"), URL: "/parts/stock", Permission: parts.SupplyParts},
		{Label: label("pricing"), URL: "/parts/pricing", Permission: parts.PriceParts},
		{Label: label("settings"), URL: settingsPath, Permission: parts.ViewParts},
	}
	tabs = slices.Insert(tabs, 3, further...)
	for i := range tabs {
		tabs[i].Section = "parts"
	}
	return tabs
}

// view is the data of shop.html.
type view struct {
	Title    i18n.Message
	Subtitle i18n.Message
	Status   ui.Cell
	Buttons  []*form.View // forms without visible fields, beside the title; the first is the primary action
	Notices  []form.Fact
	Tiles    []ui.Cell
	Filter   *form.View
	Sections []section

	section string // of the menu; empty for parts
}

// section is part of a page. All fields are optional. A form with a title is shown collapsed, and a table without
// rows is replaced by its Empty text.
type section struct {
	Title, Text i18n.Message
	Table       ui.Table
	Links       []ui.Cell
	Download    *ui.Cell // a link that few readers need
	Forms       []*form.View
}

// Boxed reports whether the section has content that belongs in a card. Links and forms alone have their own frames.
func (s section) Boxed() bool { return !s.Title.IsZero() || !s.Text.IsZero() || s.Table.Columns != nil }

func (v *view) add(s section) { v.Sections = append(v.Sections, s) }

func (v *view) notice(tone string, text i18n.Message) {
	v.Notices = append(v.Notices, form.Fact{Tone: tone, Text: text})
}

func (v *view) tile(name string, value i18n.Message) {
	if !value.IsZero() {
		v.Tiles = append(v.Tiles, ui.Cell{Detail: label(name), Text: value})
	}
}

func (v *view) render(r *ui.Request, status int) error {
	section := cmp.Or(v.section, "parts")
	if r.URL.Path == tokensPath {
		section = "flows"
	}
	return r.Render(status, ui.Page{Template: "shop", Title: v.Title, Section: section, URL: r.URL.RequestURI()}, v)
}

// screen is a function that builds the content of a page.
type screen func(*ui.Request, *view) error

func show(build screen) ui.Handler {
	return func(r *ui.Request) error {
		v, status := &view{}, http.StatusOK
		if err := build(r, v); err != nil {
			return err
		}
		if v.Filter != nil {
			status = ui.FormStatus(v.Filter.Errors)
		}
		return v.render(r, status)
	}
}

// post returns a handler that runs an action. If the action is refused, the handler shows the page again with the
// reason and the user's input.
func post(build screen, act func(*ui.Request, input) error) ui.Handler {
	return func(r *ui.Request) error {
		submission, err := r.ReadForm()
		if err != nil {
			return err
		}
		in, refusal := input{submission}, submission.Errors.Err()
		if refusal == nil {
			refusal = act(r, in)
		}
		if refusal == nil {
			return nil
		}
		status, reason := ui.Explain(refusal)
		if status != http.StatusUnprocessableEntity && status != http.StatusConflict {
			return refusal
		}
		v := &view{}
		if err := build(r, v); err != nil {
			return err
		}
		errs, _ := errors.AsType[form.Errors](refusal)
		if !v.restore(in, errs, status == http.StatusConflict) {
			v.notice("bad", reason)
		}
		if problems, ok := problemSection(refusal); ok {
			v.Sections = slices.Insert(v.Sections, min(1, len(v.Sections)), problems)
		}
		return v.render(r, status)
	}
}

// restore copies the user's input back into the posted form, and reports whether any field shows an error. It does
// not restore hidden fields. If the page was stale it does not restore quantities either, because the lines may have
// changed.
func (v *view) restore(in input, errs form.Errors, stale bool) (shown bool) {
	for _, s := range v.Sections {
		for _, f := range s.Forms {
			if f.Name != in.text("do") {
				continue
			}
			f.Values, f.Errors = url.Values{}, form.Errors{}
			for _, field := range f.Fields {
				if field.Kind == form.Hidden || stale && field.Inline {
					continue
				}
				f.Values[field.Name] = in.Values[field.Name]
				for name, problem := range errs {
					if name == field.Name || strings.HasSuffix(name, "]."+field.Name) {
						f.Errors[field.Name], shown = problem, true
					}
				}
			}
		}
	}
	return shown
}

// proceed redirects to target unless an action failed.
func proceed(r *ui.Request, target string, err error) error {
	if err != nil {
		return err
	}
	return r.Redirect(target)
}

var errUnknownForm = i18n.NewError("request_form", i18n.M("error.malformed"))
