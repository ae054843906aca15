package verify

import (
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/cases"
)

// A read class is a group of record types with the same read permissions. The rules assign types to classes.
const (
	ClassVehicle  = "V" // the vehicle's history
	ClassWorkshop = "W" // trouble codes, warranty, part orders
	ClassAccess   = "A" // grants, reads, issued reports
)

// Reader is the authenticated sender of a read request. The zero Reader is anonymous.
type Reader struct {
	Node   *Node   // set if the reader is a node of the cluster
	Member *Member // member that owns the request's TLS key
	Actor  string  // person to whom the key is bound; empty for the member's own systems
	Secret []byte  // secret from an access link, if the request includes one
	Over   bool    // true outside the membership period; set by the At method
}

// At returns a copy of the reader in which Over reports whether the given time is outside the membership period.
// Outside that period, a member may read only its own records.
func (r Reader) At(now time.Time) Reader {
	r.Over = r.Member != nil && !r.Member.on(now)
	return r
}

// ReaderByPin returns the owner of a TLS key: a node, a member that is not suspended, or the zero Reader. The result
// points into the authority's state.
func (a *Authority) ReaderByPin(pin string) Reader {
	r := Reader{Node: a.NodeByPin(pin)}
	if m, k := a.memberKey(pin); m != nil {
		r.Member, r.Actor = m, k.Actor
	}
	return r
}

// MayRead decides whether a reader may see the content of a vehicle's record. The record is described by its type,
// its histories and its local event date (YYYY-MM-DD). The argument now is the node's current time. MayRead returns
// the grant that gives access, or nil if the reader needs none.
func (a *Authority) MayRead(r Reader, v *Vehicle, typ string, histories []string, day string, now time.Time) (by *Grant, err error) {
	r = r.At(now)
	classes, moved := a.classesIn(typ, histories)
	for _, class := range classes {
		if a.ownRight(r, v, class, now) {
			return nil, nil
		}
	}
	return v.granted(r, now, func(g *Grant) bool { return a.covers(r, g, typ, classes, moved, day) })
}

// covers reports whether a grant's scope includes a record type and day. The arguments classes and moved are the
// results of classesIn.
func (a *Authority) covers(r Reader, g *Grant, typ string, classes []string, moved bool, day string) bool {
	named := g.Types == nil || contains(g.Types, typ) && (!moved || a.opens(g, classes[0]))
	return named && r.mayUse(g, classes...) && (g.From == "" || day >= g.From) && (g.To == "" || day <= g.To)
}

// MaySee is like MayRead, but also lets a member see its own records and the records of cases in which it is a party
// or the decider.
func (a *Authority) MaySee(r Reader, v *Vehicle, rec *record.Record, now time.Time) (by *Grant, err error) {
	if a.hasPart(r, v, rec, now) {
		return nil, nil
	}
	return a.MayRead(r, v, rec.Type, rec.Subjects, rec.EventTime.Format(time.DateOnly), now)
}

// hasPart reports whether a reader wrote a record or handles a case that involves the record.
func (a *Authority) hasPart(r Reader, v *Vehicle, rec *record.Record, now time.Time) bool {
	m := r.Member
	return m != nil && m.Suspended == nil && (r.insider() && rec.Author == m.Name || r.handlesCases() && m.on(now) && a.concerns(m, v, rec, now))
}

// hasDocumentRight reports whether a reader may open a record's documents, either because the reader wrote the
// record or because the reader takes part in a related case.
func (a *Authority) hasDocumentRight(r Reader, v *Vehicle, rec *record.Record, now time.Time) bool {
	if !a.hasPart(r, v, rec, now) {
		return false
	}
	m := r.Member
	return rec.Author == m.Name || slices.ContainsFunc(v.Cases, func(c cases.Part) bool {
		if filedIn(&c, rec) {
			return c.Lives(now) && (c.Party(m.Name) || a.decider(m, v, &c))
		}
		return contains(c.Records, Hex(rec.Hash)) && empowers(&c, m.Name, now) && a.decider(m, v, &c)
	})
}

// filedIn reports whether a record opened a case or was filed in it.
func filedIn(c *cases.Part, rec *record.Record) bool {
	return Hex(rec.Hash) == c.Case || rec.Body.Get("case").Str == c.Case
}

// empowers reports whether the member that decides a case may still open other members' documents for that case. A
// member never gains this right from a case that it opened itself.
func empowers(c *cases.Part, decider string, now time.Time) bool {
	return c.Lives(now) && c.State != "withdrawn" && c.By.Member != decider
}

// AssignedTo reports whether a record belongs to a case that is assigned to the arbitrator. This includes the
// records filed in the case and the records that the case is about. A case is assigned if it names the arbitrator or
// the arbitrator has decided it. The assignment lasts until the case is withdrawn, or until a month after the case
// ends.
func (v *Vehicle) AssignedTo(arbitrator string, rec *record.Record, now time.Time) bool {
	return slices.ContainsFunc(v.Cases, func(c cases.Part) bool {
		decided := slices.ContainsFunc(c.Decisions, func(d cases.Decision) bool { return d.By.Member == arbitrator })
		return (c.Arbitrator == arbitrator || decided) && empowers(&c, arbitrator, now) &&
			(filedIn(&c, rec) || contains(c.Records, Hex(rec.Hash)))
	})
}

// MayHaveDocuments decides whether a reader may open a record's documents, such as photos, reports and invoices. The
// right to read the record is not enough. The documents are open to:
//
//   - the record's author;
//   - the parties and the decider of the case in which the record was filed, until a month after the case ends;
//   - the decider of a case about the record, until the case is withdrawn or a month after it ends;
//   - readers with whom the author has shared them.
//
// The callback shared receives the leaf hash of the record or of a grant, and reports whether the author has
// published documents.shared for that hash. An owner's grant covers only records since the ownership began. The
// function returns the grant that gives access, or nil if the reader needs no grant.
func (a *Authority) MayHaveDocuments(r Reader, v *Vehicle, rec *record.Record, shared func(hash string) bool, now time.Time) (by *Grant, err error) {
	if a.hasDocumentRight(r, v, rec, now) {
		return nil, nil
	}
	if shared(Hex(rec.Hash)) {
		if by, err := a.MaySee(r, v, rec, now); err == nil {
			return by, nil
		}
	}
	r = r.At(now)
	classes, moved := a.classesIn(rec.Type, rec.Subjects)
	by, err = v.granted(r, now, func(g *Grant) bool {
		return shared(g.Hash) && a.covers(r, g, rec.Type, classes, moved, rec.EventTime.Format(time.DateOnly)) &&
			!(g.OfOwner() && rec.EventTime.Before(v.Owned))
	})
	if err != nil {
		return nil, fault.New("no_access", "", "this reader may not open the documents of this record").
			WithHint("the author can share them with `milepost document share`; a party to a case may open only the documents filed in it")
	}
	return by, nil
}

// MayOpen decides whether a reader may open the vehicle, workshop or access history, as selected by class.
// Individual records may still be withheld.
func (a *Authority) MayOpen(r Reader, v *Vehicle, class string, now time.Time) (by *Grant, err error) {
	r = r.At(now)
	if a.ownRight(r, v, class, now) || class != ClassAccess && v.allBy(r.member()) && r.insider() {
		return nil, nil
	}
	return v.granted(r, now, func(g *Grant) bool { return a.opens(g, class) && r.mayUse(g, class) })
}

// Right returns the reason why the reader may read a vehicle's history without a grant. The values are those logged
// in access.read: "work", "maker", "decision", "audit" and "node". The result is empty if the reader needs a grant.
func (a *Authority) Right(r Reader, v *Vehicle, now time.Time) string {
	if r.Node != nil {
		return "node"
	}
	m := r.At(now).member()
	if m == nil || r.Customer() {
		return ""
	}
	is := func(kind string) bool { return contains(m.Kinds, kind) }
	switch {
	case v.Authors[m.Name] && (is("DLR") || is("PTI")):
		return "work"
	case is("MFR") && m.makes(v.VIN):
		return "maker"
	case a.decides(m, v, now):
		return "decision"
	case is("AUD"):
		return "audit"
	}
	return ""
}

// MayReadAll decides whether a reader may fetch entry bundles, which contain the whole log.
func MayReadAll(r Reader) error {
	if r.Node != nil || r.member() != nil && r.insider() && contains(r.Member.Kinds, "AUD") {
		return nil
	}
	return fault.New("no_access", "", "only auditors may read the whole log")
}

// MayReadMembers decides whether a reader may see the member, governance, campaign and notice histories.
func MayReadMembers(r Reader) error {
	if r.Node != nil || r.member() != nil {
		return nil
	}
	return fault.New("no_access", "", "only current members may read this history")
}

// classesIn returns a record's read classes. Some record types can appear in several histories, and such a record
// has the class of the history that contains it. The second result is true if that history is not the default
// history for the type.
func (a *Authority) classesIn(typ string, histories []string) (classes []string, moved bool) {
	def := record.Lookup(typ)
	if def == nil || len(def.Or) == 0 || len(histories) == 0 {
		return a.readClasses(typ), false
	}
	class, _, _ := strings.Cut(histories[0], "/")
	if class == def.Subjects[0] {
		return a.readClasses(typ), false
	}
	return []string{record.ClassOf(class)}, true
}

// readClasses returns the read classes that the log's rules assign to a record type. If the rules assign none, it
// returns the classes from the type's built-in definition.
func (a *Authority) readClasses(typ string) []string {
	if classes := a.Governance.Rules.Read[typ]; classes != nil {
		return classes
	}
	if d := record.Lookup(typ); d != nil {
		return d.ReadClasses()
	}
	return nil
}

// member returns the member to which the reader belongs. It returns nil if the membership is invalid, or if the
// member was suspended after the Reader was created.
func (r Reader) member() *Member {
	if r.Member == nil || r.Over || r.Member.Suspended != nil {
		return nil
	}
	return r.Member
}

// Insider reports whether the reader acts on behalf of its member organisation. It is false for customers and
// financiers.
func (r Reader) Insider() bool { return r.Member != nil && r.insider() }

// Customer reports whether the reader's key is bound to a person who has no role other than customer. Such a reader
// inherits none of the member's rights to vehicles, and needs a link for each vehicle.
func (r Reader) Customer() bool { return r.Member != nil && !r.handlesCases() }

// insider reports whether the reader is one of the member's own systems, or has a role other than customer or
// financier.
func (r Reader) insider() bool {
	return r.acts(func(role string) bool { return role != "customer" && role != "financier" })
}

// handlesCases reports whether the reader may work on cases on behalf of the member. Financiers may do so, because
// they pay approved claims.
func (r Reader) handlesCases() bool {
	return r.acts(func(role string) bool { return role != "customer" })
}

// acts reports whether the reader is one of the member's own systems, or has a role that satisfies the predicate.
func (r Reader) acts(does func(role string) bool) bool {
	return r.Actor == "" || slices.ContainsFunc(r.Member.Roles[r.Actor], does)
}

// mayUse reports whether the reader may use a grant for the read classes. When a grant is made to a member, people
// with the financier role may use it only to read the vehicle history.
func (r Reader) mayUse(g *Grant, classes ...string) bool {
	return g.Member == "" || r.insider() || contains(classes, ClassVehicle)
}

// ownRight reports whether a reader may read a class of records without a grant. A member does not gain this right
// by opening a case or by recording an approval, an announcement or a grant. If it did, any member could give itself
// access to any vehicle.
func (a *Authority) ownRight(r Reader, v *Vehicle, class string, now time.Time) bool {
	if r.Node != nil {
		return true // a node stores the whole log anyway
	}
	m := r.member()
	if m == nil {
		return false
	}
	is := func(kind string) bool { return contains(m.Kinds, kind) }
	worked, maker := v.Authors[m.Name], is("MFR") && m.makes(v.VIN)
	switch class {
	case ClassVehicle:
		return a.Right(r, v, now) != ""
	case ClassWorkshop:
		return r.insider() && (worked && is("DLR") || maker || a.decides(m, v, now))
	case ClassAccess:
		return r.insider() && (worked && is("DLR") || maker || is("AUD"))
	case record.ClassOf("campaign"): // recall records list other customers' vehicles
		return !r.Customer()
	}
	return MayReadMembers(r) == nil
}
