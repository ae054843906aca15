package record

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record/jcs"
)

// Size limits. A record that exceeds any of these limits is invalid.
const (
	MaxBytes      = 60_000 // size of a signed record, in bytes
	MaxDepth      = 8      // nesting depth of a record's JSON
	MaxSubjects   = 8      // number of histories to which one record belongs
	MaxSignatures = 64     // signature lines; only governance records may have more than one
)

// Header is the first line of every record.
const Header = "milepost/record@v1"

// Record is a signed record that is well formed. Its signatures are unchecked.
type Record struct {
	Note []byte      // exact bytes stored in the log
	Text string      // signed part of Note
	Sigs []certs.Sig // in the order of the note
	Hash [32]byte    // leaf hash (RFC 6962 section 2.1) of Note

	Author    string
	Actor     string // empty if the key is not bound to an actor
	Origin    string
	ID        string   // UUIDv7
	UUID      [16]byte // ID in binary
	Subjects  []string // sorted
	Type      string
	EventTime time.Time // in the UTC offset that the record specifies
	Precision string    // precision of EventTime: date, minute or second
	Captured  time.Time // signing time, by the author's clock
	Envelope  jcs.Value // the whole JSON
	Body      jcs.Value

	// Def is the definition of Type, or nil if this version does not know the type.
	Def *Type

	// Checked lets a signature verifier cache its result on the record.
	Checked any
}

var envelope = Object{
	may("actor", actorID, "the person or device that the signing key is bound to; present only for a bound key"),
	may("attachments", listOf(Object{
		need("bytes", Whole{1, MaxAttachmentBytes}, "file size"),
		need("digest", digest, "SHA-256 of the file, or a commitment to it if salted"),
		need("kind", code, "document kind, such as photo, invoice or claim"),
		need("media_type", Text{64}, "such as image/jpeg"),
		need("salted", YesNo{}, "whether the digest is a commitment"),
	}, MaxAttached), "documents stored off-log"),
	need("author", name, "the member that makes the record: the key name of the first signature"),
	need("body", anyObject{}, "the fields of the record type"),
	need("captured_time", utcForm, "signing time, by the author's clock"),
	need("event_precision", Enum{"date", "minute", "second"}, "precision of event_time"),
	need("event_time", timeForm, "time of the event, with the local offset"),
	need("id", uuidForm, "chosen by the author; unique among its records"),
	need("origin", logOrigin, "the log that the record is for"),
	may("personal", listOf(Object{
		need("commitment", digest, "HMAC-SHA-256 of the value under a key stored off-log"),
		need("field", code, "name of the value"),
	}, MaxAttached), "commitments to personal data stored off-log"),
	may("refs", listOf(hexHash, 32), "leaf hashes of other records"),
	need("subjects", listOf(Text{120}, MaxSubjects), "the histories that the record belongs to, sorted"),
	need("type", typeName, "the record's type"),
}

type anyObject struct{}

func (anyObject) check(v jcs.Value, at string) error { return expect(v, at, jcs.Object) }

// Open parses a record note. It rejects a note that is not canonical, exceeds a limit or is invalid for its type.
// For an unknown type it validates only the envelope and leaves Def nil. It does not verify signatures.
func Open(msg []byte) (*Record, error) {
	n, err := certs.ParseNote(msg, MaxBytes, MaxSignatures)
	if err != nil {
		return nil, err
	}
	r, err := openText(n.Text)
	if err != nil {
		return nil, err
	}
	r.Note, r.Sigs = msg, n.Sigs
	r.Hash = [32]byte(rfc6962.DefaultHasher.HashLeaf(msg))
	for i, s := range n.Sigs {
		// Require a valid member or governor name. These names are ASCII, whereas an arbitrary key name might not be
		// encodable in a proof file.
		if !certs.ValidName(s.Name) {
			return nil, fault.New("signatures", "", fmt.Sprintf("signature %d does not have a valid member or governor name", i+1))
		}
	}
	switch {
	case n.Sigs[0].Name != r.Author:
		return nil, fault.New("author", "author", fmt.Sprintf("the record's author is %s, but it is signed by %s", r.Author, n.Sigs[0].Name))
	case len(n.Sigs) > 1 && r.Def != nil && !r.Def.Governed():
		return nil, fault.New("signatures", "", fmt.Sprintf("%s must have exactly one signature, but this note has %d", r.Type, len(n.Sigs)))
	}
	if r.Def != nil && r.Def.Papers && !r.Envelope.Has("attachments") {
		return nil, fault.New("field", "attachments", r.Type+" requires at least one attachment").
			WithHint("add it to the draft with `milepost attach add`, then sign")
	}
	for i, s := range n.Sigs {
		if i > 0 && n.Sigs[i-1].Name >= s.Name {
			return nil, fault.New("signatures", "", "signatures must be sorted by name, without duplicates")
		}
	}
	return r, nil
}

// openText reads the text of a record, without signatures.
func openText(text string) (*Record, error) {
	line, ok := strings.CutPrefix(text, Header+"\n")
	if !ok {
		return nil, fault.New("record_form", "", "the first line is not "+Header)
	}
	line, ok = strings.CutSuffix(line, "\n")
	if !ok || strings.Contains(line, "\n") {
		return nil, fault.New("record_form", "", "a record has two lines: header and JSON")
	}
	v, err := jcs.ParseString(line, jcs.Limits{Bytes: MaxBytes, Depth: MaxDepth})
	if err != nil {
		return nil, err
	}
	if err := envelope.check(v, ""); err != nil {
		return nil, err
	}
	r := &Record{
		Text: text, Envelope: v, Body: v.Get("body"),
		Author: v.Get("author").Str, Actor: v.Get("actor").Str, Origin: v.Get("origin").Str,
		ID: v.Get("id").Str, Type: v.Get("type").Str, Precision: v.Get("event_precision").Str,
		Subjects: v.Get("subjects").Strings(),
	}
	r.UUID, _ = ParseUUID(r.ID)
	r.EventTime, _ = ParseTime(v.Get("event_time").Str)
	r.Captured, _ = ParseTime(v.Get("captured_time").Str)
	if err := r.checkEnvelope(); err != nil {
		return nil, err
	}
	if r.Def = Lookup(r.Type); r.Def != nil {
		return r, r.Def.check(r)
	}
	return r, nil
}

func (r *Record) checkEnvelope() error {
	h, m, s := r.EventTime.Clock()
	switch {
	case r.Precision == "date" && (h != 0 || m != 0 || s != 0):
		return badField("event_time", "if the precision is \"date\", the time of day must be 00:00:00")
	case r.Precision == "minute" && s != 0:
		return badField("event_time", "if the precision is \"minute\", the seconds must be 00")
	}
	for i, s := range r.Subjects {
		if i > 0 && r.Subjects[i-1] >= s {
			return badField("subjects", "subjects must be sorted, without duplicates")
		}
		if _, err := SubjectClass(s); err != nil {
			return fault.New(fault.Code(err), fmt.Sprintf("subjects[%d]", i), err.Error()).WithHint(fault.Hint(err))
		}
	}
	if underOrigin(r.Author, r.Origin) {
		return badField("author", "names at or below the origin are reserved for the log")
	}
	return nil
}

func underOrigin(name, origin string) bool {
	return name == origin || strings.HasPrefix(name, origin+"/")
}

// validOrigin reports whether s has the form <name>/<40 hex digits>.
func validOrigin(s string) bool {
	name, digits, ok := cutLast(s, "/")
	if !ok || !certs.ValidName(name) || len(digits) != 40 {
		return false
	}
	return strings.Trim(digits, "0123456789abcdef") == ""
}

func cutLast(s, sep string) (before, after string, ok bool) {
	i := strings.LastIndex(s, sep)
	if i < 0 {
		return s, "", false
	}
	return s[:i], s[i+len(sep):], true
}

// Signed returns Text as bytes. The caller must not modify the result.
func (r *Record) Signed() []byte {
	if n := len(r.Text); n <= len(r.Note) && string(r.Note[:n]) == r.Text {
		return r.Note[:n:n]
	}
	return []byte(r.Text)
}

// Subject returns the record's first subject of a class, or "". Only record.reattributed may have two subjects of
// the same class.
func (r *Record) Subject(class string) string {
	for _, s := range r.Subjects {
		if c, _, _ := strings.Cut(s, "/"); c == class {
			return s
		}
	}
	return ""
}

// Vehicle returns the vehicle/... subject that the record concerns, or "" if there is none. This works for workshop
// and access records too. For a record that moves a reading to another vehicle, it returns the original vehicle,
// because the case and all referenced records belong to that vehicle.
func (r *Record) Vehicle() string {
	var to string
	if len(r.Subjects) > 1 {
		if v := r.Body.Get("to_vehicle"); v.Kind != 0 {
			to = VehicleSubject(v.Str)
		}
	}
	for _, s := range r.Subjects {
		if v := vehicleOf(s); v != "" && v != to {
			return v
		}
	}
	return ""
}

// Vehicles returns the vehicle/... subjects that the record concerns. Only record.reattributed can have two.
func (r *Record) Vehicles() (all []string) {
	for _, s := range r.Subjects {
		if v := vehicleOf(s); v != "" && !slices.Contains(all, v) {
			all = append(all, v)
		}
	}
	return all
}

// vehicleOf maps a vehicle, workshop or access subject to its vehicle/... subject, and any other subject to "".
func vehicleOf(subject string) string {
	switch class, rest, _ := strings.Cut(subject, "/"); class {
	case "vehicle":
		return subject
	case "workshop", "access":
		return VehicleSubject(rest)
	}
	return ""
}

// Lists reports whether the record belongs to a history.
func (r *Record) Lists(subject string) bool {
	for _, s := range r.Subjects {
		if s == subject {
			return true
		}
	}
	return false
}
