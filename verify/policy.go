package verify

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
)

// Limits of a policy file. C2SP requires support for 32 logs, 32 witnesses and 32 groups; an ML-DSA-44 witness line
// is 1.8 kB.
const (
	MaxPolicy      = 256 << 10 // bytes
	MaxPolicyLines = 128       // lines, excluding comments and blank lines
)

// Policy specifies the signatures that a trusted checkpoint needs. Create one with ParsePolicy. It is immutable and
// safe for concurrent use.
type Policy struct {
	text      string
	origin    string
	logs      []certs.Verifier
	witnesses []Witness
	quorum    *member
}

// Witness is a cosigner that a policy lists: a node of the cluster or an
// outside witness.
type Witness struct {
	Name string // name that the policy file gives to the witness
	Key  certs.Verifier
	URL  string // may be empty
}

// Origin returns the origin of the log that the policy is about.
func (p *Policy) Origin() string { return p.origin }

// Text returns the policy file as it was given.
func (p *Policy) Text() string { return p.text }

// Logs returns the log keys in the order of the file.
func (p *Policy) Logs() []certs.Verifier { return slices.Clone(p.logs) }

// Witnesses returns the cosigners in the order of the file.
func (p *Policy) Witnesses() []Witness { return slices.Clone(p.witnesses) }

// ParsePolicy parses a C2SP tlog-policy file:
//
//	log <vkey> [<url>]
//	witness <name> <vkey> [<url>]
//	group <name> <k>|any|all <name>...
//	quorum <name>
//
// It also requires at least one log key. All log keys must be Ed25519 (type 0x01) and named after the same milepost
// origin. Witness keys must have type 0x04 or 0x06. Duplicate public keys and `quorum none` are rejected. Errors
// have the code policy_form and name the line.
func ParsePolicy(text []byte) (*Policy, error) {
	if len(text) > MaxPolicy {
		return nil, badPolicy("", "it has %d bytes, but at most %d are allowed", len(text), MaxPolicy)
	}
	if len(text) == 0 || text[len(text)-1] != '\n' {
		return nil, badPolicy("", "its last line does not end in a newline; it may have been cut off")
	}
	r := policyReader{
		names:  map[string]*member{},
		listed: map[string]bool{},
		keys:   map[string]bool{},
		ids:    map[keyID]bool{},
	}
	directives := 0
	for i, line := range strings.Split(string(text[:len(text)-1]), "\n") {
		where := "line " + strconv.Itoa(i+1)
		if j := strings.IndexFunc(line, isPolicyControl); j >= 0 {
			return nil, badPolicy(where, "control character 0x%02x; lines must end in LF only", line[j])
		}
		// Split on spaces and tabs only. Any other Unicode white space is part of a name.
		items := strings.FieldsFunc(line, func(c rune) bool { return c == ' ' || c == '\t' })
		if len(items) == 0 || items[0][0] == '#' {
			continue
		}
		if directives++; directives > MaxPolicyLines {
			return nil, badPolicy(where, "more than %d lines", MaxPolicyLines)
		}
		if err := r.line(where, items[0], items[1:]); err != nil {
			return nil, err
		}
	}
	if len(r.logs) == 0 {
		return nil, badPolicy("", "it names no log")
	}
	if r.quorum == nil {
		return nil, badPolicy("", "it has no quorum line")
	}
	r.text = string(text)
	p := r.Policy
	return &p, nil
}

func badPolicy(where, format string, args ...any) *fault.Error {
	return fault.New("policy_form", where, "not a trust policy: "+fmt.Sprintf(format, args...))
}

// isPolicyControl reports whether C2SP tlog-policy forbids c. Invalid UTF-8 decodes as U+FFFD and is allowed.
func isPolicyControl(c rune) bool { return c < 0x20 && c != '\t' || c == 0x7f }

// keyID identifies the key of a signature line.
type keyID struct {
	name string
	id   uint32
}

func idOf(v certs.Verifier) keyID { return keyID{v.Name(), v.ID()} }

// policyReader holds the parser's state.
type policyReader struct {
	Policy
	names  map[string]*member
	listed map[string]bool // set of names that already belong to a group
	keys   map[string]bool // set of the public keys seen so far
	ids    map[keyID]bool
}

func (r *policyReader) line(where, word string, args []string) error {
	switch word {
	case "log":
		return r.log(where, args)
	case "witness":
		return r.witness(where, args)
	case "group":
		return r.group(where, args)
	case "quorum":
		return r.setQuorum(where, args)
	}
	return badPolicy(where, "unknown keyword %q", clip(word))
}

func (r *policyReader) log(where string, args []string) error {
	if len(args) < 1 || len(args) > 2 {
		return badPolicy(where, "a log line is: log <vkey> [<url>]")
	}
	v, err := r.key(where, args[0])
	if err != nil {
		return err
	}
	if v.Type() != certs.Ed25519 {
		return badPolicy(where, "a log key must have type 0x01, not 0x%02x", v.Type())
	}
	if r.origin == "" {
		if err := CheckOrigin(v.Name()); err != nil {
			return badPolicy(where, "the log key's name is not the origin of a milepost log").Because(err)
		}
		r.origin = v.Name()
	}
	if v.Name() != r.origin {
		return badPolicy(where, "a second log, %q; the policy may name only the log %q", v.Name(), r.origin)
	}
	r.logs = append(r.logs, v)
	return nil
}

func (r *policyReader) witness(where string, args []string) error {
	if len(args) < 2 || len(args) > 3 {
		return badPolicy(where, "a witness line is: witness <name> <vkey> [<url>]")
	}
	v, err := r.key(where, args[1])
	if err != nil {
		return err
	}
	if v.Type() != certs.Ed25519Cosig && v.Type() != certs.MLDSA44Cosig {
		return badPolicy(where, "a witness key must have type 0x04 or 0x06, not 0x%02x", v.Type())
	}
	w := Witness{Name: args[0], Key: v}
	if len(args) == 3 {
		w.URL = args[2]
	}
	if err := r.define(where, &member{name: w.Name, witness: len(r.witnesses)}); err != nil {
		return err
	}
	r.witnesses = append(r.witnesses, w)
	return nil
}

func (r *policyReader) group(where string, args []string) error {
	if len(args) < 3 {
		return badPolicy(where, "a group line is: group <name> <k>|any|all <name>...")
	}
	g := &member{name: args[0], witness: -1}
	for _, name := range args[2:] {
		m := r.names[name]
		if m == nil {
			return badPolicy(where, "%q is not defined on a line above", clip(name))
		}
		if r.listed[name] {
			return badPolicy(where, "%q is a member of a group already", clip(name))
		}
		r.listed[name] = true
		g.members = append(g.members, m)
	}
	switch n := len(g.members); args[1] {
	case "any":
		g.k = 1
	case "all":
		g.k = n
	default:
		k, ok := parseCount(args[1])
		if !ok || k < 1 || k > uint64(n) {
			return badPolicy(where, "%q is not \"any\", \"all\" or a number from 1 to %d", clip(args[1]), n)
		}
		g.k = int(k)
	}
	return r.define(where, g)
}

func (r *policyReader) setQuorum(where string, args []string) error {
	if len(args) != 1 {
		return badPolicy(where, "a quorum line is: quorum <name>")
	}
	if r.quorum != nil {
		return badPolicy(where, "the policy has a second quorum line")
	}
	if args[0] == "none" {
		return badPolicy(where, "quorum none would trust the log without any witness").
			WithHint("name a witness or a group of witnesses")
	}
	if r.quorum = r.names[args[0]]; r.quorum == nil {
		return badPolicy(where, "%q is not defined on a line above", clip(args[0]))
	}
	return nil
}

// define gives a name to a witness or a group; they share one name space.
func (r *policyReader) define(where string, m *member) error {
	if m.name == "none" {
		return badPolicy(where, "the name \"none\" is reserved")
	}
	if r.names[m.name] != nil {
		return badPolicy(where, "%q is defined twice", clip(m.name))
	}
	r.names[m.name] = m
	return nil
}

// key parses a verifier key. It rejects a repeated public key, which would count twice. It also rejects a repeated
// combination of name and key ID, which would make signature lines ambiguous.
func (r *policyReader) key(where, vkey string) (certs.Verifier, error) {
	v, err := certs.ParseVKey(vkey)
	if err != nil {
		return nil, badPolicy(where, "bad key").Because(err)
	}
	id := idOf(v)
	if r.keys[string(v.Public())] {
		return nil, badPolicy(where, "this public key appears on an earlier line")
	}
	if r.ids[id] {
		return nil, badPolicy(where, "a key of the same name and key ID appears on an earlier line")
	}
	r.keys[string(v.Public())], r.ids[id] = true, true
	return v, nil
}

// clip truncates untrusted text for use in a message.
func clip(s string) string {
	if len(s) > 64 {
		return s[:64] + "..."
	}
	return s
}

// NewPolicy returns the default policy for the given log and cosigner vkeys. It requires min(floor((n+1)/2)+1, n) of
// n cosigners. For n of two or more, any two quorums then share two cosigners and tolerate a dishonest one.
//
// A cosigner is named by the last segment of its key name, or by the whole name if that is ambiguous. The order of
// the arguments does not matter. Use ParsePolicy to validate the result.
func NewPolicy(logKeys []string, witnesses ...string) string {
	const group = "nodes"
	keyName := func(vkey string) string {
		name, _, _ := strings.Cut(vkey, "+")
		return name
	}
	short := func(vkey string) string {
		name := keyName(vkey)
		return name[strings.LastIndexByte(name, '/')+1:]
	}
	uses := map[string]int{"": 2, "none": 1, group: 1}
	for _, w := range witnesses {
		uses[short(w)]++
	}
	var b strings.Builder
	for _, l := range slices.Sorted(slices.Values(logKeys)) {
		b.WriteString("log " + l + "\n")
	}
	var names []string
	for _, w := range slices.Sorted(slices.Values(witnesses)) {
		name := short(w)
		if uses[name] > 1 {
			name = keyName(w)
		}
		names = append(names, name)
		b.WriteString("witness " + name + " " + w + "\n")
	}
	if n := len(names); n > 0 {
		k := min((n+1)/2+1, n)
		fmt.Fprintf(&b, "group %s %d %s\nquorum %s\n", group, k, strings.Join(names, " "), group)
	}
	return b.String()
}
