package casework

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/answers"
)

// initialClaimRows is the number of lines on an empty claim form.
const initialClaimRows = 2

func (o *opening) claim() *action {
	failedOn := o.now
	if reading := o.visit.Reading(); reading != nil {
		failedOn = reading.SignedAt.In(o.now.Location())
	}
	lineFields, rows := o.claimLineFields()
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
					{Name: "order", Kind: form.Text, Label: i18n.M("claim.order"), Required: true, Value: o.visit.Order},
				},
				o.claimPhotoFields(),
				[]form.Field{
					fileField("specialist_report", i18n.M("claim.parts.report")),
					checkbox("parts", i18n.M("claim.parts"), i18n.M("claim.parts.request")),
				},
			),
		},
		visitPhotos: o.visit.Photos(),
		build:       func(in input) ([]submit.Entry, form.Errors) { return o.buildClaim(in, rows) },
	}
}

// claimLineFields returns the form fields for the claim's lines. They are prefilled with the visit's work, except
// for work that another party pays for.
func (o *opening) claimLineFields() (fields []form.Field, rows int) {
	lines := slices.DeleteFunc(o.visit.PricedLines(), func(line visits.Line) bool {
		return line.Pay == "customer" || line.Pay == "campaign"
	})
	rows = max(initialClaimRows, len(lines))
	for o.draft.Has(indexed("work", rows)) {
		rows++
	}
	if o.draft.Has("more") {
		rows++
	}
	rows = min(rows, visits.MaxLines)
	groups := o.componentOptions()
	for i := range rows {
		var line visits.Line
		if i < len(lines) {
			line = lines[i]
		}
		for _, field := range []form.Field{
			{Name: "work", Kind: form.Text, Label: i18n.M("claim.work"), Value: line.Work},
			{Name: "group", Kind: form.Select, Label: i18n.M("claim.component"), Options: groups},
			{Name: "price", Kind: form.Money, Label: i18n.M("claim.price", "currency", o.currency),
				Value: o.printer.Money(line.Amount())},
		} {
			field.Name, field.Inline, field.Required = indexed(field.Name, i), true, i == 0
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
// whether the group is covered.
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
	return all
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
	errs = form.Errors{}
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
		amounts = append(amounts, submit.Amount{Field: "cost", Value: price.String(), Line: len(lines)})
		lines = append(lines, jcs.Make(
			text("correction", work), text("pay", "warranty"), text("work_type", in.text(groupField)),
		))
	}
	return lines, amounts, errs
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
