package demo

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"image"
	"image/png"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/cases/casework"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/recording"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// vin returns the VIN of the manufacturer's nth vehicle.
func vin(n int) string { return fmt.Sprintf("VF1SAMPLEE%07d", n) }

// day returns a date relative to today.
func day(offset int) string { return time.Now().AddDate(0, 0, offset).Format(time.DateOnly) }

// fill builds a submission from a form's initial values. The pairs are alternating field names and values, which
// override the initial values. Use "|" to separate several values for one field.
func fill(view form.View, pairs ...string) form.Submission {
	values := url.Values{"id": {view.ID}, "draft": {view.Editor}, "do": {view.Name}}
	for _, field := range view.Fields {
		values.Add(field.Name, field.Value)
	}
	for pair := range slices.Chunk(pairs, 2) {
		values[pair[0]] = strings.Split(pair[1], "|")
	}
	return form.Submission{Values: values}
}

// await waits until the log has accepted the records of a form.
func (w *world) await(u user, formID string) {
	for w.err == nil {
		outcome, err := u.desk.Submit.Await(w.ctx, formID)
		if w.check(cmp.Or(err, outcome.Err())); !outcome.Has(submit.Pending) {
			return
		}
	}
}

// record fills in and confirms a form of package recording, as the user with the given role ID.
func (w *world) record(id, name, vin string, pairs ...string) {
	u := w.users[id]
	request := recording.Request{By: u.Principal, Form: name, VIN: vin}
	result, err := u.desk.Records.Show(w.ctx, request, "")
	if !w.check(err) {
		return
	}
	formID := result.Edit.ID
	result, err = u.desk.Records.Send(w.ctx, request, fill(*result.Edit, pairs...))
	for result.Review != nil {
		result, err = u.desk.Records.Send(w.ctx, request, fill(result.Review.Confirm))
	}
	if result.Edit != nil {
		err = fmt.Errorf("fill in the form %s: %w", name, result.Edit.Errors)
	}
	w.check(err)
	w.await(u, formID)
}

// openCase fills in the form that opens a claim or a dispute, and attaches a photo if the form takes one.
func (w *world) openCase(id, opening, vin string, pairs ...string) {
	u := w.users[id]
	request := casework.Request{By: u.Principal, Printer: i18n.NewPrinter(i18n.English, time.UTC), VIN: vin, Opening: opening}
	result, err := u.desk.Cases.Show(w.ctx, request, "")
	if !w.check(err) {
		return
	}
	view := *result.Page.Main
	posted := fill(view, pairs...)
	if slices.ContainsFunc(view.Fields, func(field form.Field) bool { return field.Name == "file:photo" }) {
		posted.Files = []form.Upload{{Field: "file:photo", Data: placeholderPhoto()}}
	}
	if result, err = u.desk.Cases.Submit(w.ctx, request, posted); result.Page != nil {
		err = fmt.Errorf("open a %s: %w", opening, result.Page.Errors)
	}
	w.check(err)
	w.await(u, view.ID)
}

func placeholderPhoto() []byte {
	picture := image.NewGray(image.Rect(0, 0, 320, 240))
	for i := range picture.Pix {
		picture.Pix[i] = byte(i / picture.Stride)
	}
	var encoded bytes.Buffer
	png.Encode(&encoded, picture) // Writing to memory cannot fail.
	return encoded.Bytes()
}

// repairOrder enters an order at the garage and moves it to a stage. The pairs are fields of the check-in form.
// It returns the order's ID.
func (w *world) repairOrder(vin string, stage visits.Stage, pairs ...string) string {
	u, intent := w.users["reception"], visits.CheckIn
	switch stage {
	case visits.Booked:
		intent = visits.Book
	case visits.Collected:
		intent = visits.Complete
	}
	view := form.View{ID: drafts.NewID(time.Now()), Spec: form.Spec{Name: string(intent)}}
	edit := visits.ParseEdit(fill(view, append(pairs, "vin", vin, "unit", "KMT", "rate", "78", "vat", "20")...).Values)
	blocked, err := u.desk.Visits.Save(w.ctx, u.Principal, edit)
	if blocked != nil {
		for _, warning := range blocked.Warnings {
			edit.Acknowledged = append(edit.Acknowledged, warning.Token)
		}
		if blocked, err = u.desk.Visits.Save(w.ctx, u.Principal, edit); blocked != nil {
			err = fmt.Errorf("check %s in: %w", vin, blocked.Errors)
		}
	}
	w.check(err)
	if order, err := u.desk.Visits.Get(w.ctx, u.Principal, edit.ID); w.check(err) && order.Stage != stage {
		next := visits.Progress{Stage: stage, Expected: order.Expected}
		w.check(u.desk.Visits.SetProgress(w.ctx, u.Principal, edit.ID, order.Progress, next))
	}
	w.await(u, edit.ID)
	return edit.ID
}

// enter submits a backdated record that is signed with the member's own key, as if it came from the member's
// workshop system. It returns the leaf hash.
func (w *world) enter(member string, daysAgo int, recordType, vin, body string) string {
	note, signErr := w.sign(member, time.Now().AddDate(0, 0, -daysAgo), recordType, vin, body)
	node, err := w.log.Client("lyon", member)
	if !w.check(errors.Join(signErr, err)) {
		return ""
	}
	defer node.Close()
	response, err := node.SubmitAgain(w.ctx, note)
	if !w.check(err) {
		return ""
	}
	if refusal := response.Records[0].Error; refusal != nil {
		w.check(fault.New(refusal.Code, recordType, refusal.Error))
	}
	return response.Records[0].LeafHash
}

func (w *world) sign(member string, at time.Time, recordType, vin, body string) ([]byte, error) {
	signer, err := w.log.Signer(member)
	if err != nil {
		return nil, err
	}
	draft := record.Draft{
		ID: drafts.NewID(time.Now()), Author: member, Origin: w.log.Nodes["lyon"].Origin(), Type: recordType,
		Captured: record.FormatUTC(time.Now()), EventTime: record.FormatUTC(at), Precision: "second",
	}
	if draft.Body, err = jcs.Read([]byte(body)); err != nil {
		return nil, err
	}
	draft.Subjects, err = record.Lookup(recordType).SubjectsOf(draft.Body, member, record.VehicleSubject(vin), "")
	if err != nil {
		return nil, err
	}
	text, err := draft.Text()
	if err != nil {
		return nil, err
	}
	return record.Sign(text, signer)
}

// reading enters a mileage in kilometres, and returns its leaf hash.
func (w *world) reading(member string, daysAgo int, vin, purpose string, km int) string {
	return w.enter(member, daysAgo, rectype.OdometerReading, vin, fmt.Sprintf(
		`{"precision": "exact", "purpose": %q, "result": "read", "source": "visual", "unit": "KMT", "value": %d}`, purpose, km))
}
