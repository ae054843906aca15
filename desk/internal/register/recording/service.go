package recording

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/register/recalls"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/record"
)

var (
	// RecordReadings lets a user open the record forms, and enter readings and outages.
	RecordReadings = vehicles.RecordReadings
	// RecordTechnical lets a user enter inspections, scans, parts, software and modifications.
	RecordTechnical = authz.Permit("records.technical",
		authz.Administrator, authz.Reception, authz.Workshop, authz.Support)
	// RecordCommercial lets a user enter sales, leases, insurance events and documents.
	RecordCommercial = authz.Permit("records.commercial",
		authz.Administrator, authz.Reception, authz.Support, authz.Financier)
	// PlaceHolds lets a user place and release legal holds.
	PlaceHolds = authz.Permit("holds.place", authz.Administrator, authz.Support, authz.Arbitrator)
	// EraseDocuments lets a user erase documents and values on the nodes.
	EraseDocuments = authz.Permit("documents.erase", authz.Administrator, authz.Arbitrator)
)

// Service shows and submits the forms.
type Service struct {
	DB          *store.DB
	Log         *logclient.Client
	Model       *readmodel.Model
	Submit      *submit.Service
	Attachments *attachments.Service
	Customers   *customers.Service
	Vehicles    *vehicles.Service
	Recalls     *recalls.Service
	Website     string // address of the buyer's page; empty if the log has none
}

// Request identifies a user and a form.
type Request struct {
	By    authz.Principal
	Form  string     // Definition.Name
	VIN   string     // set if and only if the form is for one vehicle
	Query url.Values // the "vin" and "campaign" parameters prefill an empty form
}

// Result is the state of a form. Normally exactly one of Edit, Review and Signed is set. None is set if the form
// needs the log and the log is unavailable; the input is then stored as a draft.
type Result struct {
	Definition
	VIN         string
	VehicleName string
	URL         string // URL at which the user can resume the form

	Edit   *form.View
	Review *Review
	Signed *Signed
}

// Signed describes a form whose records are stored on the desk.
type Signed struct {
	Records, Pending int
	VIN              string // set if all records are about one vehicle
	Entry            string // leaf hash that leads to the page of the entry that was made or corrected, if there is one
	Campaign         string // set if the records belong to a recall
	Link             string // secret URL of a new access link; set only by the request that created it
}

// Find returns a form if the user may open it.
func (s *Service) Find(ctx context.Context, by authz.Principal, name string) (Definition, error) {
	d, found := lookup(name)
	if !found {
		return d, store.ErrNotFound
	}
	// The VINs in a list are not authorised individually, so every form requires access to all vehicles.
	if scope, _ := by.Scope(d.permission); !scope.All() || !d.allows(by, s.Log.Host(ctx).Kinds) {
		return d, authz.ErrForbidden
	}
	return d, nil
}

func (s *Service) open(ctx context.Context, r Request) (Definition, intake.Page, error) {
	d, err := s.Find(ctx, r.By, r.Form)
	if err == nil && d.Vehicle != (r.VIN != "") {
		err = store.ErrNotFound
	}
	return d, intake.Page{By: r.By, Path: d.Path(r.VIN), Vehicle: r.VIN, SingleFile: true}, err
}

// Show returns an empty form. If formID identifies a form that the user has already started, Show returns its draft
// or its submission status instead.
func (s *Service) Show(ctx context.Context, r Request, formID string) (Result, error) {
	d, page, err := s.open(ctx, r)
	if err != nil {
		return Result{}, err
	}
	var in intake.Form
	var outcome submit.Outcome
	err = s.DB.View(ctx, func(tx *store.Tx) (err error) {
		in, outcome, err = page.Resume(tx, formID)
		return err
	})
	if err != nil {
		return Result{}, err
	}
	if outcome.Has(submit.Pending) || outcome.Has(submit.Accepted) && !outcome.Has(submit.Refused) {
		signed, err := summarise(outcome)
		return Result{Definition: d, VIN: r.VIN, URL: page.Link(formID), Signed: signed}, err
	}
	omitAcceptedVINs(in.Values, outcome)
	c, err := s.compose(ctx, r, d, &in)
	if err != nil {
		return Result{}, err
	}
	return c.edit(d, refusalOf(outcome)), nil
}

// omitAcceptedVINs prepares a form for correction after the log has rejected some of its records. It removes the
// vehicles whose records were all accepted, so that those records are not signed again.
func omitAcceptedVINs(values url.Values, outcome submit.Outcome) {
	vins, _ := parseVINs(values.Get("vins")) // an invalid list stays as typed
	if len(vins) == 0 || !outcome.Has(submit.Accepted) {
		return
	}
	signed, refused := map[string]bool{}, map[string]bool{}
	for _, r := range outcome.Records {
		signed[r.Vehicle] = true
		if r.State == submit.Refused {
			refused[r.Vehicle] = true
		}
	}
	vins = slices.DeleteFunc(vins, func(vin string) bool { return signed[vin] && !refused[vin] })
	values.Set("vins", strings.Join(vins, "\n"))
}

func summarise(outcome submit.Outcome) (*Signed, error) {
	signed := &Signed{Records: len(outcome.Records), VIN: outcome.Records[0].Vehicle}
	for _, r := range outcome.Records {
		if r.State == submit.Pending {
			signed.Pending++
		}
		if r.Vehicle != signed.VIN {
			signed.VIN = ""
		}
	}
	last := outcome.Records[len(outcome.Records)-1]
	if obstacle := effective.ObstacleOf(last.Type); signed.VIN != "" && signed.Pending == 0 && obstacle == "" {
		signed.Entry = last.Leaf
	} else if signed.Pending == 0 && obstacle == effective.IsCorrection {
		signed.Entry = outcome.Records[0].Leaf
	}
	first, err := record.Open(outcome.Records[0].Note)
	if err != nil {
		return nil, err
	}
	if number, ok := strings.CutPrefix(first.Subjects[0], record.CampaignSubject("")); ok {
		signed.Campaign = number
	}
	return signed, nil
}

// refusalOf explains why the log rejected a signed form, and how many of the form's records it accepted.
func refusalOf(outcome submit.Outcome) form.Errors {
	refused := slices.DeleteFunc(slices.Clone(outcome.Records), func(r submit.Record) bool {
		return r.State != submit.Refused
	})
	if len(refused) == 0 {
		return nil
	}
	var vins []string
	for _, r := range refused {
		vins = append(vins, cmp.Or(r.Vehicle, r.Type))
	}
	return form.Errors{"": i18n.M("record.refused", "count", len(refused), "total", len(outcome.Records),
		"vehicles", slices.Compact(vins), "reason", submit.Explain(refused[0].Refusal))}
}

// SaveDraft stores the text of an unfinished form, and returns the form as stored.
func (s *Service) SaveDraft(ctx context.Context, r Request, values url.Values) (*intake.Form, error) {
	_, page, err := s.open(ctx, r)
	if err != nil {
		return nil, err
	}
	in := page.Read(values)
	return &in, s.DB.Update(ctx, in.SaveText)
}

// Send stores a form as a draft, validates it and returns a review page. When the user confirms the review, Send
// signs the records and waits briefly for the log. Repeating a request has no further effect.
func (s *Service) Send(ctx context.Context, r Request, posted form.Submission) (Result, error) {
	d, page, err := s.open(ctx, r)
	if err != nil {
		return Result{}, err
	}
	in := page.Read(posted.Values)
	if err := s.DB.Update(ctx, func(tx *store.Tx) error { return in.Receive(tx, posted) }); err != nil {
		return Result{}, err
	}
	var result Result
	var link string
	if !in.Repeated {
		result, link, err = s.process(ctx, r, d, &in)
	}
	if logclient.IsUnavailable(err) {
		return Result{Definition: d, URL: in.Link(in.ID)}, nil
	}
	if err != nil {
		return Result{}, err
	}
	// A double click sends two requests, and the other request may have signed the form in the meantime.
	if outcome, err := s.Submit.Await(ctx, in.ID); err != nil || len(outcome.Records) == 0 {
		return result, err
	}
	if result, err = s.Show(ctx, r, in.ID); result.Signed != nil {
		result.Signed.Link = link
	}
	return result, err
}

// process returns the page that the user must see before the form can be signed. If no such page is needed, it signs
// the form. If signing creates a link, it returns the link's address.
func (s *Service) process(ctx context.Context, r Request, d Definition, in *intake.Form) (_ Result, link string, _ error) {
	c, err := s.compose(ctx, r, d, in)
	if err != nil {
		return Result{}, "", err
	}
	if len(in.Errors) > 0 || in.Values.Has("more") {
		return c.edit(d, in.Errors), "", nil
	}
	change := in.Change()
	change.Action, change.Detail = "record.entered", d.Name
	if r.VIN != "" {
		change.Subject = record.VehicleSubject(r.VIN)
	}
	review, err := c.review(change)
	if errs, ok := errors.AsType[form.Errors](err); ok {
		return c.edit(d, errs), "", nil
	}
	if err != nil {
		return Result{}, "", err
	}
	if in.Values.Get(reviewField) != review.token {
		result := c.result(d)
		result.Review = review
		return result, "", nil
	}
	err = s.Submit.Commit(ctx, change, func(w *submit.Writer) error {
		link = c.link
		return c.write(w, len(c.entries))
	})
	return Result{}, link, err
}

func (s *Service) compose(ctx context.Context, r Request, d Definition, in *intake.Form) (*composer, error) {
	c := &composer{
		ctx: ctx, service: s, request: r, in: in, recordType: d.Types[0],
		host: s.Log.Host(ctx), now: s.DB.Now().In(s.Log.Zone(ctx)),
		fields: &fields{
			spec: form.Spec{
				Name: d.Name, Title: d.Title(), Submit: i18n.M("record.review"), Footnote: i18n.M("record.permanent"),
			},
			values: in.Values, errs: form.Errors{}, shown: map[string]i18n.Message{},
			initial: map[string]string{"vins": r.Query.Get("vin"), "campaign": r.Query.Get("campaign")},
		},
	}
	if help := "record." + d.Name + ".help"; i18n.Has(help) {
		c.note("warn", i18n.M(help))
	}
	if d.Vehicle {
		c.loadVehicle()
	}
	d.compose(c)
	return c, c.err
}

// loadVehicle fetches the history and the customer if they are available. Both are optional, because insurers and
// finance houses write records about vehicles whose histories they cannot read.
func (c *composer) loadVehicle() {
	if by := c.request.By; by.Can(authz.ViewCustomers) {
		known, err := c.service.Customers.OfVehicle(c.ctx, by, c.request.VIN)
		c.contact = []string{known.Customer.Name, known.Customer.Phone, known.Plate}
		c.fail(err)
	}
	history, err := c.service.readableHistory(c.ctx, c.request.VIN)
	if !c.fail(err) {
		c.history = history
	}
}

func (c *composer) result(d Definition) Result {
	result := Result{Definition: d, VIN: c.request.VIN}
	if c.in.ID != "" {
		result.URL = c.in.Link(c.in.ID)
	}
	if c.history != nil {
		result.VehicleName = c.history.Name
	}
	return result
}

func (c *composer) edit(d Definition, errs form.Errors) Result {
	result := c.result(d)
	result.Edit = new(c.in.View(c.spec, c.now))
	result.Edit.Errors = errs
	return result
}
