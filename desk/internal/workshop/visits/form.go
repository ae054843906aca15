package visits

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/internal/scalar"
)

// ParseEdit reads the fields of the check-in form. It accepts any input; Service.Review validates it.
func ParseEdit(values url.Values) Edit {
	// If a name occurs several times, use the last value, so that a button can override the field of the same name.
	field := func(name string) string {
		if all := values[name]; len(all) > 0 {
			return singleLine(all[len(all)-1])
		}
		return ""
	}
	edit := Edit{ID: field("id"), Editor: field("editor"), RemoveFile: field("drop"), Acknowledged: values["seen"]}
	edit.Revision, _ = strconv.ParseInt(field("revision"), 10, 64) // an invalid revision counts as outdated
	edit.Input = Input{
		VIN: field("vin"), Mileage: field("km"), Unit: field("unit"), Order: field("order"),
		Contact: Contact{Plate: field("plate"), Name: field("customer"), Phone: field("phone")},
	}
	edit.Intent = Intent(field("do"))
	for _, detail := range edit.Details.fields("") {
		switch detail.Kind {
		case form.TextArea:
			*detail.value = multiLine(values.Get(detail.Name))
		case form.Date:
			*detail.value = scalar.NormaliseDay(field(detail.Name))
		default:
			*detail.value = field(detail.Name)
		}
	}
	edit.basicForm = !values.Has("notes") && !values.Has("op") && edit.Details == Details{}
	for _, operation := range values["op"] {
		if operation = singleLine(operation); operation != "" {
			edit.Operations = append(edit.Operations, operation)
		}
	}
	slices.Sort(edit.Operations)
	edit.Operations = slices.Compact(edit.Operations)
	for i := range MaxLines {
		row := strconv.Itoa(i)
		if !values.Has("work" + row) {
			break
		}
		edit.Lines = append(edit.Lines, Line{
			Work: field("work" + row), Part: field("part" + row), Price: field("price" + row),
			Pay: field("pay" + row), Campaign: field("campaign" + row), Hours: field("hours" + row),
			Operation: field("operation" + row), Origin: field("origin" + row),
			ControlUnit: field("ecu" + row), Version: field("version" + row),
		})
	}
	return edit
}

// singleLine trims text and replaces control characters, such as the tabs in text pasted from a spreadsheet.
func singleLine(text string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text))
}

// multiLine is like singleLine, but retains line breaks.
func multiLine(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = singleLine(line)
	}
	return strings.TrimSpace(strings.Join(lines, "\n"))
}
