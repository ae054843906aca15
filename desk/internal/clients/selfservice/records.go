package selfservice

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

const maxIssuerBytes = 120

// recordForm is a request that creates one signed record, with the uploaded file attached.
type recordForm struct {
	form.Spec
	Action string // see audit.Event
	build  func(url.Values) (submit.Entry, form.Errors)
}

func (s *Service) request(by authz.Principal, history *readmodel.History, f recordForm) (Request, error) {
	if len(history.Results) == 0 {
		return Request{}, vehicles.ErrUnknown
	}
	page := intake.Page{By: by, Path: vehicles.Path(history.VIN), Vehicle: history.VIN, SingleFile: true}
	send := func(ctx context.Context, posted form.Submission) (Result, error) {
		input := page.Read(posted.Values)
		if err := s.Submit.Transact(ctx, func(tx *submit.Tx) error { return f.commit(tx, &input, posted) }); err != nil {
			return Result{}, err
		}
		outcome, err := s.Submit.Await(ctx, input.ID)
		if err == nil && outcome.Has(submit.Refused) {
			err = errors.Join(
				form.Errors{"": submit.Explain(outcome.Records[0].Refusal)},
				s.DB.Update(ctx, func(tx *store.Tx) error { return submit.Discard(tx, input.ID) }),
			)
		}
		return Result{Path: page.Path + "?sent=1", Pending: outcome.Has(submit.Pending)}, err
	}
	return Request{Spec: f.Spec, Send: send}, vehicles.CheckSigning(by, history, s.DB.Now())
}

// commit signs the record. It retains no draft, because the portal has no page on which users could find and discard
// drafts.
func (f recordForm) commit(tx *submit.Tx, input *intake.Form, posted form.Submission) error {
	if err := input.Receive(tx.Tx, posted); err != nil || input.Repeated {
		return err
	}
	errs := input.Validate(f.Spec)
	for field, message := range input.Errors {
		if errs[field] = message; message.ID == "case.photo_location" {
			errs[field] = i18n.M("portal.photo_location")
		}
	}
	if len(errs) > 0 {
		return errs
	}
	entry, errs := f.build(input.Values)
	if len(errs) > 0 {
		return errs
	}
	entry.Vehicle, entry.Attachments = input.Vehicle, input.Files
	change := input.Change()
	change.Action, change.Subject = f.Action, record.VehicleSubject(input.Vehicle)
	return tx.Apply(change, func(w *submit.Writer) error {
		if _, err := w.Sign(entry); err != nil {
			return err
		}
		return drafts.Delete(w.Tx, input.ID)
	})
}

// Receipt returns the form for adding a receipt to the vehicle's history. It is meant for work done by a garage that
// is not a member of the log.
func (s *Service) Receipt(ctx context.Context, by authz.Principal, vin string) (Request, error) {
	history, err := s.history(ctx, by, authz.RequestService, vin)
	if err != nil {
		return Request{}, err
	}
	today, unit := s.today(ctx), "KMT"
	if history.Last != nil {
		unit = history.OdometerUnit()
	}
	var confirm []form.Field
	request, err := s.request(by, history, recordForm{
		Action: "portal.receipt_added",
		Spec: form.Spec{
			Name: "receipt", Title: i18n.M("portal.receipt"),
			Submit: i18n.M("portal.send"), Footnote: i18n.M("portal.receipt.effect"),
			Fields: []form.Field{
				{Name: "issuer", Kind: form.Text, Label: i18n.M("portal.receipt.issuer"), Required: true},
				{Name: "issued", Kind: form.Date, Label: i18n.M("portal.receipt.date"), Required: true},
				{Name: "km", Kind: form.Mileage, Label: i18n.M("portal.receipt.mileage")},
				{Name: intake.FilePrefix + "receipt", Kind: form.File, Label: i18n.M("portal.receipt.file"), Required: true},
			},
		},
		build: func(values url.Values) (submit.Entry, form.Errors) {
			entry, errs := buildReceipt(values, by, today, unit)
			if len(errs) == 0 {
				confirm = confirmMileage(history, entry.Body, s.DB.Now())
			}
			if len(confirm) > 0 && values.Get(confirm[0].Name) != confirm[0].Options[0].Value {
				errs["km"] = i18n.M("portal.receipt.conflict")
			}
			return entry, errs
		},
	})
	request.Questions = func() []form.Field { return confirm }
	return request, err
}

// confirmMileage returns a checkbox if a receipt's mileage conflicts with the history. Its value is valid only for this
// mileage and date.
func confirmMileage(history *readmodel.History, receipt jcs.Value, now time.Time) []form.Field {
	mileage, issued := receipt.Get("reading"), receipt.Get("issued").Str
	day, err := time.Parse(time.DateOnly, issued)
	if err != nil || !mileage.Has("value") || !history.ConflictsWith(mileage, day, now) {
		return nil
	}
	value, unit := mileage.Get("value").Int, mileage.Get("unit").Str
	return []form.Field{{
		Name: "confirmed", Kind: form.Checkboxes, Label: i18n.M("portal.receipt.confirm"),
		Options: []form.Option{{
			Value: fmt.Sprint(value, unit, issued), Label: i18n.M("portal.receipt.confirmed", "mileage", i18n.Distance(value, unit)),
		}},
	}}
}

func buildReceipt(values url.Values, by authz.Principal, today, defaultUnit string) (submit.Entry, form.Errors) {
	errs := form.Errors{}
	issuer, issued := strings.Join(strings.Fields(values.Get("issuer")), " "), strings.TrimSpace(values.Get("issued"))
	if problem := privacy.Check(issuer, by.Name); !problem.IsZero() {
		errs["issuer"] = problem
	} else if len(issuer) > maxIssuerBytes {
		errs["issuer"] = i18n.M("form.too_long", "limit", maxIssuerBytes)
	}
	if issued > today || issued < "1900" {
		errs["issued"] = i18n.M("portal.past_date")
	}
	// No member of staff has seen the document, so it has the lowest level of trust.
	body := jcs.Make().With("issued", jcs.Text(issued)).With("issuer", jcs.Text(issuer)).
		With("kind", jcs.Text("receipt")).With("trust", jcs.Text("claimed"))
	if typed := strings.TrimSpace(values.Get("km")); typed != "" {
		value, unit, ok := form.ParseMileage(typed, defaultUnit)
		if !ok {
			errs["km"] = i18n.M("portal.invalid_mileage")
		}
		body = body.With("reading",
			jcs.Make().With("precision", jcs.Text("exact")).With("unit", jcs.Text(unit)).With("value", jcs.Number(value)))
	}
	return submit.Entry{Type: rectype.EvidenceExternal, Body: body}, errs
}
