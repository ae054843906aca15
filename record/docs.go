package record

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/locale"

	"github.com/milepost-log/milepost/record/jcs"
)

// classes lists the read classes in documentation order.
var classes = []struct{ class, subject, readers string }{
	{"V", "vehicle", "dealers and inspection bodies that worked on the vehicle, its manufacturer, auditors and deciders of its cases; others need a grant"},
	{"W", "workshop", "the vehicle's dealers, its manufacturer and deciders of its cases; the owner and others need a grant"},
	{"A", "access", "the vehicle's dealers, its manufacturer and auditors; others need a grant"},
	{"N", "notice", "all members"},
	{"C", "campaign", "all members"},
	{"R", "anchor", "all members"},
	{"O", "member", "all members"},
	{"G", Governance, "all members"},
}

// ReadClasses returns the read classes of the type's subjects: V, W, A, O, C, N, R or G.
func (t *Type) ReadClasses() (all []string) {
	for _, s := range t.Subjects {
		if c := ClassOf(s); !slices.Contains(all, c) {
			all = append(all, c)
		}
	}
	return all
}

// ClassOf returns the read class of a subject class, or "" if it has none.
func ClassOf(subject string) string {
	for _, c := range classes {
		if c.subject == subject {
			return c.class
		}
	}
	return ""
}

// Readers describes who may read records of the type.
func (t *Type) Readers() string {
	var parts []string
	for _, set := range append([][]string{t.Subjects}, t.Or...) {
		for _, c := range classes {
			if readership := c.readers + " (class " + c.class + ")"; slices.Contains(set, c.subject) && !slices.Contains(parts, readership) {
				parts = append(parts, readership)
			}
		}
	}
	return strings.Join(parts, "; or ")
}

// ReadClassWords describes the read classes.
func ReadClassWords() string {
	var parts []string
	for _, c := range classes {
		parts = append(parts, c.class+" "+historyName(locale.English, c.subject))
	}
	return strings.Join(parts, ", ")
}

// FieldInfo describes one field of a type, at any depth of the body.
type FieldInfo struct {
	At       string // path, such as lines[].pay
	Optional bool
	Means    string
	Words    string // description of the accepted values
}

// Fields lists the fields of the type's body. Nested fields follow their parent.
func (t *Type) Fields() []FieldInfo { return fieldInfos(nil, t.Body, "") }

func fieldInfos(all []FieldInfo, k Kind, at string) []FieldInfo {
	switch k := k.(type) {
	case Object:
		for _, f := range k {
			all = append(all, FieldInfo{join(at, f.Name), f.Optional, f.Means, f.Kind.words()})
			all = fieldInfos(all, f.Kind, join(at, f.Name))
		}
	case OneOf:
		for _, f := range k {
			all = append(all, FieldInfo{join(at, f.Name), true, f.Means, f.Kind.words()})
		}
	case List:
		all = fieldInfos(all, k.Of, at+"[]")
	}
	return all
}

const docsIntro = `# Records

<!-- Written by ` + "`milepost record docs`" + ` from the definitions; edit those, not this page. -->

This reference lists every record type with its histories, writers, readers, expected delay and fields. It is generated from
the definitions that milepost uses for validation. [format.md](format.md) specifies how records are signed and hashed.

` + "`milepost record types`" + ` lists the types, ` + "`milepost record types TYPE`" + ` shows a type's fields, ` + "`milepost record example TYPE`" + ` prints an
example, and ` + "`milepost record schema TYPE`" + ` prints a JSON Schema (draft 2020-12). A released type never changes and always
remains readable. A change requires a new type.

## Writers

The member kinds are **DLR** dealer, **MFR** manufacturer or central support, **PTI** inspection body, **INS** insurer, **FIN** finance
house, **ARB** arbitrator, **FLT** fleet and **AUD** auditor. In addition, **DEV** is a key bound to a device, **NODE** a member that
runs a node, **any** any member, **GOV** the governors, and **admin** a member's administrator or the governors.

"Written by" gives the default rules of a new log. The governors may change them, except for types written by GOV or admin. If a
record belongs to a [case](../guides/staff/cases.md), the case restricts its writers further.

Owners, buyers and courts are not members. They use proof files or grants.

## Histories

A record lists the histories it belongs to and is indexed under exactly those. The history determines who may read the record.

`

const docsFields = `## Envelope

Every record has these fields. ` + "`?`" + ` marks an optional field. Omit an unused field: null, empty text, empty lists and unknown
fields are rejected. Text lengths are in UTF-8 bytes. [format.md](format.md) specifies signers and the syntax of names, times and
hashes.

`

// Docs generates docs/reference/records.md from the definitions.
func Docs() []byte {
	var b bytes.Buffer
	b.WriteString(docsIntro)
	b.WriteString("| class | subject | history | read by |\n|---|---|---|---|\n")
	for _, c := range classes {
		subject := map[string]string{"vehicle": "vehicle/VIN`, `vehicle/short/NUMBER", "workshop": "workshop/VIN", "access": "access/VIN", "notice": "notice/NAME",
			"campaign": "campaign/ID", "anchor": "anchor/NAME/SEQUENCE", "member": "member/NAME", Governance: Governance}[c.subject]
		fmt.Fprintf(&b, "| %s | `%s` | %s | %s |\n", c.class, subject, historyName(locale.English, c.subject), c.readers)
	}
	b.WriteString("\n" + docsFields)
	writeFields(&b, fieldInfos(nil, envelope, ""))
	for _, c := range classes {
		writeClass(&b, c.class, historyName(locale.English, c.subject))
	}
	writeForms(&b)
	return b.Bytes()
}

// writeForms documents the syntax of each kind of value once.
func writeForms(b *bytes.Buffer) {
	forms := map[string]string{}
	collectForms(forms, envelope)
	for _, t := range Types() {
		collectForms(forms, t.Body)
	}
	b.WriteString("\n## Exact forms\n\nA value must match its pattern. In addition, names have no segment `.` or `..`; dates and times must exist; " +
		"the unused bits of base64 are zero; and keys follow section 2 of [format.md](format.md).\n\n| value | pattern | limit |\n|---|---|---|\n")
	for _, what := range slices.Sorted(maps.Keys(forms)) {
		fmt.Fprintf(b, "| %s | %s |\n", cell(what), forms[what])
	}
}

func collectForms(forms map[string]string, k Kind) {
	switch k := k.(type) {
	case Form:
		most := ""
		if k.Max > 0 {
			most = count(k.Max) + " bytes"
		}
		forms[k.What] = "`" + strings.ReplaceAll(k.Pattern, "|", `\|`) + "` | " + most
	case Object:
		for _, f := range k {
			collectForms(forms, f.Kind)
		}
	case OneOf:
		collectForms(forms, Object(k))
	case List:
		collectForms(forms, k.Of)
	case OrAll:
		collectForms(forms, k.Of)
	}
}

// writeClass documents the types of a read class, if it has any.
func writeClass(b *bytes.Buffer, class, history string) {
	heading := fmt.Sprintf("\n## %s: %s\n", class, history)
	for _, t := range Types() {
		if t.ReadClasses()[0] == class {
			b.WriteString(heading)
			heading = ""
			writeType(b, t)
		}
	}
}

func writeType(b *bytes.Buffer, t *Type) {
	fmt.Fprintf(b, "\n### %s\n\n%s.\n\n", t.Name, strings.ToUpper(t.Sentence[:1])+t.Sentence[1:])
	fmt.Fprintf(b, "* history: %s\n* written by: %s\n* read by: %s\n* expected: %s\n",
		t.SubjectWords(), strings.Join(t.Writers, " "), t.Readers(), t.Fresh)
	if t.Case != "" {
		fmt.Fprintf(b, "* case: %s\n", t.Case)
	}
	b.WriteString("\n")
	writeFields(b, t.Fields())
	if t.Papers {
		b.WriteString("\nThe record requires at least one attachment.\n")
	}
	if t.Demands != "" {
		fmt.Fprintf(b, "\n%s\n", t.Demands)
	}
	fmt.Fprintf(b, "\n```json\n%s\n```\n", shownExample(t.Example))
}

func writeFields(b *bytes.Buffer, fields []FieldInfo) {
	b.WriteString("| field | | value | meaning |\n|---|---|---|---|\n")
	for _, f := range fields {
		optional := map[bool]string{true: "?"}[f.Optional]
		fmt.Fprintf(b, "| `%s` | %s | %s | %s |\n", f.At, optional, cell(f.Words), cell(f.Means))
	}
}

// cell escapes text for a Markdown table.
func cell(s string) string { return strings.NewReplacer("|", `\|`, "<", "&lt;").Replace(s) }

// shownExample formats an example with one field per line, abbreviating keys and notes.
func shownExample(text string) string {
	v, err := jcs.ParseString(text, jcs.Limits{Bytes: MaxBytes, Depth: MaxDepth})
	if err != nil {
		panic("record: an example is not canonical: " + err.Error())
	}
	var b bytes.Buffer
	if err := json.Indent(&b, shortened(v).Bytes(), "", "  "); err != nil {
		panic("record: " + err.Error())
	}
	return b.String()
}

func shortened(v jcs.Value) jcs.Value {
	switch v.Kind {
	case jcs.String:
		if len(v.Str) > 100 && !strings.Contains(v.Str, " ") {
			v.Str = v.Str[:80] + "…"
		}
	case jcs.List:
		list := make([]jcs.Value, len(v.List))
		for i, e := range v.List {
			list[i] = shortened(e)
		}
		v.List = list
	case jcs.Object:
		fields := make([]jcs.Field, len(v.Obj))
		for i, f := range v.Obj {
			fields[i] = jcs.Field{Name: f.Name, Value: shortened(f.Value)}
		}
		v.Obj = fields
	}
	return v
}
