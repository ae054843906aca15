package record

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record/jcs"
)

// Description is what a reader is told about a record. Every language has the same facts in the same order. The phrases
// begin in lower case where the language allows it, and never include commitments.
type Description struct {
	Title   string
	Details []string
}

// Describe describes a body of this type in English (en), French (fr), German (de) or Italian (it). Any other language
// selects English, and so does a governed type.
func (t *Type) Describe(body jcs.Value, lang string) Description {
	name, _, _ := strings.Cut(t.Name, "/")
	language, _ := locale.Parse(lang)
	if describe := describerOf(name); describe != nil {
		return describe(describer{Language: language, body: body, id: "record." + name, fallback: t.Sentence})
	}
	if t.Say == nil {
		return Description{Title: t.Sentence}
	}
	title, _ := t.Say(body)
	return Description{Title: title}
}

// Describe is like [Type.Describe]. It also accepts an unknown type, and tells whether the photo on which a reading
// claims to rest is attached.
func (r *Record) Describe(lang string) Description {
	language, _ := locale.Parse(lang)
	if r.Def == nil {
		return Description{Title: language.T("event.unknown", "type", r.Type)}
	}
	d := r.Def.Describe(r.Body, lang)
	if rectype.IsReading(r.Type) && r.Body.Get("source").Str == "photo" {
		id := "reading.photo.stated"
		if slices.ContainsFunc(r.Attachments(), func(a Attachment) bool { return a.Kind == "photo" }) {
			id = "reading.photo.attached"
		}
		d.Details = append(d.Details, language.T(id))
	}
	return d
}

// describeInEnglish derives Say and Details for a type that has a description.
func (t *Type) describeInEnglish() {
	if name, _, _ := strings.Cut(t.Name, "/"); describerOf(name) == nil {
		return
	}
	t.Details = func(body jcs.Value) []string { return t.Describe(body, "").Details }
	t.Say = func(body jcs.Value) (what, mileage string) {
		if reading := recbody.ReadingIn(t.Name, body); reading.HasValue {
			mileage = locale.Distance{Value: reading.Value, Unit: reading.Unit}.Format(locale.English)
		}
		return t.Describe(body, "").Title, mileage
	}
}

// describerOf returns the function that describes a type, given the type's name without its version. It returns nil
// for governed types.
func describerOf(name string) func(describer) Description {
	if name == "correction.amended" { // it describes another type in turn, so a table cannot hold it
		return describeAmendment
	}
	for _, group := range []map[string]func(describer) Description{
		vehicleDescribers, workshopDescribers, caseDescribers, documentDescribers,
	} {
		if describe := group[name]; describe != nil {
			return describe
		}
	}
	return nil
}

// describer turns the fields of a body, or of an object within it, into phrases.
type describer struct {
	locale.Language
	body     jcs.Value
	id       string // message ID of the type's title
	fallback string // title of a body that lacks the field that selects a variant
}

func (d describer) within(object jcs.Value) describer {
	d.body = object
	return d
}

func (d describer) text(field string) string  { return d.body.Get(field).Str }
func (d describer) flag(field string) bool    { return d.body.Get(field).Int == 1 }
func (d describer) length(field string) int64 { return int64(len(d.body.Get(field).List)) }
func (d describer) day(field string) string   { return d.Day(d.text(field)) }
func (d describer) code(field string) string  { return d.Code("code", d.text(field)) }

func (d describer) codes(field string) string { return d.Codes("code", d.body.Get(field).Strings()) }

func (d describer) number(field string) string { return d.Decimal(d.body.Get(field).Int, 1) }

// hash abbreviates a leaf hash or digest.
func (d describer) hash(field string) string { return d.text(field)[:min(12, len(d.text(field)))] }

func (d describer) kilometres(field string) string {
	return locale.Distance{Value: d.body.Get(field).Int, Unit: "KMT"}.Format(d.Language)
}

// mileage formats the fields value and unit. It returns "" if there is no value.
func (d describer) mileage() string {
	switch value := d.body.Get("value").Int; {
	case !d.body.Has("value"):
		return ""
	case !d.body.Has("unit"):
		return locale.Number(value).Format(d.Language)
	default:
		return locale.Distance{Value: value, Unit: d.text("unit")}.Format(d.Language)
	}
}

// title formats the type's message, or a variant of it.
func (d describer) title(variant string, pairs ...string) string {
	if id := strings.TrimSuffix(d.id+"."+variant, "."); locale.Has(id) {
		return d.T(id, pairs...)
	}
	return d.fallback
}

// when formats a message if the condition holds, and returns "" otherwise.
func (d describer) when(condition bool, id string, pairs ...string) string {
	if !condition {
		return ""
	}
	return d.T(id, pairs...)
}

// optional labels a field that is formatted by a method such as describer.text. It returns "" if the field is absent.
func (d describer) optional(field string, format func(field string) string) string {
	return d.when(d.body.Has(field), "field."+field, "value", format(field))
}

// titled returns a description without details, whose title lists the non-empty phrases.
func titled(phrases ...string) Description { return Description{Title: locale.List(phrases...)} }

// with adds the non-empty details.
func (d Description) with(details ...string) Description {
	d.Details = append(d.Details, locale.NonEmpty(details...)...)
	return d
}

// describePlain describes a type that has nothing to tell but an optional order, operation, method or reason.
func describePlain(d describer) Description {
	return titled(d.title(""), d.optional("order_no", d.text), d.optional("op_code", d.text),
		d.optional("method", d.text), d.optional("reason", d.code))
}

// describeBy describes a type whose title depends only on the code in one field.
func describeBy(field string) func(describer) Description {
	return func(d describer) Description { return titled(d.title(d.text(field))) }
}
