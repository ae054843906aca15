package limits

import (
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// safeguard is a record type that certain writers must be able to use whenever the rules list it.
type safeguard struct {
	typ    string
	writer string // writer that must be allowed to write typ; unused if undoes is set
	// undoes names another record type whose effect this type reverses. Anyone who may write the other type must
	// also be allowed to write this one.
	undoes      string
	consequence string
}

var safeguards = []safeguard{
	{typ: rectype.AccessRead, writer: record.WriterNode, consequence: "reads cannot be logged"},
	{typ: rectype.AccessUsed, writer: record.WriterNode, consequence: "grants cannot be used"},
	{typ: rectype.DocumentErased, writer: record.WriterAny, consequence: "documents cannot be erased"},
	{typ: rectype.PersonalErased, writer: record.WriterAny, consequence: "personal data cannot be erased"},
	{typ: rectype.AccessRevoked, undoes: rectype.AccessGranted, consequence: "grants cannot be revoked"},
	{typ: rectype.HoldReleased, undoes: rectype.HoldPlaced, consequence: "a hold blocks erasure permanently"},
}

func (s safeguard) check(rules *verify.Rules) error {
	writers := rules.Write[s.typ]
	if !slices.Contains(rules.Types, s.typ) || slices.Contains(writers, record.WriterAny) {
		return nil
	}
	required := []string{s.writer}
	if s.undoes != "" {
		required = rules.Write[s.undoes]
	}
	for _, writer := range required {
		kind, _, _ := strings.Cut(writer, ":") // a right granted to DLR also covers DLR:technician
		if !slices.Contains(writers, writer) && !slices.Contains(writers, kind) {
			return fault.New("rules_rights", "",
				fmt.Sprintf("the rules list %s without the write right %q, so %s", s.typ, writer, s.consequence)).
				WithHint(fmt.Sprintf("publish rules whose rights give %s the writer %q", s.typ, writer))
		}
	}
	return nil
}

// CheckSafeguards returns an error with the code rules_rights if the rules list one of the safeguard record types,
// but do not grant the required rights to write it.
func CheckSafeguards(rules *verify.Rules) error {
	for _, s := range safeguards {
		if err := s.check(rules); err != nil {
			return err
		}
	}
	return nil
}

// TypeEnabled reports whether the rules list a record type and grant the required rights to write it.
func TypeEnabled(rules *verify.Rules, typ string) bool {
	return slices.Contains(rules.Types, typ) &&
		!slices.ContainsFunc(safeguards, func(s safeguard) bool { return s.typ == typ && s.check(rules) != nil })
}

// RulesOf extracts the types and write rights from the body of a rules.published record.
func RulesOf(body jcs.Value) *verify.Rules {
	rules := &verify.Rules{Types: body.Get("types").Strings(), Write: map[string][]string{}}
	for _, right := range body.Get("rights").List {
		rules.Write[right.Get("type").Str] = right.Get("write").Strings()
	}
	return rules
}
