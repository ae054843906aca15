package trade

import (
	"errors"
	"regexp"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/trade/orders"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

// PartsOrderTodos lists the parts orders that the user can approve or ship.
func (a *Area) PartsOrderTodos(r *ui.Request) (ui.Todos, error) {
	if !r.Principal.Can(parts.ViewParts) {
		return ui.Todos{}, nil
	}
	page, err := a.Orders.Awaiting(r.Context(), r.Principal)
	return ui.FirstTodos(page, ui.Link{Label: label("purchases"), URL: "/parts/orders"}, func(o *orders.Order) ui.Todo {
		todo := ui.Todo{
			Text: i18n.M("parts.todo.ship", "number", o.Number()), URL: orders.Path(o.ID),
			Detail: i18n.Join(buyerName(r, o.Client, o.ClientName), orderValue(o)),
		}
		if o.State.Undecided() {
			todo.Tone, todo.Text, todo.Action = "warn", i18n.M("parts.todo.approve", "number", o.Number()), i18n.M("todo.review")
		}
		return todo
	}), err
}

// requestTodos lists the returns and the requests for special parts that await the supplier.
func (p shopPages) requestTodos(r *ui.Request) (ui.Todos, error) {
	if !r.Principal.Can(parts.SupplyParts) {
		return ui.Todos{}, nil
	}
	page, err := p.Orders.Requests().List(r.Context(), r.Principal, false, "")
	page.Items = slices.DeleteFunc(page.Items, func(request *orders.Request) bool {
		return request.Stage != orders.Requested && request.Stage != orders.Accepted && !p.overdue(request) // on order
	})
	return ui.FirstTodos(page, ui.Link{Label: label("requests"), URL: "/parts/requests"}, func(request *orders.Request) ui.Todo {
		todo := ui.Todo{
			Text: requestTitle(request), URL: orders.RequestPath(request.ID), Action: i18n.M("todo.review"),
			Detail: i18n.Join(buyerName(r, request.Client, request.ClientName), request.Stage.Label()),
		}
		if p.overdue(request) {
			todo.Tone, todo.Detail = "bad", i18n.Join(todo.Detail, label("overdue"))
		} else if request.Stage == orders.Requested {
			todo.Tone = "warn"
		}
		return todo
	}), err
}

func (p shopPages) finders() []ui.Finder {
	return []ui.Finder{
		{Position: 60, Name: "purchases", Title: label("purchases"), Permission: parts.ViewParts, Find: p.findOrder},
		{Position: 70, Name: "parts", Title: label("menu"), Permission: parts.ViewParts, Find: p.findParts},
	}
}

// documentNumber matches the normalised number of an order (P-12) or a request, or only its digits.
var documentNumber = regexp.MustCompile(`^([pr]?)(\d{1,15})$`)

func orderHit(r *ui.Request, o *orders.Order, exact bool) ui.Hit {
	return ui.Hit{
		Text: i18n.M("parts.order_title", "number", o.Number()), Status: stateBadge(o.State), URL: orders.Path(o.ID),
		Detail: i18n.Join(buyerName(r, o.Client, o.ClientName), i18n.Raw(o.Reference), orderValue(o)), Exact: exact,
	}
}

// findOrder searches by the number of an order or request, and by the buyer's whole reference.
func (p shopPages) findOrder(r *ui.Request, query, after string) (found store.Page[ui.Hit], err error) {
	if search.Normalise(query) == "" {
		return found, nil
	}
	referenced, err := p.Orders.List(r.Context(), r.Principal, orders.Filter{Reference: query, After: after})
	found = ui.Hits(referenced, func(o *orders.Order) ui.Hit { return orderHit(r, o, false) })
	match := documentNumber.FindStringSubmatch(search.Normalise(query))
	if err != nil || match == nil || after != "" {
		return found, err
	}
	prefix, id := match[1], ui.WholeNumber(match[2])
	if prefix != "r" {
		if o, err := p.Orders.Get(r.Context(), r.Principal, id); err == nil {
			found.Items = slices.DeleteFunc(found.Items, func(hit ui.Hit) bool { return hit.URL == orders.Path(id) })
			found.Items = slices.Insert(found.Items, 0, orderHit(r, o, prefix != ""))
		} else if !errors.Is(err, store.ErrNotFound) {
			return found, err
		}
	}
	if prefix != "p" {
		if request, err := p.Orders.Requests().Get(r.Context(), r.Principal, id); err == nil {
			found.Items = append(found.Items, ui.Hit{
				Text: requestTitle(request), Detail: request.Stage.Label(), URL: orders.RequestPath(id), Exact: prefix != "",
			})
		} else if !errors.Is(err, store.ErrNotFound) {
			return found, err
		}
	}
	return found, nil
}

func (p shopPages) findParts(r *ui.Request, query, after string) (store.Page[ui.Hit], error) {
	if search.Normalise(query) == "" { // the catalogue would list every part
		return store.Page[ui.Hit]{}, nil
	}
	found, err := p.Parts.Search(r.Context(), r.Principal, parts.Query{Text: query, After: after})
	return ui.Hits(found.Page, func(offer parts.Offer) ui.Hit {
		return ui.Hit{
			Text: i18n.Raw(offer.Name), Detail: i18n.Join(i18n.Raw(offer.Number), i18n.Value(offer.Net)),
			Status: availability(offer), URL: partCell(offer.Number, "").URL, Exact: search.Same(query, offer.Number),
		}
	}), err
}
