package selfservice

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/clients/helpdesk"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/judge"
)

// Correction returns the form with which an owner asks for the correction of any entry. A wrong reading by another
// member opens a case. Every other request goes to the staff, who correct their own entry or dispute another member's.
func (s *Service) Correction(ctx context.Context, by authz.Principal, vin string) (Request, error) {
	history, err := s.history(ctx, by, authz.RequestService, vin)
	if err != nil || len(history.Results) == 0 {
		return Request{}, cmp.Or(err, error(vehicles.ErrUnknown))
	}
	target := form.Field{
		Name: "target", Kind: form.Select, Label: i18n.M("portal.correction.target"), Required: true,
		Options: append([]form.Option{{Label: i18n.M("case.choose")}}, correctable(history)...),
	}
	request, err := s.request(by, history, recordForm{
		Action: "portal.correction_requested",
		Spec: form.Spec{
			Name: "correction", Title: i18n.M("portal.correction"),
			Submit: i18n.M("portal.send"), Footnote: i18n.M("portal.correction.effect"),
			Fields: []form.Field{
				target,
				{Name: "km", Kind: form.Mileage, Label: i18n.M("portal.correction.mileage")},
				{Name: "message", Kind: form.TextArea, Label: i18n.M("portal.correction.message")},
				{Name: intake.FilePrefix + "proof", Kind: form.File, Label: i18n.M("portal.correction.proof")},
			},
		},
		build: func(values url.Values) (submit.Entry, form.Errors) { return buildCorrection(values, by, history) },
	})
	openCase := request.Send
	request.Send = func(ctx context.Context, posted form.Submission) (Result, error) {
		leaf, hasMileage := posted.Values.Get("target"), strings.TrimSpace(posted.Values.Get("km")) != ""
		if leaf == "" || !slices.ContainsFunc(target.Options, func(o form.Option) bool { return o.Value == leaf }) {
			return Result{}, form.Errors{"target": i18n.M("case.invalid_choice")}
		}
		entry := history.Meaning.Effective.Entry(leaf)
		if !hasMileage || entry.Original.Type != rectype.OdometerReading || !entry.Original.Body.Has("value") {
			return s.referEntry(ctx, by, history.VIN, entry, posted)
		}
		reading, value, errs := readCorrection(posted.Values, history)
		switch {
		case len(errs) > 0:
			return Result{}, errs
		case reading.Author == s.Log.Name():
			return s.referToStaff(ctx, by, history.VIN, posted, i18n.M("portal.correction.text",
				"reading", describeReading(reading), "mileage", i18n.Distance(value, reading.Effective.Unit),
				"explanation", posted.Values.Get("message")))
		case len(posted.Files) == 0 && len(posted.Errors) == 0:
			return Result{}, form.Errors{intake.FilePrefix + "proof": i18n.M("correction.proof.required")}
		}
		return openCase(ctx, posted)
	}
	return request, err
}

// correctable lists the entries in force that can be corrected, latest first.
func correctable(history *readmodel.History) (options []form.Option) {
	results := slices.DeleteFunc(slices.Clone(history.InForce), func(r verify.Result) bool {
		return r.Record == nil || r.Subject != history.Subject() || effective.ObstacleOf(r.Record.Type) != ""
	})
	slices.SortFunc(results, func(a, b verify.Result) int {
		return cmp.Or(b.Record.EventTime.Compare(a.Record.EventTime), cmp.Compare(b.Index, a.Index))
	})
	for _, r := range results {
		options = append(options, form.Option{Value: verify.Hex(r.Hash), Label: vehicles.Version(r.Record)})
	}
	return options
}

func describeReading(reading judge.Reading) i18n.Message {
	shown := reading.Effective
	return i18n.M("portal.correction.reading",
		"mileage", i18n.Distance(shown.Value, shown.Unit), "day", i18n.Day(shown.EventTime))
}

// readCorrection returns the reading that a posted form names, and the value that it should have.
func readCorrection(values url.Values, history *readmodel.History) (judge.Reading, int64, form.Errors) {
	for _, reading := range history.Readings() {
		if reading.Hash != values.Get("target") {
			continue
		}
		value, unit, ok := form.ParseMileage(values.Get("km"), reading.Effective.Unit)
		if !ok || unit != reading.Effective.Unit || value == reading.Effective.Value {
			return reading, 0, form.Errors{"km": i18n.M("correction.unchanged")}
		}
		return reading, value, nil
	}
	return judge.Reading{}, 0, form.Errors{"target": i18n.M("case.invalid_choice")}
}

// referEntry passes a request about an entry to the staff. The request must state what is wrong.
func (s *Service) referEntry(
	ctx context.Context, by authz.Principal, vin string, entry *effective.Entry, posted form.Submission,
) (Result, error) {
	explanation := strings.TrimSpace(posted.Values.Get("message"))
	text := i18n.M("portal.correction.entry", "entry", vehicles.Version(entry.Latest()), "explanation", explanation)
	if typed := strings.TrimSpace(posted.Values.Get("km")); typed != "" {
		unit := cmp.Or(recbody.ReadingIn(entry.Original.Type, entry.Latest().Body).Unit, "KMT")
		value, unit, ok := form.ParseReading(typed, unit)
		if !ok {
			return Result{}, form.Errors{"km": i18n.M("portal.invalid_mileage")}
		}
		text = i18n.M("portal.correction.entry.mileage",
			"entry", vehicles.Version(entry.Latest()), "mileage", i18n.Distance(value, unit), "explanation", explanation)
	} else if explanation == "" {
		return Result{}, form.Errors{"message": i18n.M("form.required")}
	}
	return s.referToStaff(ctx, by, vin, posted, text)
}

// referToStaff opens a support ticket. The desk must not sign the correction of its own member's entry for an owner:
// such a correction can take effect without a decision, so owners could set any mileage that they liked.
func (s *Service) referToStaff(
	ctx context.Context, by authz.Principal, vin string, posted form.Submission, text i18n.Message,
) (Result, error) {
	if err := posted.Errors.Err(); err != nil {
		return Result{}, err
	}
	printer := i18n.NewPrinter(i18n.Language(posted.Values.Get("language")), nil)
	ticket, err := s.Help.Post(ctx, by, helpdesk.Post{
		FormID: posted.Values.Get("id"), Priority: helpdesk.High, Files: posted.Files,
		Subject: printer.T("portal.correction.subject", "vin", vin), Body: printer.Text(text),
		Entry: helpdesk.Entry{VIN: vin, Leaf: posted.Values.Get("target")},
	})
	if invalid, ok := errors.AsType[form.Errors](err); ok {
		// Convert the errors, because they refer to fields of the ticket form and not of this form.
		err = form.Errors{"": i18n.Value(slices.Collect(maps.Values(invalid)))}
	}
	return Result{Path: ticket.Path()}, err
}

func buildCorrection(values url.Values, by authz.Principal, history *readmodel.History) (submit.Entry, form.Errors) {
	target, value, errs := readCorrection(values, history)
	if len(errs) > 0 {
		return submit.Entry{}, errs
	}
	party := "fleet"
	if by.Role == authz.Owner {
		party = "owner"
	}
	body := jcs.Make().
		With("claim", jcs.Make().With("value", jcs.Number(value))).
		With("field", jcs.Text("value")).
		With("for", jcs.Text(party)).
		With("noticed_by", jcs.Text("owner")).
		With("reason", jcs.Text(visits.EntryErrorReason(target.Effective.Value, value))).
		With("target", jcs.Text(target.Hash))
	if decision := history.LatestDecision(target.Hash); decision != "" {
		body = body.With("after", jcs.Text(decision))
	}
	letters := map[string]string{"message": strings.TrimSpace(values.Get("message"))}
	return submit.Entry{Type: rectype.CorrectionRequested, Body: body, Letters: letters}, nil
}
