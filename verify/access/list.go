package access

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/answers"
)

// List is who may read a vehicle, and who did.
type List struct {
	Subject string   `json:"subject"`
	Size    uint64   `json:"size"`
	Grants  []*Grant `json:"grants"` // the newest last
	Reads   []Read   `json:"reads"`  // without a grant, the newest last
	// ReadsSince is from when on these are written down; "" if they are not.
	ReadsSince string `json:"reads_since,omitempty"`
	// Shared are records whose documents are open to whoever may read them, by leaf hash.
	Shared   []string `json:"shared,omitempty"`
	Withheld int      `json:"withheld"` // records that the asker may not see: there may be other grants
	// Unattended lists the grants, links and sales from dealers that never had the vehicle; see Mark.
	Unattended []verify.Unattended `json:"unattended,omitempty"`
}

// Grant is one of them, and what was made of it. Times are log times but for
// Expires.
type Grant struct {
	Grant      string   `json:"grant"`            // leaf hash
	State      string   `json:"state"`            // in_force, expired, revoked, or ended with the old ownership
	Member     string   `json:"member,omitempty"` // who may read; absent for whoever has the link
	Purpose    string   `json:"purpose"`
	Scope      string   `json:"scope"` // in words
	Expires    string   `json:"expires"`
	By         string   `json:"by"`
	Granted    string   `json:"granted"`
	Basis      string   `json:"basis"`
	Documents  []string `json:"documents_checked,omitempty"`
	Revoked    *Moment  `json:"revoked,omitempty"`
	Ended      *Moment  `json:"ended,omitempty"`
	Shared     []string `json:"documents_of,omitempty"` // members whose records' documents it opens
	Used       []Moment `json:"used"`                   // at most one an hour
	Unattended bool     `json:"unattended,omitempty"`   // the granting dealer never had the vehicle
	ofOwner    bool
}

// Read is that a member read without a grant, at most one a day.
type Read struct {
	Member string `json:"member"`
	Right  string `json:"right"` // why it needed none: work, maker, decision, party, audit or node
	Time   string `json:"time"`  // its first reading on that day
	By     string `json:"by"`    // whose node was asked
}

// Moment is when something happened, and whose record says so: of a use that
// is the member whose node was asked.
type Moment struct {
	Time string `json:"time"`
	By   string `json:"by"`
}

// Of tells it from the records of the vehicle's history and its history of access, up
// to a tree size. since is from when on reads without a grant are written down, in
// ms; 0 if they are not.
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
			out.change(at)
			continue
		}
		switch of := byHash[b.Get("grant").Str]; {
		case r.Record.Type == "documents.shared/1":
			with, open := b.Get("with"), b.Get("open").Int == 1
			if g := byHash[with.Get("grant").Str]; g != nil {
				g.Shared = share(g.Shared, at.By, open)
			} else if of := with.Get("readers_of").Str; of != "" {
				out.Shared = share(out.Shared, of, open)
			}
		case r.Record.Type == "access.read/1":
			out.Reads = append(out.Reads, Read{b.Get("member").Str, b.Get("right").Str, record.FormatUTC(r.Record.EventTime), at.By})
		case r.Record.Type == "access.granted/1":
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
		case r.Record.Type == "access.revoked/1" && of.Revoked == nil && of.Ended == nil:
			of.State, of.Revoked = "revoked", &at
		case r.Record.Type == "access.used/1":
			of.Used = append(of.Used, at)
		}
	}
	return out
}

// Mark flags the grants, links and sales from dealers that never had the vehicle.
func (all *List) Mark(unattended []verify.Unattended) {
	all.Unattended = unattended
	for _, g := range all.Grants {
		g.Unattended = slices.ContainsFunc(unattended, func(u verify.Unattended) bool { return u.Record == g.Grant })
	}
}

const unattendedNote = "  note    this dealer never had the vehicle: it had recorded no reading or work"

// share adds to what is open, or takes away from it.
func share(all []string, what string, open bool) []string {
	all = slices.DeleteFunc(all, func(s string) bool { return s == what })
	if open {
		all = append(all, what)
	}
	return all
}

// change ends the grants that rested on the old ownership.
func (all *List) change(at Moment) {
	for _, g := range all.Grants {
		if g.ofOwner && g.State == "in_force" {
			g.State, g.Ended = "ended", &at
		}
	}
}

// Print writes the list for a person; address is that of the node whose word it is.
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

// showReads says who read without a grant, and from when on that is known.
func (all *List) showReads(out io.Writer) {
	switch {
	case strings.HasPrefix(all.Subject, "vehicle/short/"):
		fmt.Fprint(out, "\nread: not known, for a short chassis number has no history of that\n")
		return
	case all.ReadsSince == "":
		fmt.Fprint(out, "\nread without a grant: not known, for the rules of this log don't list access.read\n")
		return
	}
	fmt.Fprintf(out, "\nread without a grant, once a member and day, as written down since %s:\n", all.ReadsSince)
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
		state = fmt.Sprintf("ended at %s: another owner, says %s", g.Ended.Time, g.Ended.By)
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

// Find finds a grant by its leaf hash or the beginning of it.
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
		return nil, fault.New("reference", id, "no grant on "+all.Subject+" begins with it").WithHint(hint)
	case 1:
		return all.Grants[slices.Index(hashes, found[0])], nil
	default:
		return nil, fault.New("usage", id, "several grants begin with it").WithHint("give more digits: " + found[0] + " or " + found[1])
	}
}
