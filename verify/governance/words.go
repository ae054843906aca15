package governance

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// Changes describes a governance record, one change per line. If state is nil, it shows only the new values.
func Changes(r *record.Record, state *State) []string {
	w := &wording{b: r.Body, r: r}
	if state != nil {
		w.state, w.gov = state, state.Authority.Governance
		w.member = state.Authority.Members[r.Body.Get("name").Str]
	}
	if describe := describers[r.Type]; describe != nil {
		describe(w)
	} else {
		w.line("%s", r.Def.Sentence)
		w.line("%s", r.Body.Bytes())
	}
	return w.lines
}

type wording struct {
	r      *record.Record
	b      jcs.Value
	state  *State // nil if no node was reachable
	gov    *verify.Governance
	member *verify.Member
	lines  []string
}

func (w *wording) line(format string, args ...any) {
	w.lines = append(w.lines, fmt.Sprintf(format, args...))
}

func (w *wording) text(field string) string { return w.b.Get(field).Str }

// whom returns the member's name, followed by its legal name if known.
func (w *wording) whom() string {
	if w.member != nil {
		return fmt.Sprintf("%s (%s)", w.member.Name, w.member.LegalName)
	}
	return w.text("name")
}

var describers = map[string]func(*wording){
	rectype.LogGenesis:       (*wording).genesis,
	rectype.LogClosed:        (*wording).closed,
	rectype.GovernorsChanged: (*wording).governors,
	rectype.RulesPublished:   (*wording).rules,
	rectype.FeatureRaised:    (*wording).feature,
	rectype.NodeAdded:        (*wording).nodeAdded,
	rectype.NodeChanged:      (*wording).nodeChanged,
	rectype.NodeRemoved:      (*wording).nodeRemoved,
	rectype.MemberAdmitted:   (*wording).admitted,
	rectype.MemberChanged:    (*wording).memberChanged,
	rectype.MemberSuspended:  (*wording).suspended,
	rectype.MemberReinstated: (*wording).reinstated,
	rectype.RoleGranted:      (*wording).roleGranted,
	rectype.RoleRevoked:      (*wording).roleRevoked,
	rectype.KeyAdded:         (*wording).keyAdded,
	rectype.KeyRevoked:       (*wording).keyRevoked,
}

// KeyID returns the ID of a verifier key, or the last eight digits of a TLS pin.
func KeyID(public string) string {
	if v, err := certs.ParseVKey(public); err == nil {
		return certs.FormatID(v.ID())
	}
	return public[max(0, len(public)-8):]
}

// Spoken returns a twenty-digit code with which two people can confirm a set of public keys by telephone. A key ID
// would be too short for this purpose, because an attacker can generate a key with a chosen ID in an hour.
func Spoken(keys ...string) string {
	keys = slices.Sorted(slices.Values(keys))
	return record.Fingerprint(fmt.Sprintf("/%.10x", sha256.Sum256([]byte(strings.Join(keys, "\n")))))
}

// compare adds the confirmation code for the record's keys to the description; see Spoken.
func (w *wording) compare(indent string, keys ...string) {
	w.line("%scompare with the holder by telephone: %s", indent, Spoken(keys...))
}

func nodeKeysOf(n jcs.Value) []string {
	return []string{n.Get("log_key").Str, n.Get("cosigner_key").Str, n.Get("tls_key").Str}
}

// plain formats a value for display.
func plain(v jcs.Value) string {
	switch v.Kind {
	case 0:
		return "(none)"
	case jcs.String:
		return v.Str
	case jcs.List:
		var parts []string
		for _, e := range v.List {
			parts = append(parts, plain(e))
		}
		return strings.Join(parts, ", ")
	}
	return string(v.Bytes())
}

func (w *wording) genesis() {
	f := w.b.Get("founding")
	w.line("Bootstrap the log %s", w.r.Origin)
	w.line("fingerprint: %s", record.Fingerprint(w.r.Origin))
	w.line("governors, of whom %d must sign each later change:", f.Get("threshold").Int)
	for _, g := range f.Get("governors").List {
		w.line("  %s, key %s", g.Get("name").Str, KeyID(g.Get("key").Str))
		w.compare("    ", g.Get("key").Str)
	}
	w.line("nodes:")
	for _, n := range w.b.Get("nodes").List {
		w.line("  %s", nodeLine(n))
		w.compare("    ", nodeKeysOf(n)...)
	}
	if p := verify.PredecessorOf(w.r); p != nil {
		w.line("it continues the log %s", p.Origin)
		w.line("fingerprint of that log: %s", record.Fingerprint(p.Origin))
		w.line("from size %d, root %s: any records acknowledged there beyond that size are lost", p.Size, p.Root)
		w.line("it must first be started on node %s", w.b.Get("seed").Str)
	}
	w.policy()
	if level := w.b.Get("feature_level").Int; level > 1 {
		w.line("feature level %d: nodes and verifiers that do not support it refuse this log", level)
	}
	w.line("rules version %d: %d types of record, with the writers listed in docs/reference/records.md", w.b.Get("rules").Get("version").Int, len(w.b.Get("rules").Get("types").List))
}

func nodeLine(n jcs.Value) string {
	return fmt.Sprintf("%s at %s, run by %s; keys: log %s, cosigner %s, TLS %s", n.Get("id").Str, n.Get("address").Str, n.Get("member").Str,
		KeyID(n.Get("log_key").Str), KeyID(n.Get("cosigner_key").Str), KeyID(n.Get("tls_key").Str))
}

// policy describes the record's trust policy and warns if it is weak.
func (w *wording) policy() {
	text := verify.PolicyText(w.r)
	if text == "" {
		return
	}
	p, err := verify.ParsePolicy([]byte(text))
	if err != nil {
		w.line("the policy is malformed: %v", err)
		return
	}
	was := ""
	var old *verify.Policy
	if w.gov != nil {
		if old, err = verify.ParsePolicy([]byte(w.gov.Policy)); err == nil {
			was = fmt.Sprintf("%d of %d, dishonest nodes tolerated: %d -> ", old.Quorum(), old.Of(), old.Tolerates())
		}
	}
	w.line("quorum for a tree head: %s%d of %d, dishonest nodes tolerated: %d", was, p.Quorum(), p.Of(), p.Tolerates())
	for _, change := range outsideChanges(old, p) {
		w.line("%s", change)
	}
	if p.Tolerates() == 0 {
		w.line("WARNING: with this policy a single dishonest node could present two different histories")
	}
	if p.Quorum() == p.Of() && p.Of() > 1 {
		w.line("WARNING: every cosigner must sign, so the log stops if any node is down")
	}
}

func (w *wording) closed() {
	w.line("Close this log permanently. No records can be added; existing records remain provable.")
	w.line("successor: %s", w.text("successor"))
}

func (w *wording) governors() {
	old := map[string]string{}
	was := ""
	if w.gov != nil {
		was = fmt.Sprintf("%d of %d -> ", w.gov.Threshold, len(w.gov.Governors))
		for _, g := range w.gov.Governors {
			old[g.Name] = g.Key.VKey
		}
	}
	list := w.b.Get("governors").List
	w.line("Change the governors.")
	for _, g := range list {
		name, key := g.Get("name").Str, g.Get("key").Str
		switch have, there := old[name]; {
		case w.gov == nil:
			w.line("  %s, key %s", name, KeyID(key))
		case !there:
			w.line("  new:     %s, key %s", name, KeyID(key))
			w.compare("           ", key)
		case have != key:
			w.line("  rekeyed: %s, key %s -> %s", name, KeyID(have), KeyID(key))
			w.compare("           ", key)
		default:
			w.line("  stays:   %s, key %s", name, KeyID(key))
		}
		delete(old, name)
	}
	for _, name := range slices.Sorted(maps.Keys(old)) {
		w.line("  leaves:  %s, key %s", name, KeyID(old[name]))
	}
	threshold := int(w.b.Get("threshold").Int)
	w.line("signatures needed from then on: %s%d of %d", was, threshold, len(list))
	w.lines = append(w.lines, ThresholdWarnings(threshold, len(list))...)
}

// ThresholdWarnings describes the risks of a valid but unwise threshold.
func ThresholdWarnings(threshold, of int) (warnings []string) {
	switch {
	case of == 1:
		warnings = append(warnings, "WARNING: there is a single governor; if that key is lost, no further governance changes are possible")
	case threshold == 1:
		warnings = append(warnings, "WARNING: any single governor can change everything; a threshold above one is safer")
	case threshold == of:
		warnings = append(warnings, "WARNING: all governors must sign; if a single key is lost, no further governance changes are possible")
	}
	return warnings
}

func (w *wording) rules() {
	was := ""
	if w.gov != nil {
		was = fmt.Sprintf("%d -> ", w.gov.Rules.Version)
	}
	w.line("Publish rules, version %s%d, in force from the next record on.", was, w.b.Get("version").Int)
	if w.state == nil {
		w.line("%d types of record; the changes cannot be shown because the previous rules are unavailable", len(w.b.Get("types").List))
		return
	}
	old := map[string]jcs.Value{}
	for _, r := range w.state.Rules.Get("rights").List {
		old[r.Get("type").Str] = r
	}
	before := len(w.lines)
	for _, t := range w.b.Get("types").Strings() {
		switch {
		case record.Lookup(t) == nil:
			w.line("WARNING: this version does not support the type %s; nodes running this version will stop", t)
		case !slices.Contains(w.gov.Rules.Types, t):
			w.line("  new type: %s", t)
		}
	}
	for _, r := range w.b.Get("rights").List {
		t := r.Get("type").Str
		for _, f := range []string{"write", "read"} {
			if a, b := plain(old[t].Get(f)), plain(r.Get(f)); a != b {
				w.line("  %s: %s: %s -> %s", t, f, a, b)
			}
		}
		delete(old, t)
	}
	for _, t := range slices.Sorted(maps.Keys(old)) {
		w.line("  %s: nobody may write it any more", t)
	}
	for _, f := range []string{"calendars", "cases", "central_support", "judgement"} {
		if a, b := w.state.Rules.Get(f), w.b.Get(f); plain(a) != plain(b) {
			w.line("  %s: %s -> %s", f, plain(a), plain(b))
		}
	}
	if len(w.lines) == before {
		w.line("  the rules are unchanged")
	}
}

func (w *wording) feature() {
	was := ""
	if w.gov != nil {
		was = fmt.Sprintf("%d -> ", w.gov.Level)
	}
	w.line("Raise the feature level: %s%d.", was, w.b.Get("level").Int)
	if w.b.Get("level").Int == 2 {
		w.line("cases will then identify a manufacturer by its complete manufacturer identifier")
		if w.state != nil {
			for _, name := range slices.Sorted(maps.Keys(w.state.Authority.Members)) {
				w.identifiers(name+": ", w.state.Authority.Members[name].WMI)
			}
		}
	}
	if w.b.Get("level").Int == verify.UnchainedLevel {
		w.line("a signed decision will then stay valid whatever its subject writes")
	}
	w.line("nodes and verifiers that do not support this level will stop: upgrade every node first")
	if w.b.Get("level").Int > verify.FeatureLevel {
		w.line("WARNING: this version does not support the level; nodes running this version will stop")
	}
}

func (w *wording) nodeAdded() {
	w.line("Add a node: %s", nodeLine(w.b))
	w.compare("", nodeKeysOf(w.b)...)
	w.policy()
}

func (w *wording) nodeChanged() {
	id := w.text("id")
	w.line("Change node %s.", id)
	var old *verify.Node
	if w.gov != nil {
		old = w.gov.Nodes[id]
	}
	if old == nil {
		w.line("  %s", nodeLine(w.b))
	} else {
		var renewed []string
		changed := false
		for _, f := range []struct{ field, was string }{
			{"address", old.Address}, {"member", old.Member}, {"log_key", old.Log.VKey}, {"cosigner_key", old.Cosigner.VKey}, {"tls_key", old.TLS.VKey},
		} {
			now := w.text(f.field)
			changed = changed || now != f.was
			switch {
			case now == f.was:
			case strings.HasSuffix(f.field, "_key"):
				w.line("  %s: %s -> %s", f.field, KeyID(f.was), KeyID(now))
				renewed = append(renewed, now)
			default:
				w.line("  %s: %s -> %s", f.field, f.was, now)
			}
		}
		if len(renewed) > 0 {
			w.compare("  ", renewed...)
		}
		if !changed {
			w.line("  the node itself is unchanged; only the trust policy changes")
		}
	}
	w.policy()
}

func (w *wording) nodeRemoved() {
	who := w.text("id")
	if w.gov != nil && w.gov.Nodes[who] != nil {
		who += ", run by " + w.gov.Nodes[who].Member
	}
	w.line("Remove node %s. Reason: %s.", who, w.text("reason"))
	w.line("its ID and keys cannot be reused; its cosignatures remain valid")
	w.policy()
}
