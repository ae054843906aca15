package recording

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// composer builds a form and its records in one pass. Each input method both declares a field and returns the value
// that was entered for it, so the fields and their meaning are defined in one place. The resulting records are used
// only if the form was submitted and has no errors. A new composer is created for each request.
type composer struct {
	*fields
	ctx        context.Context
	service    *Service
	request    Request
	in         *intake.Form
	recordType string // the form's main type
	host       *client.MemberAnswer
	now        time.Time          // in the host's time zone
	history    *readmodel.History // nil if the history is empty, unavailable or not readable

	day     string // date of the event, if it is before today
	entries []submit.Entry
	effects []effect
	extra   []Item                  // consequences that the review page lists after the input
	warned  map[string]i18n.Message // warnings by code, in addition to the node's
	link    string                  // secret URL of an access link, which is shown once after signing
	err     error                   // a failure that was not caused by the user's input
}

// effect is a change to the desk's own data. It runs in the transaction that signs a form's records, and receives
// the last of those records.
type effect func(tx *store.Tx, last submit.Record) error

// fail records an error that prevents the form from being shown. It reports whether err is non-nil.
func (c *composer) fail(err error) bool {
	c.err = cmp.Or(c.err, err)
	return err != nil
}

// body declares the named fields of the form's main record type, and returns their values.
func (c *composer) body(names ...string) jcs.Value { return c.object(c.schema(), names...) }

// schema returns the definition of the main type's body, or of an object or list of objects within it.
func (c *composer) schema(path ...string) record.Object {
	object := record.Lookup(c.recordType).Body
	for _, name := range path {
		kind := fieldOf(object, name).Kind
		if list, ok := kind.(record.List); ok {
			kind = list.Of
		}
		object = kind.(record.Object)
	}
	return object
}

// referencePrefix marks a placeholder for the leaf hash of an earlier entry. A user cannot forge a placeholder,
// because input cannot contain this character.
const referencePrefix = "\x00"

// add appends an entry. The type defaults to the form's main type, and the vehicle to the form's vehicle. It returns
// a placeholder that later entries can use for this entry's leaf hash.
func (c *composer) add(entry submit.Entry) jcs.Value {
	entry.Type, entry.Vehicle, entry.Day = cmp.Or(entry.Type, c.recordType), cmp.Or(entry.Vehicle, c.request.VIN), c.day
	c.entries = append(c.entries, entry)
	return jcs.Text(referencePrefix + strconv.Itoa(len(c.entries)-1))
}

// record appends an entry of the main type.
func (c *composer) record(body jcs.Value) jcs.Value { return c.add(submit.Entry{Body: body}) }

// resolve replaces the placeholders in an object with leaf hashes.
func resolve(v jcs.Value, signed []submit.Record) jcs.Value {
	if number, ok := strings.CutPrefix(v.Str, referencePrefix); ok {
		i, _ := strconv.Atoi(number) // cannot fail, because add generated the number
		return jcs.Text(signed[i].Leaf)
	}
	for _, field := range v.Obj {
		v = v.With(field.Name, resolve(field.Value, signed))
	}
	return v
}

// write signs the entries, stopping at the given limit, and then applies the effects.
func (c *composer) write(w *submit.Writer, limit int) error {
	var signed []submit.Record
	for _, entry := range c.entries[:min(limit, len(c.entries))] {
		entry.Body = resolve(entry.Body, signed)
		stored, err := w.Sign(entry)
		if err != nil {
			return err
		}
		signed = append(signed, stored)
	}
	for _, apply := range c.effects {
		if err := apply(w.Tx, signed[len(signed)-1]); err != nil {
			return err
		}
	}
	return nil
}

func (c *composer) today() string { return c.now.Format(time.DateOnly) }

// date declares a field for the event date. The date applies to all entries added afterwards.
func (c *composer) date() {
	switch day := c.input(form.Field{Name: "day", Kind: form.Date, Value: c.today(), Required: true}); {
	case day > c.today():
		c.errs["day"] = i18n.M("record.error.future")
	case day < c.today():
		c.day = day
	}
}

// mileage declares fields for a distance and its unit. It returns the zero Value if no distance was entered.
func (c *composer) mileage(name string, required bool, limit int64) jcs.Value {
	c.initial[name+"_unit"] = "KMT"
	if c.history != nil && c.history.Last != nil {
		c.initial[name+"_unit"] = c.history.OdometerUnit()
	} else if c.host.Country == "GB" || c.host.Country == "US" {
		c.initial[name+"_unit"] = "SMI"
	}
	typed := c.input(form.Field{Name: name, Kind: form.Mileage, Required: required})
	unit := c.input(form.Field{
		Name: name + "_unit", Kind: form.Select, Label: i18n.M("field.unit"), Options: codes("KMT", "SMI"), Required: true,
	})
	c.shown[name+"_unit"] = i18n.Message{}
	value, unit, ok := form.ParseReading(typed, unit)
	if !ok || value > limit {
		if typed != "" {
			c.errs[name] = i18n.M("case.invalid_mileage")
		}
		return jcs.Value{}
	}
	c.shown[name] = i18n.Distance(value, unit)
	return jcs.Make().With("value", jcs.Number(value)).With("unit", jcs.Text(unit)).With("precision", jcs.Text("exact"))
}

// reading declares a mileage field. If a mileage was entered, it adds an odometer reading and returns a reference to
// that entry.
func (c *composer) reading(name, purpose string, required bool) jcs.Value {
	body := c.mileage(name, required, scalar.MaxReading)
	if !body.Has("value") {
		return jcs.Value{}
	}
	if value := body.Get("value").Int; value <= 1 || value == 999_999 {
		// These values are common placeholders, so the review page warns about them.
		body = body.With("confirmed", jcs.Texts([]string{"sentinel"}))
	}
	body = body.With("purpose", jcs.Text(purpose)).With("result", jcs.Text("read")).With("source", jcs.Text("visual"))
	return c.add(submit.Entry{Type: rectype.OdometerReading, Body: body})
}

// file declares a field for one attachment.
func (c *composer) file(kind string, required bool) []attachments.Attachment {
	name := intake.FilePrefix + kind
	c.input(form.Field{Name: name, Kind: form.File, Label: i18n.M("document.kind." + kind), Required: required})
	if len(c.in.Files) > 0 {
		c.shown[name] = i18n.M("form.file_uploaded")
	}
	return c.in.Files
}

// secret declares a field whose value stays off-log. The record contains only a commitment to the value.
func (c *composer) secret(name string) []submit.Amount {
	const maxBytes = 120
	value := c.input(form.Field{Name: name, Kind: form.Text, Required: true, Help: i18n.M("record.off_log")})
	if len(value) > maxBytes {
		c.errs[name] = i18n.M("case.too_long", "limit", maxBytes)
	}
	return []submit.Amount{{Field: name, Value: value, Line: submit.NoLine}}
}

// vins declares a field for a list of vehicles.
func (c *composer) vins(required bool) []string {
	c.input(form.Field{Name: "vins", Kind: form.TextArea, Required: required, MaxLength: maxListLength})
	vins, problem := parseVINs(c.values.Get("vins"))
	if !problem.IsZero() {
		c.errs["vins"] = problem
	}
	if len(vins) > 1 {
		c.shown["vins"] = i18n.M("record.vins", "count", len(vins), "first", vins[0], "last", vins[len(vins)-1])
	}
	return vins
}

// records returns the vehicle's records in log order: those that the member may read, and those that this desk signed.
func (c *composer) records() (all []*record.Record) {
	byIndex := map[uint64]*record.Record{}
	c.fail(c.service.DB.View(c.ctx, func(tx *store.Tx) error {
		own, err := submit.AcceptedFor(tx, c.request.VIN)
		for _, signed := range own {
			if byIndex[uint64(*signed.LogIndex)], err = record.Open(signed.Note); err != nil {
				break
			}
		}
		return err
	}))
	if c.history != nil {
		for _, result := range c.history.Results {
			byIndex[result.Index] = cmp.Or(result.Record, byIndex[result.Index])
		}
	}
	for _, index := range slices.Sorted(maps.Keys(byIndex)) {
		if r := byIndex[index]; r != nil && r.Def != nil {
			all = append(all, r)
		}
	}
	return all
}

// inForce is like records, but returns the current versions, and omits entries that were withdrawn or struck out.
func (c *composer) inForce() (all []*record.Record) {
	entries, err := c.service.entries(c.ctx, c.request.By, c.request.VIN, c.history)
	c.fail(err)
	slices.SortFunc(entries.All, func(a, b Entry) int { return cmp.Compare(a.Index, b.Index) })
	for _, entry := range entries.All {
		if entry.Current != nil && entry.Current.Def != nil {
			all = append(all, entry.Current)
		}
	}
	return all
}

// option returns a form option with which the user can select the record.
func (c *composer) option(r *record.Record) form.Option {
	leaf := verify.Hex(r.Hash)
	return form.Option{Value: leaf, Label: i18n.M("record.option", "entry", vehicles.Title(r), "time", r.EventTime,
		"author", c.service.Log.Member(c.ctx, r.Author).LegalName)}
}
