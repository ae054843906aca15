package recording

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record/jcs"
)

// reviewField is the name of the hidden field whose token shows that the user has confirmed the review page.
const reviewField = "reviewed"

// Review shows what a form is about to put on the log.
type Review struct {
	Items   []Item
	Confirm form.View // confirmation form, which shows the warnings and repeats the input in hidden fields

	token string // changes whenever the form ID, input, files, vehicles or warnings change
}

// Item is one field of a review.
type Item struct{ Label, Value i18n.Message }

// review validates the input and asks a node to check the resulting records. Problems that the user can correct are
// returned as form.Errors.
func (c *composer) review(change submit.Change) (*Review, error) {
	maps.Copy(c.errs, c.in.Validate(c.spec))
	if len(c.errs) > 0 {
		return nil, c.errs
	}
	if len(c.entries) == 0 {
		return nil, form.Errors{"": i18n.M("record.error.nothing")}
	}
	checked, err := c.service.Submit.Rehearse(c.ctx, change, func(w *submit.Writer) error {
		return c.write(w, submit.MaxRehearsed)
	})
	if err != nil {
		return nil, c.explain(err)
	}
	warnings, err := c.warnings(checked)
	if err != nil {
		return nil, err
	}
	input := maps.Clone(c.values)
	input.Del(reviewField)
	input.Del("do")
	codes := slices.Sorted(maps.Keys(warnings))
	review := &Review{Items: append(c.items(), c.extra...), token: c.token(input, codes)}
	input.Set(reviewField, review.token)

	spec := form.Spec{
		Name: c.spec.Name, Submit: i18n.M("record.sign"), Footnote: i18n.M("record.final"),
	}
	for _, code := range codes {
		spec.Facts = append(spec.Facts, form.Fact{Tone: "warn", Text: warnings[code]})
	}
	for _, name := range slices.Sorted(maps.Keys(input)) {
		for _, value := range input[name] {
			spec.Fields = append(spec.Fields, form.Field{Name: name, Kind: form.Hidden, Value: value})
		}
	}
	review.Confirm = c.in.View(spec, c.now)
	review.Confirm.Values, review.Confirm.Autosave = nil, false
	return review, nil
}

func (c *composer) token(input url.Values, warnings []string) string {
	hash := sha256.New()
	fmt.Fprintln(hash, c.in.ID, input.Encode(), warnings)
	for _, file := range c.in.Files {
		fmt.Fprintln(hash, file.ID)
	}
	for _, entry := range c.entries {
		fmt.Fprintln(hash, entry.Type, entry.Vehicle)
	}
	return hex.EncodeToString(hash.Sum(nil))
}

// explain converts a record validation error, such as an end date before the start date, into an error on a form
// field.
func (c *composer) explain(err error) error {
	breach, ok := errors.AsType[*fault.Error](err)
	if !ok || breach.Code != "field" && breach.Code != "subject" {
		return err
	}
	for _, field := range c.spec.Fields {
		if breach.Where == "body."+field.Name {
			return form.Errors{field.Name: i18n.M("record.error.conflict")}
		}
	}
	return form.Errors{"": i18n.M("refusal.other", "code", breach.Code, "reason", breach.Error())}
}

// warnings returns the node's warnings, keyed by code. If the node would reject a record, it returns that error
// instead. It also marks the warnings as confirmed in each reading, because the user must confirm them before the
// reading is signed.
func (c *composer) warnings(checked []client.CheckedRecord) (map[string]i18n.Message, error) {
	warnings := map[string]i18n.Message{}
	maps.Copy(warnings, c.warned)
	if len(checked) == 0 {
		warnings["offline"] = i18n.M("record.unchecked")
	}
	for i := range c.entries {
		entry := &c.entries[i]
		var result client.CheckedRecord
		if i < len(checked) {
			result = checked[i]
		}
		if result.Error != nil {
			reason := submit.Explain(result.Error)
			if entry.Vehicle != c.request.VIN {
				reason = i18n.M("record.error.vehicle", "vin", entry.Vehicle, "reason", reason)
			}
			return nil, form.Errors{"": reason}
		}
		if entry.Body.Has("confirmed") {
			result.Warnings = append(result.Warnings, client.Warning{Code: "sentinel"})
		}
		var confirmed []string
		for _, warning := range result.Warnings {
			if warning.Code != "needs_decision" || len(c.warned) == 0 { // the form's own warning names the entry
				warnings[warning.Code] = describeWarning(warning)
			}
			confirmed = append(confirmed, warning.Code)
		}
		if slices.Sort(confirmed); entry.Type == rectype.OdometerReading {
			entry.Body = entry.Body.With("confirmed", unlessEmpty(jcs.Texts(slices.Compact(confirmed))))
		}
	}
	return warnings, nil
}

// describeWarning translates a warning by its code. If the code has no translation, it quotes the node's English
// text.
func describeWarning(warning client.Warning) i18n.Message {
	for _, prefix := range []string{"record.warning.", "visit.warning."} {
		if i18n.Has(prefix + warning.Code) {
			return i18n.M(prefix + warning.Code)
		}
	}
	return i18n.Raw(warning.Text)
}

// items lists the fields that were filled in.
func (f *fields) items() (items []Item) {
	for _, field := range f.spec.Fields {
		value, custom := f.shown[field.Name]
		if typed := strings.TrimSpace(f.values.Get(field.Name)); !custom && typed != "" {
			value = describeInput(field, typed, f.values[field.Name])
		}
		if !value.IsZero() {
			items = append(items, Item{Label: field.Label, Value: value})
		}
	}
	return items
}

func describeInput(field form.Field, typed string, selected []string) i18n.Message {
	switch {
	case field.Kind == form.Date:
		return i18n.Value(i18n.Day(typed))
	case field.Options == nil:
		return i18n.Raw(typed)
	}
	var labels []i18n.Message
	for _, option := range field.Options {
		if slices.Contains(selected, option.Value) {
			labels = append(labels, option.Label)
		}
	}
	return i18n.Value(labels)
}
