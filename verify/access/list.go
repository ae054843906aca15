package access

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/answers"
)

// List summarises who may read a vehicle's history and who has read it.
type List struct {
	Subject string   `json:"subject"`
	Size    uint64   `json:"size"`
	Grants  []*Grant `json:"grants"` // oldest first
	Reads   []Read   `json:"reads"`  // reads without a grant, oldest first
	// ReadsSince is the time at which nodes began to log reads made without a grant. It is empty if such reads are
	// not logged.
	ReadsSince string `json:"reads_since,omitempty"`
	// Shared lists the leaf hashes of records whose documents are open to everyone who may read the record.
	Shared   []string `json:"shared,omitempty"`
	Withheld int      `json:"withheld"` // number of access records hidden from the caller; some may be grants
	// Unattended lists the grants, links and sales that a dealer recorded with no sign that it ever saw the vehicle.
	// The Mark method sets this field.
	Unattended []verify.Unattended `json:"unattended,omitempty"`
}

// Grant describes a grant and its uses. All times except Expires are log times.
type Grant struct {
	Grant     string   `json:"grant"`            // leaf hash
	State     string   `json:"state"`            // in_force, expired, revoked, or ended (by a change of owner)
	Member    string   `json:"member,omitempty"` // grantee; empty for a link
	Purpose   string   `json:"purpose"`
	Scope     string   `json:"scope"` // human-readable description
	Expires   string   `json:"expires"`
	By        string   `json:"by"`
	Granted   string   `json:"granted"`
	Basis     string   `json:"basis"`
	Documents []string `json:"documents_checked,omitempty"`
	Revoked   *Moment  `json:"revoked,omitempty"`
	Ended     *Moment  `json:"ended,omitempty"`
	Shared    []string `json:"documents_of,omitempty"` // members that share their documents under this grant
	Used      []Moment `json:"used"`                   // logged uses, at most one per hour
	// Unattended is true if nothing shows that the dealer that made the grant ever saw the vehicle.
	Unattended bool `json:"unattended,omitempty"`
	ofOwner    bool
}

// Read reports that a member read the history without a grant. At most one read is logged per member and day.
type Read struct {
	Member string `json:"member"`
	Right  string `json:"right"` // work, maker, decision, party, audit or node
	Time   string `json:"time"`  // time of the day's first read
	By     string `json:"by"`    // member whose node served the read
}

// Moment is the time and author of a record. For a record that logs the use of a grant, the author is the member
// whose node served the read.
type Moment struct {
	Time string `json:"time"`
	By   string `json:"by"`
}

// Of builds the list from the vehicle and access histories up to a tree size. The argument since is the time (Unix
// ms) at which nodes began to log reads made without a grant. It is 0 if such reads are not logged.
func Of(subject string, size uint64, since int64, results []verify.Result, now time.Time) *List {
	out, byHash := &List{Subject: subject, Size: size, Grants: []*Grant{}, Reads: []Read{}}, map[string]*Grant{}
	if since > 0 {
		out.ReadsSince = verify.FormatLogTime(since)
	}
	for _, r := range results {
		if r.Record == nil {
			if r.Subject != subject {
				out.Withheld++
			}
			continue
		}
		b, at := r.Record.Body, Moment{verify.FormatLogTime(r.Time), r.Record.Author}
		if answers.OtherOwner(r.Record) {
			out.endOwnership(at)
			continue
		}
		switch of := byHash[b.Get("grant").Str]; {
		case r.Record.Type == rectype.DocumentsShared:
			with, open := b.Get("with"), b.Get("open").Int == 1
			if g := byHash[with.Get("grant").Str]; g != nil {
				g.Shared = share(g.Shared, at.By, open)
			} else if of := with.Get("readers_of").Str; of != "" {
				out.Shared = share(out.Shared, of, open)
			}
		case r.Record.Type == rectype.AccessRead:
			out.Reads = append(out.Reads, Read{b.Get("member").Str, b.Get("right").Str, record.FormatUTC(r.Record.EventTime), at.By})
		case r.Record.Type == rectype.AccessGranted:
			g := &Grant{
				Grant: verify.Hex(r.Hash), State: "in_force", Member: b.Get("grantee").Get("member").Str, Purpose: b.Get("purpose").Str,
				Scope: record.ScopeWords(b.Get("types")), Expires: b.Get("expires").Str, By: at.By, Granted: at.Time,
				Basis: b.Get("basis").Str, Documents: b.Get("documents_checked").Strings(), Used: []Moment{},
			}
			if end, err := record.ParseUTC(g.Expires); err == nil && !now.Before(end) {
				g.State = "expired"
			}
			g.ofOwner = (&verify.Grant{Basis: g.Basis, Purpose: g.Purpose}).OfOwner()
			byHash[g.Grant], out.Grants = g, append(out.Grants, g)
		case of == nil:
		case r.Record.Type == rectype.AccessRevoked && of.Revoked == nil && of.Ended == nil:
			of.State, of.Revoked = "revoked", &at
		case r.Record.Type == rectype.AccessUsed:
			of.Used = append(of.Used, at)
		}
	}
	return out
}

// Mark flags the grants, links and sales that a dealer recorded with no sign that it ever saw the vehicle.
func (all *List) Mark(unattended []verify.Unattended) {
	all.Unattended = unattended
	for _, g := range all.Grants {
		g.Unattended = slices.ContainsFunc(unattended, func(u verify.Unattended) bool { return u.Record == g.Grant })
	}
}

const unattendedNote = "  note    this dealer never had the vehicle: it had recorded no reading or work"

// share adds an item to a list of shared items, or removes it.
func share(all []string, what string, open bool) []string {
	all = slices.DeleteFunc(all, func(s string) bool { return s == what })
	if open {
		all = append(all, what)
	}
	return all
}

// endOwnership ends the grants that depended on the previous owner.
func (all *List) endOwnership(at Moment) {
	for _, g := range all.Grants {
		if g.ofOwner && g.State == "in_force" {
			g.State, g.Ended = "ended", &at
		}
	}
}

// Print writes the list as text. The address identifies the node that supplied the records.
func (all *List) Print(out io.Writer, address string) {
	count := fmt.Sprintf("%d grants", len(all.Grants))
	if len(all.Grants) == 1 {
		count = "1 grant"
	}
	fmt.Fprintf(out, "%s: %s up to tree size %d,\n  as the node at %s says (no proof)\n", all.Subject, count, all.Size, address)
	for _, g := range all.Grants {
		g.show(out)
	}
	for _, u := range all.Unattended {
		if u.Kind == "sale" {
			fmt.Fprintf(out, "\nsale %s: recorded by %s\n%s\n", record.ShortHash(u.Record), u.Member, unattendedNote)
		}
	}
	for _, hash := range all.Shared {
		fmt.Fprintf(out, "\ndocuments of record %s: open to whoever may read it\n", record.ShortHash(hash))
	}
	all.showReads(out)
	if all.Withheld > 0 {
		fmt.Fprintf(out, "\nThere may be more: %d records about access are hidden from this reader.\n", all.Withheld)
	}
}

// showReads prints the reads made without a grant, and the period for which such reads were logged.
func (all *List) showReads(out io.Writer) {
	switch {
	case strings.HasPrefix(all.Subject, "vehicle/short/"):
		fmt.Fprint(out, "\nread: not known, because a vehicle with a short chassis number has no access history\n")
		return
	case all.ReadsSince == "":
		fmt.Fprint(out, "\nread without a grant: not known, because the rules of this log do not enable access.read\n")
		return
	}
	fmt.Fprintf(out, "\nread without a grant, logged once per member and day since %s:\n", all.ReadsSince)
	for _, r := range all.Reads {
		fmt.Fprintf(out, "  %s %s, which %s, at the node of %s\n", r.Time, r.Member, record.RightWords(r.Right), r.By)
	}
	if len(all.Reads) == 0 {
		fmt.Fprintln(out, "  nobody")
	}
}

func (g *Grant) show(out io.Writer) {
	state := map[string]string{"in_force": "in force until " + g.Expires, "expired": "expired at " + g.Expires}[g.State]
	if g.Ended != nil {
		state = fmt.Sprintf("ended at %s: change of owner recorded by %s", g.Ended.Time, g.Ended.By)
	}
	if g.Revoked != nil {
		state = fmt.Sprintf("revoked at %s by %s", g.Revoked.Time, g.Revoked.By)
	}
	whom, how := g.Member, ""
	if whom == "" {
		whom, how = "whoever has the link", " with the link,"
	}
	basis := strings.ReplaceAll(g.Basis, "_", " ")
	if len(g.Documents) > 0 {
		basis += " (" + strings.Join(g.Documents, ", ") + ")"
	}
	fmt.Fprintf(out, "\ngrant %s: %s\n", record.ShortHash(g.Grant), state)
	fmt.Fprintf(out, "  to      %s\n", whom)
	fmt.Fprintf(out, "  for     %s: %s\n", g.Purpose, g.Scope)
	fmt.Fprintf(out, "  by      %s at %s; basis: %s\n", g.By, g.Granted, basis)
	if g.Unattended {
		fmt.Fprintln(out, unattendedNote)
	}
	if g.Member == g.By {
		fmt.Fprintln(out, "  note    a member's grant to itself opens nothing")
	}
	if len(g.Shared) > 0 {
		fmt.Fprintf(out, "  opens   documents of the records of %s\n", strings.Join(g.Shared, ", "))
	}
	for _, u := range g.Used {
		fmt.Fprintf(out, "  used    %s%s at the node of %s\n", u.Time, how, u.By)
	}
	if len(g.Used) == 0 {
		fmt.Fprintln(out, "  used    never")
	}
}

// Find looks up a grant by its leaf hash or a prefix of it.
func (all *List) Find(id string) (*Grant, error) {
	hint := "`milepost access list VIN` shows them"
	id = strings.ToLower(id)
	if len(id) != 64 && !record.IsShortHash(id) {
		return nil, fault.New("usage", id, fmt.Sprintf("a grant is named by its leaf hash, or at least the first %d digits of it", record.MinShortHash)).WithHint(hint)
	}
	var hashes []string
	for _, g := range all.Grants {
		hashes = append(hashes, g.Grant)
	}
	switch found := record.BeginWith(id, hashes); len(found) {
	case 0:
		return nil, fault.New("reference", id, "no grant on "+all.Subject+" begins with these digits").WithHint(hint)
	case 1:
		return all.Grants[slices.Index(hashes, found[0])], nil
	default:
		return nil, fault.New("usage", id, "several grants begin with these digits").WithHint("give more digits: " + found[0] + " or " + found[1])
	}
}
