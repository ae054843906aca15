package verify

import (
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// unknownTerm is a role, kind, field or subject class that this version does not define. Either the file was forged,
// or a newer version of milepost wrote the term. Only the log's signatures show which is the case.
type unknownTerm struct {
	where, term string
	refusal     error // error to report unless the file proves that the term is on the log
}

// deferIfUnknown saves an error caused by an unknown term, so that the vocabulary method can report it later. If
// term is empty, it returns the error immediately.
func (c *check) deferIfUnknown(where, term string, refusal error) error {
	if term == "" {
		return refusal
	}
	if c.unknown == nil {
		c.unknown = &unknownTerm{where, term, refusal}
	}
	return nil
}

// vocabulary rejects a file that contains an unknown term. It uses the code newer_needed only if the cosigned
// checkpoint proves every history in the file. A forger therefore cannot make an altered file appear to come from a
// newer version.
func (c *check) vocabulary() error {
	if c.unknown == nil {
		return nil
	}
	before := *c.rep
	if err := inTurn(c.head, c.histories); err != nil {
		*c.rep = before
		return c.unknown.refusal
	}
	return fault.New("newer_needed", c.unknown.where,
		fmt.Sprintf("the file is correctly signed but uses %+q, which this version does not know", clip(c.unknown.term))).
		WithHint("get a newer milepost")
}

// unknownHistory returns a history's subject class if this version does not know that class. It ignores an empty
// history, because anyone can invent a subject and prove that it is absent from the log.
func unknownHistory(h *FileHistory) string {
	if h == nil || len(h.Entries) == 0 {
		return ""
	}
	return unknownClass(h.Subject)
}

// unknownClass returns the class of a subject if this version does not know that class. For a known class it returns
// "", even if the rest of the subject is malformed.
func unknownClass(subject string) string {
	class, _, _ := strings.Cut(subject, "/")
	const vin = "11111111111111111" // also well formed as a campaign ID
	for _, example := range []string{subject, class, class + "/" + vin, class + "/member.example/1"} {
		if _, err := record.SubjectClass(example); err == nil {
			return ""
		}
	}
	return class
}

// unknownInRecord returns the first unknown term in a record that could not be parsed, or "" if it has none.
func unknownInRecord(note []byte) string {
	line, _, _ := strings.Cut(strings.TrimPrefix(string(note), record.Header+"\n"), "\n")
	envelope, err := jcs.ParseString(line, jcs.Limits{Bytes: record.MaxBytes, Depth: record.MaxDepth})
	if err != nil {
		return ""
	}
	for _, subject := range envelope.Get("subjects").Strings() {
		if class := unknownClass(subject); class != "" {
			return class
		}
	}
	if def := record.Lookup(envelope.Get("type").Str); def != nil {
		return unknownInValue(def.Body, envelope.Get("body"))
	}
	return ""
}

// unknownInValue returns the first enumeration value or field name in v that kind does not define.
func unknownInValue(kind record.Kind, v jcs.Value) string {
	switch kind := kind.(type) {
	case record.Enum:
		if !slices.Contains(kind, v.Str) {
			return v.Str
		}
	case record.OrAll:
		if v.Str != record.All {
			return unknownInValue(kind.Of, v)
		}
	case record.OneOf:
		return unknownInValue(record.Object(kind), v)
	case record.List:
		for _, item := range v.List {
			if term := unknownInValue(kind.Of, item); term != "" {
				return term
			}
		}
	case record.Object:
		for _, field := range v.Obj {
			i := slices.IndexFunc(kind, func(f record.Field) bool { return f.Name == field.Name })
			if i < 0 {
				return field.Name
			}
			if term := unknownInValue(kind[i].Kind, field.Value); term != "" {
				return term
			}
		}
	}
	return ""
}
