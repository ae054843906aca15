package casework

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/node/client"
)

// opening holds the data from which the form for a new case is built.
type opening struct {
	history  *readmodel.History
	visit    *visits.Visit // empty unless the user opened the form from a workshop visit
	draft    url.Values
	ground   string         // preselected in a dispute; may be empty
	targets  []string       // likewise
	related  []RelatedClaim // only for a claim
	order    string         // likewise: the initial order number
	lines    []initialLine  // likewise: the initial lines
	printer  *i18n.Printer
	members  []*client.MemberAnswer
	host     string
	currency string
	now      time.Time // in the member's time zone
}

// openers maps each kind of case to the function that builds its opening action. The keys appear in URLs.
var openers = map[string]func(*opening) *action{
	"claim":   (*opening).claim,
	"wrong":   (*opening).correction,
	"dispute": (*opening).dispute,
}

func (s *Service) loadOpening(ctx context.Context, r Request, draft url.Values) (*workspace, error) {
	if r.Opening == "claim" {
		s.cfg.Model.Invalidate(r.VIN) // a colleague may just have claimed the same repair
	}
	history, err := s.cfg.Model.History(ctx, r.VIN)
	if err != nil {
		return nil, err
	}
	if !history.Complete() || len(history.Results) == 0 {
		return nil, vehicles.ErrUnknown
	}
	o := &opening{
		history: history, visit: &visits.Visit{}, draft: draft, ground: r.Ground, targets: r.Targets, printer: r.Printer,
		members: s.cfg.Log.Members(ctx), host: s.cfg.Log.Name(), currency: s.currency(ctx),
		now: s.cfg.DB.Now().In(s.cfg.Log.Zone(ctx)),
	}
	if id := cmp.Or(r.Visit, draft.Get("visit")); id != "" {
		visit, err := s.cfg.Visits.Get(ctx, r.By, id)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return nil, err
		}
		if err == nil && visit.Vehicle == r.VIN && visit.Reading() != nil {
			o.visit = visit
		}
	}
	if r.Opening == "claim" {
		if err := s.prepareClaim(ctx, r, o); err != nil {
			return nil, err
		}
	}
	main := openers[r.Opening](o)
	if o.visit.ID != "" {
		main.Fields = append(main.Fields, form.Field{Name: "visit", Kind: form.Hidden, Value: o.visit.ID})
	}
	return &workspace{history: history, main: main, related: o.related}, nil
}

// readingOptions returns one form option for each of the vehicle's readings, newest first.
func (o *opening) readingOptions() (all []form.Option) {
	for _, reading := range slices.Backward(o.history.Readings()) {
		id := "case.reading.option"
		if reading.Named {
			id = "case.reading.suspect"
		}
		all = append(all, form.Option{Value: reading.Hash, Label: i18n.M(id,
			"distance", i18n.Distance(reading.Effective.Value, reading.Effective.Unit),
			"day", i18n.Day(reading.Effective.EventTime), "author", o.history.AuthorOf(reading.Hash))})
	}
	return all
}

// visitPhotosField is the checkbox that sends a visit's photos with a claim.
const visitPhotosField = "along"

// copyVisitPhotos adds copies of a visit's photos to the draft, or leaves them out if the user has unticked the box.
func (s *Service) copyVisitPhotos(ctx context.Context, sub *submission, photos []attachments.Attachment) error {
	if !sub.in.has(visitPhotosField) {
		sub.in.Files = slices.DeleteFunc(sub.in.Files, func(file attachments.Attachment) bool {
			return file.SourceID != ""
		})
		return nil
	}
	for _, photo := range photos {
		content, err := s.cfg.Attachments.Content(ctx, photo)
		if errors.Is(err, attachments.ErrMissing) || errors.Is(err, attachments.ErrErased) {
			sub.in.Errors[visitPhotosField] = i18n.M("claim.photos.missing")
			return nil
		}
		if err != nil {
			return err
		}
		err = s.cfg.DB.Update(ctx, func(tx *store.Tx) (err error) {
			duplicate := attachments.Attachment{Kind: "photo", SourceID: photo.ID}
			if err := sub.in.Attach(tx, visitPhotosField, duplicate, content); err != nil {
				return err
			}
			sub.in.Files, err = attachments.List(tx, sub.in.ID)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}
