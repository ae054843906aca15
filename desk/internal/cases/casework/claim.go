package casework

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/answers"
)

// initialClaimRows is the number of lines on an empty claim form.
const initialClaimRows = 2

const (
	requiredLineFields = 3       // the work, the component and the price
	maxHours           = 1000_00 // per line, in hundredths
)

// recallPrefix marks a recall's number among the choices of a line's component.
const recallPrefix = "recall:"

// prepareClaim loads the vehicle's claims and the initial lines. These are the order's warranty and recall work, or the
// amounts by which an earlier claim was reduced.
func (s *Service) prepareClaim(ctx context.Context, r Request, o *opening) (err error) {
	if o.related, err = s.relatedClaims(ctx, r.By, o.history, ""); err != nil {
		return err
	}
	o.order = o.visit.Order
	for _, line := range o.visit.PricedDone() {
		if line.Claimable() {
			o.lines = append(o.lines, initialLine{
				work: line.Work, parts: line.PartNumbers(), hours: line.Hours, operation: line.Operation,
				campaign: line.Campaign, amount: line.Net,
			})
		}
	}
	i := slices.IndexFunc(o.related, func(c RelatedClaim) bool { return c.ID == r.Difference && c.Opener == o.host })
	if i < 0 {
		return nil
	}
	records := recordsOf(o.history, r.Difference)
	values, err := s.fetchValues(ctx, records)
	money, earlier := moneyOf(records, values), o.related[i]
	o.order, o.lines = earlier.Order, nil
	for i, line := range earlier.body.Get("lines").List {
		if rest := money.claimed[i].Amount; money.isReduced(money.inForce, i) {
			rest.Hundredths -= money.inForce.lines[i].Amount.Hundredths
			o.lines = append(o.lines, initialLine{
				work: line.Get("correction").Str, group: line.Get("work_type").Str,
				campaign: line.Get("campaign").Str, amount: rest,
			})
		}
	}
	return err
}

// initialLine holds the values with which a line of the claim form starts.
type initialLine struct {
	work, group, campaign   string
	parts, hours, operation string
	amount                  scalar.Amount
}

func (o *opening) claim() *action {
	failedOn := o.now
	if reading := o.visit.Reading(); reading != nil {
		failedOn = reading.SignedAt.In(o.now.Location())
	}
	lineFields, rows := o.claimLineFields()
	var confirmation []form.Field
	markDuplicates(o.related, o.host, o.proposedClaim(rows, failedOn))
	if slices.ContainsFunc(o.related, RelatedClaim.isDuplicate) {
		confirmation = []form.Field{required(duplicateField(o.related))}
	}
	return &action{
		Spec: form.Spec{
			Name: "claim", Title: i18n.M("claim.open"), Facts: claimFacts(o.history, "", o.printer),
			AddRow: i18n.M("claim.add_line"), Submit: i18n.M("claim.send"), Footnote: i18n.M("claim.send.effect"),
			Fields: slices.Concat(
				[]form.Field{{Name: "broken", Kind: form.TextArea, Label: i18n.M("claim.fault"), Required: true}},
				lineFields,
				[]form.Field{
					{Name: "failed", Kind: form.Date, Label: i18n.M("claim.failed_on"), Required: true,
						Value: failedOn.Format(time.DateOnly)},
					{Name: "order", Kind: form.Text, Label: i18n.M("claim.order"), Required: true, Value: o.order},
				},
				o.claimPhotoFields(),
				[]form.Field{
					fileField("specialist_report", i18n.M("claim.parts.report")),
					checkbox("parts", i18n.M("claim.parts"), i18n.M("claim.parts.request")),
				},
				confirmation,
			),
		},
		visitPhotos: o.visit.Photos(),
		build:       func(in input) ([]submit.Entry, form.Errors) { return o.buildClaim(in, rows) },
	}
}

// proposedClaim returns the fields of the unsent claim that identify its repair.
func (o *opening) proposedClaim(rows int, failedOn time.Time) jcs.Value {
	in := input{intake.Form{Values: o.draft}}
	day, err := scalar.ParseDay(in.text("failed"), scalar.UnknownOrder)
	if err != nil {
		day = failedOn.Format(time.DateOnly)
	}
	lines, _, _ := o.parseClaimLines(in, rows)
	return jcs.Make(text("order_no", cmp.Or(in.text("order"), o.order)), text("failure_date", day)).
		With("lines", jcs.Array(lines...))
}

// claimLineFields returns the form fields for the claim's lines.
func (o *opening) claimLineFields() (fields []form.Field, rows int) {
	rows = max(initialClaimRows, len(o.lines))
	for o.draft.Has(indexed("work", rows)) {
		rows++
	}
	if o.draft.Has("more") {
		rows++
	}
	rows = min(rows, work.MaxJobs)
	groups := o.componentOptions()
	for i := range rows {
		var line initialLine
		if i < len(o.lines) {
			line = o.lines[i]
		}
		if line.campaign != "" {
			line.group = recallPrefix + line.campaign
		}
		for n, field := range []form.Field{
			{Name: "work", Kind: form.Text, Label: i18n.M("claim.work"), Value: line.work},
			{Name: "group", Kind: form.Select, Label: i18n.M("claim.component"), Options: groups, Value: line.group},
			{Name: "price", Kind: form.Money, Label: i18n.M("claim.price", "currency", o.currency),
				Value: o.printer.Money(line.amount)},
			{Name: "part", Kind: form.Text, Label: i18n.M("claim.part_numbers"), Value: line.parts},
			{Name: "hours", Kind: form.Text, Label: i18n.M("claim.hours"), Value: line.hours},
			{Name: "operation", Kind: form.Text, Label: i18n.M("claim.operation"), Value: line.operation},
		} {
			field.Name, field.Inline, field.Required = indexed(field.Name, i), true, i == 0 && n < requiredLineFields
			fields = append(fields, field)
		}
	}
	return fields, rows
}

func (o *opening) claimPhotoFields() []form.Field {
	upload, count := fileField("photo", i18n.Message{}), len(o.visit.Photos())
	if count == 0 {
		return []form.Field{required(upload)}
	}
	include := checkbox(visitPhotosField, i18n.M("claim.photos"), i18n.M("claim.photos.include", "count", count))
	include.Value = "yes"
	return []form.Field{include, upload}
}

// componentOptions returns one form option for each group of parts that a warranty mentions. The label states
// whether the group is covered. The vehicle's recalls follow.
func (o *opening) componentOptions() []form.Option {
	covers := o.history.Meaning.Answers.Covers
	var groups []string
	for _, cover := range covers {
		groups = slices.Concat(groups, cover.Groups, cover.Exclusions)
	}
	all, listed := []form.Option{noChoice}, map[string]bool{}
	for _, group := range append(groups, "other") {
		if !listed[group] {
			listed[group] = true
			all = append(all, form.Option{Value: group, Label: describeCoverage(covers, group)})
		}
	}
	for _, campaign := range slices.Sorted(maps.Keys(recallStates(o.history))) {
		all = append(all, form.Option{Value: recallPrefix + campaign, Label: i18n.M("claim.recall", "campaign", campaign)})
	}
	return all
}

// recallStates maps the numbers of a vehicle's recalls to their states.
func recallStates(history *readmodel.History) map[string]string {
	states := map[string]string{}
	for _, status := range history.Meaning.Cases {
		if status.Kind == "recall" {
			states[strings.TrimPrefix(status.Campaign, record.CampaignSubject(""))] = status.State
		}
	}
	return states
}

func describeCoverage(covers []answers.Cover, group string) i18n.Message {
	label := vehicles.CodeLabel("component", group)
	description := i18n.M("claim.coverage.none", "group", label)
	for _, cover := range covers {
		name := vehicles.CodeLabel("component", cover.Coverage)
		switch {
		case slices.Contains(cover.Exclusions, group):
			description = i18n.M("claim.coverage.excluded", "group", label, "cover", name)
		case !slices.Contains(cover.Groups, group):
		case cover.State == answers.CoverInForce:
			return i18n.M("claim.coverage.in_force", "group", label, "cover", name, "day", i18n.Day(cover.Ends))
		default:
			state := vehicles.CodeLabel("claim.cover_state", cover.State)
			description = i18n.M("claim.coverage.inactive", "group", label, "cover", name, "state", state)
		}
	}
	return description
}

func (o *opening) buildClaim(in input, rows int) ([]submit.Entry, form.Errors) {
	reading := cmp.Or(o.visit.ReadingLeaf(), o.latestReading())
	order, errs := in.identifier("order")
	switch {
	case errs != nil:
		return nil, errs
	case reading == "":
		return invalid("", i18n.M("claim.no_reading"))
	case !in.hasFile("photo"):
		return invalid(intake.FilePrefix+"photo", i18n.M("form.required"))
	case in.has("parts") && !in.hasFile("specialist_report"):
		return invalid(intake.FilePrefix+"specialist_report", i18n.M("form.required"))
	case in.text("failed") > o.now.Format(time.DateOnly):
		return invalid("failed", i18n.M("claim.failed_in_future"))
	}
	lines, amounts, errs := o.parseClaimLines(in, rows)
	entry := submit.Entry{
		Type: rectype.WarrantyClaim, Amounts: amounts, Letters: letter("application", in.text("broken")),
		Body: jcs.Make(
			text("failure_date", in.text("failed")), text("for", "owner"), text("order_no", order),
			boolean("parts_requested", in.has("parts")), text("reading_ref", reading), number("version", 1),
		).With("lines", jcs.Array(lines...)),
	}
	if in.has("parts") {
		entry.Letters["defect_report"] = in.text("broken")
	}
	return []submit.Entry{entry}, errs
}

func (o *opening) parseClaimLines(in input, rows int) (lines []jcs.Value, amounts []submit.Amount, errs form.Errors) {
	errs, currency := form.Errors{}, ""
	for i := range rows {
		workField, groupField, priceField := indexed("work", i), indexed("group", i), indexed("price", i)
		if !in.has(workField) && !in.has(priceField) {
			continue
		}
		work, workErrs := in.line(workField, maxWork)
		price, priceErrs := in.amount(priceField, o.currency)
		maps.Copy(errs, workErrs)
		maps.Copy(errs, priceErrs)
		for _, field := range []string{workField, groupField} {
			if !in.has(field) {
				errs[field] = i18n.M("form.required")
			}
		}
		if currency = cmp.Or(currency, price.Currency); priceErrs == nil && price.Currency != currency {
			errs[priceField] = i18n.M("claim.one_currency", "currency", currency)
		}
		amounts = append(amounts, submit.Amount{Field: "cost", Value: price.String(), Line: len(lines)})
		line := jcs.Make(text("correction", work), text("pay", "warranty"), text("work_type", in.text(groupField)))
		if campaign, ok := strings.CutPrefix(in.text(groupField), recallPrefix); ok {
			line = jcs.Make(text("correction", work), text("pay", "campaign"), text("work_type", "recall"),
				text("campaign", campaign))
		}
		lines = append(lines, withLineDetails(line, in, i, errs))
	}
	return lines, amounts, errs
}

// withLineDetails adds a row's optional parts, hours and operation to a line, and any problems with them to errs.
func withLineDetails(line jcs.Value, in input, row int, errs form.Errors) jcs.Value {
	partField, hoursField := indexed("part", row), indexed("hours", row)
	parts, problem := work.ParseParts(strings.Join(strings.Fields(in.text(partField)), " "))
	if problem.IsZero() {
		problem = privacy.CheckIdentifier(in.text(partField))
	}
	if !problem.IsZero() {
		errs[partField] = problem
	} else if len(parts) > 0 {
		line = line.With("parts", visits.PartsValue(parts))
	}
	if hours, ok := scalar.ParseDecimal(in.text(hoursField), 2); ok && hours >= 0 && hours <= maxHours {
		line = line.With("hours_100", jcs.Number(hours))
	} else if in.has(hoursField) {
		errs[hoursField] = i18n.M("claim.invalid_hours")
	}
	operation, operationErrs := in.identifier(indexed("operation", row))
	if maps.Copy(errs, operationErrs); operation != "" {
		line = line.With("op_code", jcs.Text(operation))
	}
	return line
}

// latestReading returns the leaf hash of this member's latest odometer reading. If the member has none, it uses the
// latest reading by any member.
func (o *opening) latestReading() (leaf string) {
	for _, reading := range slices.Backward(o.history.Meaning.Judgement.Readings) {
		if reading.Author == o.host {
			return reading.Hash
		}
		leaf = cmp.Or(leaf, reading.Hash)
	}
	return leaf
}
