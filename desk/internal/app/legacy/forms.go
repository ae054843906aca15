package legacy

import (
	"bytes"
	"net/url"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
)

func (c *converter) visit(id string, old visit) error {
	v := &visits.Visit{
		ID: id, Revision: 1, State: visits.Draft, Account: old.Account, CreatedAt: old.Began, VehicleName: old.Car,
		Input: visits.Input{VIN: old.VIN, Mileage: old.KM, Unit: old.Unit, Order: old.Order},
	}
	v.Vehicle, _ = authz.VehicleID(old.VIN) // a draft may have an incomplete VIN
	for _, l := range old.Lines {
		v.Gross = v.Gross || l.Price != "" // that version had no VAT rates
		v.Jobs = append(v.Jobs, work.Job{
			Work: l.Work, Part: l.Part, Price: l.Price, Pay: l.Pay, Campaign: l.Campaign,
		})
	}
	if old.Reading == nil {
		return visits.Put(c.tx, v)
	}
	reading, err := c.record(id+visits.ReadingStep, v.Path(), old.Reading.Note, submit.Pending)
	if err != nil {
		return err
	}
	v.State, v.ReadingID, v.Vehicle, v.Numbered = visits.Open, reading.ID, reading.Vehicle, v.Order
	v.Odometer, v.Unit, _ = form.ParseMileage(old.KM, old.Unit)
	if corrected, _, ok := form.ParseMileage(old.Right, v.Unit); ok {
		v.Corrected = &corrected
	}
	if old.Work != nil {
		done, err := c.record(id+visits.WorkStep, v.Path(), old.Work.Note, submit.Pending)
		if err != nil {
			return err
		}
		v.State, v.WorkID, v.Gross = visits.Closed, done.ID, true
		if v.Chargeable() {
			v.BillVersion = v.Revision
		}
		// The previous version treated a visit as finished once work was recorded on a later visit of the same
		// vehicle.
		err = c.tx.Exec(`UPDATE visits SET state = 'closed' WHERE vehicle = ? AND state = 'open'`, v.Vehicle)
		if err != nil {
			return err
		}
	}
	if err := visits.Index(c.tx, v, &reading); err != nil {
		return err
	}
	return visits.Put(c.tx, v)
}

func (c *converter) form(id string, old caseForm) error {
	if original, ok := strings.CutPrefix(old.Path, "/visit/"); ok {
		// This draft holds input for a colleague's visit. It was posted after the user's session had expired.
		v := &visits.Visit{
			ID: id, Revision: 1, State: visits.Draft, Account: old.Account, CreatedAt: c.tx.Now(),
			SplitFrom: original, Input: visits.ParseEdit(old.Values).Input,
		}
		v.Vehicle, _ = authz.VehicleID(v.VIN)
		return visits.Put(c.tx, v)
	}
	draft := drafts.Draft{FormID: id, Account: old.Account, Path: old.Path, Values: old.Values}
	if segments := strings.Split(old.Path, "/"); len(segments) > 3 { // /cars/VIN/... or /cases/VIN/...
		// The old format stored the path without escaping. A classic vehicle's ID contains a slash, so it spans two
		// segments.
		if draft.Vehicle = segments[2]; draft.Vehicle == "short" {
			draft.Vehicle += "/" + segments[3]
		}
		draft.Path = strings.Replace(old.Path, draft.Vehicle, url.PathEscape(draft.Vehicle), 1)
	}
	state := submit.Accepted
	if !old.On {
		state = submit.Pending
		if err := drafts.Save(c.tx, draft); err != nil {
			return err
		}
	}
	for _, note := range old.Notes {
		r, err := c.record(id, draft.Link(), note, state)
		if err != nil {
			return err
		}
		for _, opening := range old.Costs {
			if !bytes.Contains(note, []byte(opening.Commitment)) {
				continue
			}
			if err := attachments.InsertAmount(c.tx, r.Leaf, opening, attachments.Signed); err != nil {
				return err
			}
		}
	}
	return nil
}
