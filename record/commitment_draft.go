package record

import (
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record/jcs"
)

// MaxAttached is the maximum number of attachments in a record. The same limit applies separately to personal
// commitments.
const MaxAttached = 32

// MaxAttachmentBytes is the size of the largest attachment.
const MaxAttachmentBytes = 1 << 40

// Attachment describes a file that is attached to a record. The file itself is not stored on the log.
type Attachment struct {
	Bytes     int64  // size of the file
	Digest    string // base64 SHA-256 of the file or, if Salted is set, a commitment to the file
	Kind      string // document kind, such as photo, invoice or claim
	MediaType string // media type as defined in RFC 6838
	Salted    bool
}

// Attachments lists the record's attachments in the author's order.
func (r *Record) Attachments() (as []Attachment) {
	for _, a := range r.Envelope.Get("attachments").List {
		as = append(as, Attachment{
			Bytes: a.Get("bytes").Int, Digest: a.Get("digest").Str, Kind: a.Get("kind").Str,
			MediaType: a.Get("media_type").Str, Salted: a.Get("salted").Int == 1,
		})
	}
	return as
}

func (a Attachment) value() jcs.Value {
	return jcs.Make(
		jcs.Field{Name: "bytes", Value: jcs.Number(a.Bytes)}, jcs.Field{Name: "digest", Value: jcs.Text(a.Digest)},
		jcs.Field{Name: "kind", Value: jcs.Text(a.Kind)}, jcs.Field{Name: "media_type", Value: jcs.Text(a.MediaType)},
		jcs.Field{Name: "salted", Value: jcs.Boolean(a.Salted)})
}

// OpenDraft parses and validates the text of an unsigned record. The result has no note, hash or signature.
func OpenDraft(text string) (*Record, error) {
	if strings.Contains(text, "\n\n— ") {
		return nil, fault.New("record_form", "", "cannot add to a record that is already signed").
			WithHint("make the addition to the unsigned draft, then sign it")
	}
	return openText(text)
}

// Attach adds attachments to the text of an unsigned record.
func Attach(text string, as ...Attachment) (string, error) {
	r, err := OpenDraft(text)
	if err != nil {
		return "", err
	}
	list := r.Envelope.Get("attachments")
	have := r.Attachments()
	for _, a := range as {
		for _, h := range have {
			if h == a {
				return "", fault.New("attached_twice", "attachments", "the record already has this attachment, as "+a.Kind)
			}
		}
		have = append(have, a)
		list = jcs.Array(append(list.List[:len(list.List):len(list.List)], a.value())...)
	}
	return rewrite(r, "attachments", list)
}

// Commit adds the commitment of each opening to the text of an unsigned record. If Opening.Field names a commitment
// field of the body, the commitment is stored in that field. Otherwise it is added to the record's `personal` list.
func Commit(text string, os ...Opening) (string, error) {
	r, err := OpenDraft(text)
	if err != nil {
		return "", err
	}
	body, list := r.Body, r.Envelope.Get("personal")
	for _, o := range os {
		switch {
		case o.Record != r.ID:
			return "", fault.New("record_other", "id", "the commitment belongs to record "+o.Record+", not to record "+r.ID)
		case o.Field == AttachmentField:
			return "", badField("personal", "the field name %s is reserved for attachments", AttachmentField)
		case r.Def != nil && r.Def.commitsTo(o.Field):
			body = body.With(o.Field, jcs.Text(o.Commitment))
		default:
			list = jcs.Array(append(list.List[:len(list.List):len(list.List)], jcs.Make(
				jcs.Field{Name: "commitment", Value: jcs.Text(o.Commitment)}, jcs.Field{Name: "field", Value: jcs.Text(o.Field)}))...)
		}
	}
	r.Envelope = r.Envelope.With("body", body)
	return rewrite(r, "personal", list)
}

// rewrite sets one field of a record's envelope and returns the new record text.
func rewrite(r *Record, field string, list jcs.Value) (string, error) {
	v := r.Envelope
	if len(list.List) > 0 {
		v = v.With(field, list)
	}
	text := Header + "\n" + string(v.Bytes()) + "\n"
	if _, err := openText(text); err != nil {
		return "", err
	}
	return text, nil
}
