package visits

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/workshop/diary"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/scalar"
)

// ParseEdit reads the fields of the check-in form. It accepts any input; Service.Review validates it.
func ParseEdit(values url.Values) Edit {
	// If a name occurs several times, use the last value, so that a button can override the field of the same name.
	field := func(name string) string {
		if all := values[name]; len(all) > 0 {
			return work.SingleLine(all[len(all)-1])
		}
		return ""
	}
	edit := Edit{
		ID: field("id"), Editor: field("editor"), Base: field("base"), Intent: Intent(field("do")),
		RemoveFile: field("drop"), Acknowledged: values["seen"],
		Package: field("package"), OfferAgain: field("again"), Accept: field("accept"), Reject: field("reject"),
		posted: map[string]bool{},
	}
	for name := range values {
		edit.posted[name] = true
	}
	// A browser sends nothing for an unticked box, so these count as posted if the rest of the form is complete.
	edit.posted["op"] = values.Has("op") || values.Has("notes")
	edit.Revision, _ = strconv.ParseInt(field("revision"), 10, 64) // an invalid revision counts as outdated
	edit.Input = Input{
		VIN: field("vin"), Mileage: field("km"), Unit: field("unit"), Order: field("order"),
		Contact: Contact{
			Plate: field("plate"), Name: field("customer"), Phone: field("phone"),
			Known: field("known"), Role: Role(field("role")),
		},
	}
	for _, detail := range edit.fields("") {
		switch *detail.value = field(detail.Name); detail.Kind {
		case form.TextArea:
			*detail.value = multiLine(values.Get(detail.Name))
		case form.Date:
			*detail.value = scalar.NormaliseDay(*detail.value)
		case form.Time:
			*detail.value = NormaliseTime(*detail.value)
		}
	}
	for _, operation := range values["op"] {
		if operation = work.SingleLine(operation); operation != "" {
			edit.Operations = append(edit.Operations, operation)
		}
	}
	slices.Sort(edit.Operations)
	edit.Operations = slices.Compact(edit.Operations)
	edit.Jobs = work.ParseJobs(values)
	edit.remove = field("remove")
	edit.Tidy, edit.Expand = slices.ContainsFunc(buttons, values.Has), values.Has("expand")
	return edit
}

// buttons names the form's buttons that change the order and show the form again.
var buttons = []string{"more", "remove", "recall", "package", "again", "accept", "reject"}

// NormaliseTime returns a time of day in the form HH:MM, or as typed if it is invalid.
func NormaliseTime(typed string) string {
	if clock, ok := diary.ParseTime(typed); ok {
		return clock
	}
	return typed
}

// multiLine is like work.SingleLine, but retains line breaks.
func multiLine(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = work.SingleLine(line)
	}
	return strings.TrimSpace(strings.Join(lines, "\n"))
}
