package workshop

import (
	"errors"
	"net/http"
	"net/url"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// existingOrders lists the bookings and open orders that a new check-in would duplicate.
func (p visitPages) existingOrders(r *ui.Request, v *visits.Visit) ([]visits.Row, error) {
	vin, invalid := authz.VehicleID(v.VIN)
	if v.Stage != "" || invalid != nil {
		return nil, nil
	}
	current, err := p.Visits.Matching(r.Context(), r.Principal, []string{vin}, "", "")
	return slices.DeleteFunc(current.Items, func(order visits.Row) bool {
		return order.Stage == visits.Collected || order.State == visits.Closed
	}), err
}

// askAboutExisting stores a check-in as a draft and shows it again, if it would duplicate an order and the user has not
// asked for a separate one. Only the page's buttons request this check, so programs that post visits are unaffected.
func (p visitPages) askAboutExisting(r *ui.Request, edit visits.Edit) (asked bool, err error) {
	if !r.URL.Query().Has("ask") || edit.Intent == visits.Book || r.PostForm.Has("separate") {
		return false, nil
	}
	stored, err := p.Visits.Get(r.Context(), r.Principal, edit.ID)
	if err == nil && stored.Stage != "" || err != nil && !errors.Is(err, store.ErrNotFound) {
		return false, err
	}
	if existing, err := p.existingOrders(r, &visits.Visit{Input: edit.Input}); len(existing) == 0 || err != nil {
		return false, err
	}
	draft, err := p.Visits.SaveDraft(r.Context(), r.Principal, edit)
	if err != nil {
		return true, redirectConflict(r, err)
	}
	review, err := p.Visits.Review(r.Context(), r.Principal, draft)
	if err != nil {
		return true, err
	}
	return true, p.renderForm(r, http.StatusConflict, review)
}

// useExisting leaves a new check-in for the vehicle's booking or order. The typed mileage moves to a booking. The draft
// is discarded, unless it has anything else that the user would have to type again.
func (p visitPages) useExisting(r *ui.Request) error {
	edit, err := p.readTyped(r)
	if err != nil {
		return err
	}
	existing, err := p.Visits.Get(r.Context(), r.Principal, r.PostFormValue("existing"))
	if err != nil {
		return err
	}
	draft, err := p.Visits.SaveDraft(r.Context(), r.Principal, edit)
	if err != nil {
		return redirectConflict(r, err)
	}
	if draft.Stage == "" && draft.Revision > 0 && draft.OnlyArrival() {
		if err := p.Visits.Discard(r.Context(), r.Principal, draft.ID, draft.Revision); err != nil {
			return err
		}
	}
	if existing.Stage != visits.Booked || draft.DraftBooking() {
		return r.Redirect(existing.Path())
	}
	return r.Redirect(EditURL(existing) + "&" + url.Values{"km": {edit.Mileage}, "unit": {edit.Unit}}.Encode())
}
