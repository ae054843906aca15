package records

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/form"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/render"
)

// promptOrder lists, for each type, the fields to prompt for first. They identify the subject of the case, which
// determines the defaults of later fields.
var promptOrder = map[string][]string{
	rectype.WarrantyClaim:       {"reading_ref", "failure_date", "lines", "parts_requested", "order_no", "for", "version"},
	rectype.CorrectionRequested: {"target", "field", "claim", "reason", "noticed_by", "for"},
	rectype.DisputeOpened:       {"targets", "claim", "remedy", "for", "arbitrator"},
}

// begin prompts for the fields in promptOrder. The remaining fields follow in definition order.
func (n *newDraft) begin(a *asker) error {
	if a == nil {
		return nil
	}
	for _, name := range promptOrder[n.def.Name] {
		if n.draft.Body.Has(name) {
			continue
		}
		if name == "claim" && n.def.Name == rectype.CorrectionRequested { // prompt for the correct value
			n.draft.Body = n.draft.Body.With(name, jcs.Make())
			if correctedField := n.draft.Body.Get("field").Str; correctedField != "vehicle" {
				name += "." + correctedField
			} else {
				continue
			}
		}
		if err := n.ask(a, form.Locate(n.def, "body."+name), nil); errors.Is(err, io.ErrUnexpectedEOF) {
			return nil // the caller reports the missing field
		} else if err != nil {
			return err
		}
	}
	return nil
}

// offer prints suggestions for a field based on the log, and returns the default value, or "" if there is none.
func (n *newDraft) offer(a *asker, p *form.Place) (likely string) {
	n.choices = nil
	f, several := p.Field, p.Name() == "targets"
	named := form.IsReading(f) || several
	var h *client.Vehicle
	if n.look != nil && (named || promptOrder[n.def.Name] != nil) {
		h, _ = n.look() // on failure, the user can still type values
	}
	if named && h != nil {
		return n.offerRecords(a, h, several)
	}
	if !form.IsWork(f) {
		fmt.Fprintf(a.out, "  %s\n", f.Words())
	}
	if n.look == nil || promptOrder[n.def.Name] == nil {
		return ""
	}
	if p.Name() == "arbitrator" {
		names := n.arbitrators()
		fmt.Fprintf(a.out, "  arbitrators: %s\n", strings.Join(names, ", "))
		if len(names) == 1 {
			return names[0]
		}
		return ""
	}
	likely, why := h.Propose(&n.draft, p.Name())
	if likely != "" {
		fmt.Fprintf(a.out, "  press Enter for %s\n", strings.TrimSuffix(likely+", "+why, ", "))
	}
	return likely
}

// offerRecords prints a numbered menu of recent records that a case can refer to.
func (n *newDraft) offerRecords(a *asker, h *client.Vehicle, several bool) (likely string) {
	recent := h.Recent(!several)
	for i, r := range recent[:min(len(recent), 9)] {
		what, mileage := render.Describe(r)
		n.choices = append(n.choices, verify.Hex(r.Hash))
		words := strings.Fields(strings.Join([]string{r.EventTime.Format(time.DateOnly), mileage, what, "by", r.Author}, " "))
		fmt.Fprintf(a.out, "  %d  %s\n", i+1, strings.Join(words, " "))
	}
	switch {
	case len(recent) == 0:
		fmt.Fprintln(a.out, "  no records found; type a leaf hash")
	case several:
		fmt.Fprintln(a.out, "  numbers such as 1,3, or leaf hashes")
	default:
		fmt.Fprintln(a.out, "  a number, or a leaf hash; press Enter for 1, the newest")
		return "1"
	}
	return ""
}

// askWork reads work items until an empty line.
func (n *newDraft) askWork(a *asker, p *form.Place, s string) error {
	pay, lines := map[string]string{rectype.WarrantyClaim: "warranty"}[n.def.Name], jcs.Array()
	for s != "" {
		line, err := form.Work(s, pay)
		if err != nil {
			fmt.Fprintf(a.out, "  %v\n", err)
		} else {
			lines.List = append(lines.List, line)
		}
		if s, err = a.line(p.Name()); err != nil && !errors.Is(err, io.ErrUnexpectedEOF) {
			return err
		}
	}
	if len(lines.List) > 0 {
		n.draft.Body = p.Set(n.draft.Body, lines)
	}
	return nil
}

// documentDescriptions describes the kinds of document that cases require.
var documentDescriptions = map[string]string{
	"application": "the signed application for cover", "photo": "a photo of the failure", "defect_report": "a description of the defect, required when parts are requested",
	"specialist_report": "a specialist's assessment, required when parts are requested", "claim": "the full statement of claim", "answer": "the full response",
	"decision": "the full decision", "justification": "the grounds for challenging the decision", "examination": "the findings of a later examination of the vehicle",
	"job_report": "the report of the work done", "invoice": "the invoice", "technical_description": "a drawing of the part to be manufactured",
}

// askDocuments prompts for the documents that nodes require with the record.
func (n *newDraft) askDocuments(c *cli.Context, a *asker) error {
	if a == nil {
		return nil
	}
	for _, kind := range cases.Papers(n.def.Name, n.draft.Body, n.of) {
		if slices.ContainsFunc(n.files, func(f attached) bool { return kind == "" || f.Kind == kind }) {
			continue
		}
		name, as := kind, kind+"="
		if kind == "" {
			name, as = "document", ""
			fmt.Fprintln(a.out,
				"document: supporting evidence as KIND=FILE, such as invoice=scan.pdf\n"+
					"  press Enter to skip; without evidence you can only correct your own reading, within a day")
		} else {
			fmt.Fprintf(a.out, "%s: %s\n  type a file name; if you skip this, nodes will reject the record\n", kind,
				documentDescriptions[kind])
		}
		for {
			path, err := a.line(name)
			if path == "" || errors.Is(err, io.ErrUnexpectedEOF) {
				break
			}
			var files []attached
			if err == nil {
				files, err = attach(c, n.draft.ID, []string{as + path})
			}
			if c.Context.Err() != nil {
				return err
			}
			if err == nil {
				n.files = append(n.files, files...)
				break
			}
			fmt.Fprintf(a.out, "  %v\n", err)
		}
	}
	return nil
}

// printCover shows a claimant the vehicle's warranty cover on the failure date, before the claim is submitted.
func (n *newDraft) printCover(a *asker, text string) {
	if a == nil || n.look == nil || n.def.Name != rectype.WarrantyClaim {
		return
	}
	h, err := n.look()
	if err != nil {
		// Ignore the failure, because the cover is shown only as advice and the manufacturer decides the claim.
		return
	}
	r, err := record.OpenDraft(text)
	if err != nil {
		return
	}
	if known, err := h.WithClaim(r); err == nil {
		fmt.Fprintln(a.out, render.CoverAtFailure(known, "", render.AsEntered))
	}
}
