package record

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record/jcs"
)

// OpeningsFormat names the format of files that hold openings.
const OpeningsFormat = "milepost/openings@v1"

// Limits of an openings file.
const (
	MaxOpeningsBytes = 1 << 20
	MaxOpenings      = 1024
	MaxPersonalValue = 4000 // maximum size of one value, in bytes
)

// Opening reveals the value behind one commitment. It is never stored on the log.
type Opening struct {
	Commitment string // encoded as in the record
	Field      string
	Key        CommitmentKey
	Record     string // id of the record
	Value      string // empty for an attachment, because the committed value is the file's content
}

// NewOpening commits to a text value for one field of a record, and returns the opening. The key must be new.
func NewOpening(key CommitmentKey, id, field, value string) Opening {
	return Opening{Commitment: key.Commit(id, field, value), Field: field, Key: key, Record: id, Value: value}
}

// Fits reports whether the value matches the commitment. It is always false for an attachment, which must be checked
// against its file.
func (o Opening) Fits() bool {
	return o.Field != AttachmentField && sameDigest(o.Key.Commit(o.Record, o.Field, o.Value), o.Commitment)
}

var openingForm = Object{
	{Name: "commitment", Kind: digest}, {Name: "field", Kind: code}, {Name: "key", Kind: digest},
	{Name: "record", Kind: uuidForm}, {Name: "value", Kind: Text{MaxPersonalValue}, Optional: true},
}

var openingsForm = Object{
	{Name: "format", Kind: Enum{OpeningsFormat}}, {Name: "openings", Kind: listOf(openingForm, MaxOpenings)},
}

// FormatOpenings encodes openings as one line of canonical JSON. It validates them as ParseOpenings does.
func FormatOpenings(os []Opening) ([]byte, error) {
	list := jcs.Array()
	for _, o := range os {
		if err := jcs.CheckText(o.Value); err != nil {
			return nil, fault.New(fault.Code(err), o.Field, err.Error())
		}
		fields := []jcs.Field{
			{Name: "commitment", Value: jcs.Text(o.Commitment)}, {Name: "field", Value: jcs.Text(o.Field)},
			{Name: "key", Value: jcs.Text(FormatDigest(o.Key[:]))}, {Name: "record", Value: jcs.Text(o.Record)},
		}
		if o.Field != AttachmentField {
			fields = append(fields, jcs.Field{Name: "value", Value: jcs.Text(o.Value)})
		}
		list.List = append(list.List, jcs.Make(fields...))
	}
	data := append(jcs.Make(jcs.Field{Name: "format", Value: jcs.Text(OpeningsFormat)}, jcs.Field{Name: "openings", Value: list}).Bytes(), '\n')
	if _, err := ParseOpenings(data); err != nil {
		return nil, errors.Unwrap(err) // drop the "invalid openings file" wrapper, because no file is involved
	}
	return data, nil
}

// ParseOpenings parses an openings file, or fails with openings_form. Use Fits to compare values with commitments.
func ParseOpenings(data []byte) ([]Opening, error) {
	bad := func(err error) error {
		return fault.New("openings_form", "", "invalid openings file").Because(err).
			WithHint("get an unmodified copy of the file written by `milepost attach add --salt` or `milepost personal add`")
	}
	line, ok := bytes.CutSuffix(data, []byte("\n"))
	if !ok {
		return nil, bad(fmt.Errorf("the file does not end in a newline"))
	}
	v, err := jcs.Parse(line, jcs.Limits{Bytes: MaxOpeningsBytes - 1, Depth: 3})
	if err != nil {
		return nil, bad(err)
	}
	if err := openingsForm.check(v, ""); err != nil {
		return nil, bad(err)
	}
	var os []Opening
	for i, e := range v.Get("openings").List {
		o := Opening{Commitment: e.Get("commitment").Str, Field: e.Get("field").Str, Record: e.Get("record").Str, Value: e.Get("value").Str}
		if (o.Field == AttachmentField) == e.Has("value") {
			return nil, bad(badField(fmt.Sprintf("openings[%d].value", i), "a value is required for every field except %s, which must have none", AttachmentField))
		}
		key, err := base64.StdEncoding.DecodeString(e.Get("key").Str)
		if err != nil {
			return nil, bad(err)
		}
		o.Key = CommitmentKey(key)
		os = append(os, o)
	}
	return os, nil
}
