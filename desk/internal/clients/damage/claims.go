package damage

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
)

// findClaim returns the latest version of a claim, or nil. The claims are in log order.
func findClaim(claims []vehiclefacts.Claim, id string) (found *vehiclefacts.Claim) {
	for i, claim := range claims {
		if claim.ID == id {
			found, id = &claims[i], claim.ReplacedBy
		}
	}
	return found
}

func (r Report) appealable(now time.Time) bool {
	return r.Claim != nil && now.Before(r.Claim.AppealUntil)
}

// StartClaim copies a report into a draft of a warranty claim, and returns the address of that draft. Once the claim
// is on the log, Follow links it to the report.
func (s *Service) StartClaim(ctx context.Context, by authz.Principal, id, formID string) (string, error) {
	if err := by.Require(authz.OpenCases); err != nil {
		return "", err
	}
	report, err := s.Get(ctx, by, id)
	if err != nil {
		return "", err
	}
	var photos []form.Upload
	for _, photo := range report.Photos {
		content, err := s.Attachments.Content(ctx, photo)
		if err != nil {
			return "", err
		}
		photos = append(photos, form.Upload{Data: content})
	}
	draft := drafts.Draft{
		FormID: formID, Account: by.Account, Path: vehicles.Path(report.VIN) + "/open/claim", Vehicle: report.VIN,
		Values: url.Values{"do": {"claim"}, "broken": {report.Description}, "failed": {report.Day}},
	}
	return draft.Link(), s.DB.Update(ctx, func(tx *store.Tx) error {
		added, err := tx.ExecCount(`INSERT OR IGNORE INTO damage_claim_forms (report, form_id) VALUES (?, ?)`, id, formID)
		if err != nil || added == 0 {
			return err
		}
		if err := drafts.Save(tx, draft); err != nil {
			return err
		}
		return addPhotos(tx, by, formID, photos)
	})
}

// Link connects a report to a claim that was filed separately.
func (s *Service) Link(ctx context.Context, by authz.Principal, id, claim string) error {
	if err := by.Require(authz.OpenCases); err != nil {
		return err
	}
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		report, err := s.find(tx, by, id)
		if err != nil {
			return err
		}
		if report.Claim = findClaim(report.claims, claim); report.Claim == nil {
			return store.ErrNotFound
		}
		return errors.Join(s.trackClaim(tx, report), recordEvent(tx, by, "damage.continued", report))
	})
}

// Follow updates a vehicle's damage reports. It is called after package vehiclefacts has saved new facts about the
// vehicle.
func (s *Service) Follow(tx *store.Tx, facts *vehiclefacts.Facts) error {
	if len(facts.Claims) == 0 {
		return nil
	}
	reports, err := store.All(tx, s.scanner(tx), `SELECT `+columns+` FROM damage_reports WHERE vin = ?`, facts.VIN)
	if err != nil {
		return err
	}
	for _, report := range reports {
		filed, err := store.All(tx, store.Column[string],
			`SELECT leaf FROM damage_claim_forms JOIN records USING (form_id) WHERE report = ?`, report.ID)
		if err != nil {
			return err
		}
		for _, leaf := range filed {
			report.Claim = cmp.Or(report.Claim, findClaim(facts.Claims, leaf))
		}
		if report.Claim == nil {
			continue
		}
		if err := s.trackClaim(tx, report); err != nil {
			return err
		}
	}
	return nil
}

// trackClaim stores the warranty claim that belongs to a report, and notifies the client of the claim's state. The
// report counts as answered once the dealer has filed the claim. If the client has just requested an appeal, it
// counts as answered once the dealer has filed that appeal.
func (s *Service) trackClaim(tx *store.Tx, report Report) error {
	return errors.Join(
		tx.Exec(`UPDATE damage_reports SET claim = ?1, waiting = 0 WHERE id = ?2 AND (claim <> ?1 OR ?3 AND
			?4 = (SELECT kind FROM damage_messages WHERE report = ?2 ORDER BY rowid DESC LIMIT 1))`,
			report.Claim.ID, report.ID, report.Claim.State == "appealed", Appeal),
		s.post(tx, report, "claim", report.Claim.State, report.State()),
	)
}
