package receipt

import (
	"slices"
	"strconv"
)

// Names of the facts that place an event in the history of a document.
const (
	DocumentFact = "document"    // the document's number, such as P-12
	IDFact       = "document_id" // random, so that it differs even if a number is reused
	RevisionFact = "revision"    // from 1
	PreviousFact = "previous"    // leaf hash of the previous revision's event, in hex
)

// Relation is the result of comparing two verified receipts. Its values appear in JSON.
type Relation string

// The relations.
const (
	Identical   Relation = "identical"
	Consecutive Relation = "consecutive" // one revision directly follows the other
	Distant     Relation = "distant"     // revisions of one document, which cannot be linked without those in between
	Unrelated   Relation = "unrelated"
	Conflict    Relation = "conflict" // the member has recorded two incompatible histories
)

// openingActions happen once to a subject. They reveal a conflict between receipts that have no document ID.
var openingActions = []string{"parts.placed", "parts.requested", "invoice.issued", "invoice.credited"}

// Value returns the first fact with a name, or "".
func Value(facts []Fact, name string) string {
	if i := slices.IndexFunc(facts, func(f Fact) bool { return f.Name == name }); i >= 0 {
		return facts[i].Value
	}
	return ""
}

// Revision returns the revision that an event states, or 0.
func Revision(facts []Fact) int64 {
	revision, _ := strconv.ParseInt(Value(facts, RevisionFact), 10, 32)
	return revision
}

// Compare determines how two verified receipts are related. The order of the arguments does not matter.
func Compare(a, b *Report) Relation {
	if Revision(a.Facts) > Revision(b.Facts) {
		a, b = b, a
	}
	same := func(name string) bool {
		return Value(a.Facts, name) != "" && Value(a.Facts, name) == Value(b.Facts, name)
	}
	switch distance := Revision(b.Facts) - Revision(a.Facts); {
	case a.Origin != b.Origin || a.Member != b.Member:
		return Unrelated
	case a.hash == b.hash:
		return Identical
	case Value(b.Facts, PreviousFact) == a.hash:
		return Consecutive
	case same(IDFact) && distance > 1:
		return Distant
	case same(IDFact), same(DocumentFact),
		same("subject") && same("action") && slices.Contains(openingActions, Value(a.Facts, "action")):
		return Conflict
	}
	return Unrelated
}
