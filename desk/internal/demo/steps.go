package demo

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"image"
	"image/png"
	"net/url"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/recording"
)

// fill builds a submission from a form's initial values. The pairs are alternating field names and values, which
// override the initial values. Use "|" to separate several values for one field.
func fill(view form.View, pairs ...string) form.Submission {
	values := url.Values{"id": {view.ID}, "draft": {view.Editor}, "do": {view.Name}}
	for _, field := range view.Fields {
		values.Add(field.Name, field.Value)
	}
	posted := form.Submission{Values: values}
	for pair := range slices.Chunk(pairs, 2) {
		values[pair[0]] = strings.Split(pair[1], "|")
		if strings.HasPrefix(pair[0], intake.FilePrefix) {
			posted.Files = append(posted.Files, form.Upload{Field: pair[0], Data: placeholderPhoto()})
		}
	}
	return posted
}

// await waits until the log has accepted the records of a form.
func (u user) await(ctx context.Context, formID string) error {
	for {
		outcome, err := u.desk.Submit.Await(ctx, formID)
		if err != nil || !outcome.Has(submit.Pending) {
			return cmp.Or(err, outcome.Err())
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
	if w.check(err) {
		w.check(u.await(w.ctx, formID))
	}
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

// newID returns the ID of a new form, which also serves as an idempotency key.
func (w *world) newID() string { return drafts.NewID(w.now()) }

// pick returns a random element.
func pick[T any](w *world, choices ...T) T { return choices[w.random.IntN(len(choices))] }

// between returns a random number from low to high inclusive.
func (w *world) between(low, high int) int { return low + w.random.IntN(high-low+1) }

// chance reports true in the given percentage of calls.
func (w *world) chance(percent int) bool { return w.random.IntN(100) < percent }

// euros formats an amount in cents as users type it.
func euros(cents int64) string { return fmt.Sprintf("%d.%02d", cents/100, cents%100) }
