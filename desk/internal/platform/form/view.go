package form

import (
	"net/url"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// View holds a form together with the values and errors to display.
type View struct {
	Spec
	ID       string     // idempotency key; submitted as the field "id"
	Editor   string     // a drafts.Editor; submitted as the field "draft"
	Action   string     // URL to post to; empty for the current page
	Values   url.Values // values that the user entered; nil for a fresh form
	Errors   Errors
	Uploaded []string // File fields for which the desk already holds a file
	Autosave bool     // the browser posts a draft to the current page, with ?keep=on, while the user types
}

// Control is a field with its current value and error.
type Control struct {
	Field
	ID       string   // HTML ID, unique on the page
	Selected []string // values of the chosen options
	Error    i18n.Message
	Uploaded bool
}

// IsSelected reports whether an option is chosen.
func (c Control) IsSelected(option Option) bool { return slices.Contains(c.Selected, option.Value) }

// Row is a single control, or several inline controls side by side.
type Row struct {
	Controls   []Control
	Inline     bool
	LastInline bool // whether the "add row" button appears after this row
}

const controlsPerRow = 3

// Rows lays out the form's controls.
func (v View) Rows() []Row {
	var rows []Row
	lastInline := -1
	for _, field := range v.Fields {
		last := len(rows) - 1
		if last < 0 || !field.Inline || !rows[last].Inline || len(rows[last].Controls) == controlsPerRow {
			rows = append(rows, Row{Inline: field.Inline})
			last++
		}
		rows[last].Controls = append(rows[last].Controls, v.control(field))
		if field.Inline {
			lastInline = last
		}
	}
	if lastInline >= 0 {
		rows[lastInline].LastInline = true
	}
	return rows
}

// HasFiles reports whether the form needs multipart encoding.
func (v View) HasFiles() bool {
	return slices.ContainsFunc(v.Fields, func(field Field) bool { return field.Kind == File })
}

func (v View) control(field Field) Control {
	control := Control{
		Field:    field,
		ID:       v.Name + "-" + field.Name,
		Error:    v.Errors[field.Name],
		Uploaded: slices.Contains(v.Uploaded, field.Name),
	}
	// Browsers do not submit unticked checkboxes. If a submitted form lacks a checkbox, show it as unticked instead
	// of using its initial value.
	if v.Values.Has(field.Name) || field.Kind == Checkboxes && v.Values != nil {
		control.Value, control.Selected = v.Values.Get(field.Name), v.Values[field.Name]
	} else if field.Value != "" {
		control.Selected = []string{field.Value}
	}
	return control
}
