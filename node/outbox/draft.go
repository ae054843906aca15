package outbox

import (
	"crypto/rand"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/record/jcs"
)

// MaxUnsigned is the maximum size of an unsigned record, in bytes.
const MaxUnsigned = 2 * record.MaxBytes

// unsignedFields gives the JSON type of each field of an unsigned record.
var unsignedFields = map[string]jcs.Kind{
	"type": jcs.String, "event_time": jcs.String, "vehicle": jcs.String, "actor": jcs.String, "body": jcs.Object,
	"subjects": jcs.List, "refs": jcs.List, "attachments": jcs.List,
}

// draft converts a workshop system's request to the text of a record:
//
//	{"type":"odometer.reading/1","vehicle":"VF1...","event_time":"2026-05-04T10:12:00+02:00","body":{...}}
//
// The fields actor, subjects, refs and attachments are optional. Unlike in `milepost record new`, event_time is
// required, because a request may be processed long after the event. Errors have the codes of record validation.
func (w *Workshop) draft(data []byte) (string, error) {
	data, err := importer.Text(data) // Windows programs often use other encodings
	if err != nil {
		return "", err
	}
	v, err := jcs.Read(data)
	if err == nil && v.Kind != jcs.Object {
		err = fault.New("json_form", "", "an object is expected")
	}
	if err != nil {
		return "", err
	}
	for _, f := range v.Obj {
		if kind, ok := unsignedFields[f.Name]; !ok || f.Value.Kind != kind {
			return "", fault.New("field", f.Name, "the field is unknown or has the wrong type").
				WithHint("fields are actor, attachments, body, event_time, refs, subjects, type, vehicle: docs/guides/integrator/outbox.md")
		}
	}
	def, err := record.NamedType(v.Get("type").Str)
	if err != nil {
		return "", err
	}
	now := w.cfg.Now()
	d := record.Draft{
		Actor: v.Get("actor").Str, Author: w.cfg.Member, Body: v.Get("body"), Captured: record.FormatUTC(now), Origin: w.cfg.Origin, Type: def.Name,
		More: slices.DeleteFunc([]jcs.Field{{Name: "refs", Value: v.Get("refs")},
			{Name: "attachments", Value: v.Get("attachments")}},
			func(f jcs.Field) bool { return f.Value.Kind == 0 }),
	}
	if d.Body.Kind == 0 {
		d.Body = jcs.Make()
	}
	d.Body = def.Typed(d.Body)
	if !v.Has("event_time") {
		return "", fault.New("field", "event_time", "this field is missing").
			WithHint("give the time or date of the event, such as 2026-05-04T10:12:00+02:00")
	}
	if d.EventTime, d.Precision, err = importer.When(v.Get("event_time").Str, w.cfg.Zone); err != nil {
		return "", fault.New(fault.Code(err), "event_time", err.Error())
	}
	if d.ID, err = record.NewUUIDv7(now, rand.Reader); err != nil {
		return "", err
	}
	vehicle := ""
	if v.Has("vehicle") {
		if vehicle, err = record.TypedVehicle(v.Get("vehicle").Str); err != nil {
			return "", fault.New(fault.Code(err), "vehicle", err.Error()).WithHint(fault.Hint(err))
		}
	}
	if d.Body, err = def.EachHash(d.Body,
		func(at, text string) (string, error) { return w.expandHash(vehicle, at, text) }); err != nil {
		return "", err
	}
	if d.Subjects = v.Get("subjects").Strings(); len(d.Subjects) == 0 {
		if d.Subjects, err = def.SubjectsOf(d.Body, d.Author, vehicle, ""); err != nil {
			return "", err
		}
	} else if vehicle != "" {
		return "", fault.New("field", "subjects", "give either a vehicle or subjects, not both")
	}
	text, err := d.Text()
	if err != nil {
		return "", err
	}
	r, err := record.OpenDraft(text)
	if err != nil {
		return "", err
	}
	return text, api.CheckTimes(r, now)
}

// expandHash expands an abbreviated leaf hash by searching the vehicle's logged and pending records. It returns
// other text unchanged.
func (w *Workshop) expandHash(vehicle, at, text string) (string, error) {
	short := strings.ToLower(text)
	if vehicle == "" || w.cfg.Hashes == nil || !record.IsShortHash(short) {
		return text, nil
	}
	among, err := w.cfg.Hashes(vehicle)
	if err != nil {
		return "", err
	}
	pending, err := w.cfg.Queue.Pending()
	if err != nil {
		return "", err
	}
	for _, it := range pending {
		if slices.Contains(it.Subjects, vehicle) && !slices.Contains(among, it.LeafHash) {
			among = append(among, it.LeafHash)
		}
	}
	return record.WholeHash(at, short, among)
}
