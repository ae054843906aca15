package record

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record/jcs"
)

// Type is the complete definition of a record type. Adding a type means adding one entry to the table.
type Type struct {
	Name     string
	Sentence string   // description for users
	Subjects []string // subject classes that a record of this type must have, sorted
	// Or lists alternative sets of subject classes.
	Or      [][]string
	Writers []string // default writers: member kinds, KIND:role, DEV, NODE, any, GOV or admin
	Fresh   string   // how soon after the event the record is expected to be logged
	Body    Object
	// Say returns the English title of a body and its formatted mileage, if any. Only governed types set it
	// themselves; for the others it is derived from [Type.Describe].
	Say func(body jcs.Value) (what, mileage string)
	// Details returns the English details of [Type.Describe]. It is nil for governed types.
	Details func(body jcs.Value) []string
	// Rule validates constraints that involve several fields. It may be nil. The Demands field describes these
	// constraints for users.
	Rule    func(r *Record) error
	Demands string
	// Case is the kind of case the type belongs to: "any" for every kind, or empty for none. Package verify/cases
	// implements cases.
	Case string
	// Papers is true if a signed record must have at least one attachment. Drafts are exempt because attachments are
	// added later.
	Papers bool
	// Level is the feature level of the milepost version that introduced this type. Zero is treated as level 1. A
	// node that supports only a lower level stops when it applies rules that list this type.
	Level int64
	// Extension marks a type that was added without a new feature level, so that older verifiers continue to accept
	// the log. Each node announces the names of the extension types that it supports.
	Extension bool
	// Example is a sample body in canonical JSON. It has every field, unless fields are mutually exclusive.
	Example string
	// Owner applies to records in a member's history. It is the name of the body field that identifies the member,
	// and is empty for other types.
	Owner string
}

// Writer classes other than member kinds.
const (
	WriterGovernors = "GOV"   // enough governors to reach the threshold
	WriterAdmin     = "admin" // an admin key of the member, or the governors
	WriterDevice    = "DEV"   // a key bound to a device
	WriterNode      = "NODE"  // a member that runs a node
	WriterAny       = "any"   // any member
)

// Governed reports whether the type may carry several signatures.
func (t *Type) Governed() bool {
	for _, w := range t.Writers {
		if w == WriterGovernors || w == WriterAdmin {
			return true
		}
	}
	return false
}

func (t *Type) check(r *Record) error {
	var scratch [MaxSubjects]string
	classes := scratch[:0]
	for _, s := range r.Subjects {
		c, err := SubjectClass(s)
		if err != nil {
			return err
		}
		classes = append(classes, c)
	}
	slices.Sort(classes)
	if !t.allowsSubjects(classes) {
		return badField("subjects", "%s must have exactly these subjects: %s", t.Name, t.SubjectWords())
	}
	if err := t.Body.check(r.Body, "body"); err != nil {
		return err
	}
	if t.Owner != "" {
		if want := MemberSubject(r.Body.Get(t.Owner).Str); r.Subjects[0] != want {
			return badField("subjects", "the body names %s, so the subject must be %s", r.Body.Get(t.Owner).Str, want)
		}
	}
	if classes[0] == "notice" {
		if want := NoticeSubject(r.Author); r.Subjects[0] != want {
			return badField("subjects", "a notice belongs to its author, so the subject must be %s", want)
		}
	}
	if t.Rule != nil {
		return t.Rule(r)
	}
	return nil
}

// allowsSubjects reports whether the type allows this sorted list of subject classes.
func (t *Type) allowsSubjects(classes []string) bool {
	if slices.Equal(classes, t.Subjects) {
		return true
	}
	for _, or := range t.Or {
		if slices.Equal(classes, or) {
			return true
		}
	}
	return false
}

// SubjectWords describes the type's subject classes, such as "vehicle" or "vehicle; or workshop".
func (t *Type) SubjectWords() string {
	s := strings.Join(t.Subjects, ", ")
	for _, or := range t.Or {
		s += "; or " + strings.Join(or, ", ")
	}
	return s
}

// Reference is a field that holds the leaf hash of an earlier record of the same vehicle.
type Reference struct {
	At   string // field path
	Type string // type that the other record must have
	Hash string // 64 hex digits
}

// References lists the references in a record's body.
func (r *Record) References() []Reference {
	if r.Def == nil {
		return nil
	}
	return references(nil, r.Def.Body, r.Body, "body")
}

func references(refs []Reference, k Kind, v jcs.Value, at string) []Reference {
	switch k := k.(type) {
	case Ref:
		return append(refs, Reference{at, k.Type, v.Str})
	case OneOf:
		return references(refs, Object(k), v, at)
	case Object:
		for _, f := range k {
			if fv := v.Get(f.Name); fv.Kind != 0 {
				refs = references(refs, f.Kind, fv, join(at, f.Name))
			}
		}
	case List:
		for i, e := range v.List {
			refs = references(refs, k.Of, e, indexed(at, i))
		}
	}
	return refs
}

var table = map[string]*Type{}

func define(types ...Type) {
	for i := range types {
		t := &types[i]
		if table[t.Name] != nil {
			panic("record type defined twice: " + t.Name)
		}
		t.describeInEnglish()
		table[t.Name] = t
	}
}

// Lookup returns the definition of a type, or nil.
func Lookup(name string) *Type { return table[name] }

// NamedType looks up a type by name. The version suffix /1 may be omitted. The error code is unknown_type.
func NamedType(name string) (*Type, error) {
	if !strings.Contains(name, "/") {
		name += "/1"
	}
	if t := Lookup(name); t != nil {
		return t, nil
	}
	return nil, ErrUnknownType(name)
}

// Types returns all type definitions, sorted by name.
func Types() []*Type {
	var ts []*Type
	for _, t := range table {
		ts = append(ts, t)
	}
	sort.Slice(ts, func(i, j int) bool { return ts[i].Name < ts[j].Name })
	return ts
}

// ErrUnknownType returns the error for an unknown type. The hint lists known types with the same prefix.
func ErrUnknownType(name string) error {
	var known, near []string
	about, _, _ := strings.Cut(name, ".")
	for _, t := range Types() {
		known = append(known, t.Name)
		if strings.HasPrefix(t.Name, about+".") {
			near = append(near, t.Name)
		}
	}
	if len(near) > 0 {
		known = near
	}
	return fault.New("unknown_type", "type", fmt.Sprintf("%q is not a known record type", name)).
		WithHint("known types: " + strings.Join(known, ", "))
}
