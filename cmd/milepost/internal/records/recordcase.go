package records

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/form"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// shortened reports whether the body or refs contain an abbreviated hash.
func (n *newDraft) shortened(refs []string) bool {
	short := func(text string) bool { return record.IsShortHash(text) || text == form.Newest }
	found := slices.ContainsFunc(refs, short)
	n.def.EachHash(n.draft.Body, func(_, text string) (string, error) {
		found = found || short(text)
		return text, nil
	})
	return found
}

// lookUp fetches the vehicle's history, expands abbreviated hashes in the body and refs, and fills in the fields
// implied by --case.
func (n *newDraft) lookUp(c *cli.Context, refs []string) error {
	if c.String("case") != "" && n.def.Field("case") == nil {
		return fault.New("usage", "--case", n.def.Name+" cannot be added to an existing case").WithHint("omit --case")
	}
	h, err := n.look()
	if fault.Code(err) == "no_access" {
		return fault.New("no_access", n.vehicle, "cannot read the vehicle's history").Because(err).
			WithHint("use full 64-digit hashes, and set case and prev instead of --case; " +
				"or ask the vehicle's dealer for a grant: milepost access grant")
	}
	if err != nil {
		return err
	}
	if n.draft.Body, err = n.def.EachHash(n.draft.Body, h.Whole); err != nil {
		return err
	}
	for i := range refs {
		if refs[i], err = h.Whole("--ref", refs[i]); err != nil {
			return err
		}
	}
	if c.String("case") == "" {
		return nil
	}
	k, err := h.Case(c.String("case"))
	if err != nil {
		return err
	}
	return n.fillCase(c, h, k)
}

// fillCase links the draft to the latest record of its case, and prints the fields that it sets.
func (n *newDraft) fillCase(c *cli.Context, h *client.Vehicle, k *cases.Status) error {
	if takes := k.Takes(); !slices.Contains(takes, n.def.Name) {
		e := fault.New("case_state", "--case",
			fmt.Sprintf("the %s %s is %s; it does not accept %s", k.Kind, record.ShortHash(k.Case), k.Words, n.def.Name))
		if len(takes) == 0 {
			return e.WithHint("the case is closed; a new one may be opened")
		}
		return e.WithHint("the case accepts: " + strings.Join(takes, ", ") +
			"; `milepost case list VIN` shows the permitted authors")
	}
	n.place(k)
	n.of = k
	if given := n.draft.Body.Get("case").Str; given != "" && given != k.Case {
		return fault.New("usage", "--case", "the case field specifies a different case, "+given).
			WithHint("use either the field or the flag")
	}
	out := c.App.ErrWriter
	fmt.Fprintf(out, "milepost: the %s %s: %s\n", k.Kind, record.ShortHash(k.Case), k.Words)
	if !n.draft.Body.Has("case") {
		n.draft.Body = n.draft.Body.With("case", jcs.Text(k.Case))
		fmt.Fprintf(out, "  filled in: case=%s\n", k.Case)
	}
	if !n.draft.Body.Has("prev") {
		n.draft.Body = n.draft.Body.With("prev", jcs.Text(k.Last))
		fmt.Fprintf(out, "  filled in: prev=%s%s\n", k.Last, h.Entry(k.Last))
	}
	return n.fillNote(c, h, k)
}

// fillCampaign finds a manufacturer's recall by campaign number. --case cannot be used, because a vehicle's history
// does not contain the case until the vehicle has been added to the recall.
func (n *newDraft) fillCampaign(c *cli.Context) error {
	ofMaker := n.def.Name == rectype.RecallAffects || n.def.Name == rectype.RecallClosed
	if !ofMaker || n.campaign == "" || c.String("case") != "" || n.draft.Body.Has("case") {
		return nil
	}
	s, err := command.Dial(c, true)
	if err != nil {
		return err
	}
	h, _, err := s.Client.History(c.Context, n.campaign, nil)
	if err != nil {
		return err
	}
	var own []cases.Status
	if h.Known != nil {
		own = slices.DeleteFunc(h.Known.Cases, func(k cases.Status) bool { return k.Kind != "campaign" || k.By.Member != n.draft.Author })
	}
	if len(own) != 1 {
		return fault.New("case_unknown", "--campaign",
			fmt.Sprintf("%s has published %d recalls with this number", n.draft.Author, len(own))).
			WithHint("list the recalls with `milepost case list`, and select one with case=HASH")
	}
	n.draft.Body = n.draft.Body.With("case", jcs.Text(own[0].Case))
	if n.def.Name == rectype.RecallClosed && !n.draft.Body.Has("prev") {
		n.draft.Body = n.draft.Body.With("prev", jcs.Text(own[0].Last))
	}
	return nil
}

// place assigns the draft to the same history as its case, unless the user specified --subject.
func (n *newDraft) place(k *cases.Status) {
	if class, _, _ := strings.Cut(k.Subject, "/"); len(n.subjects) == 0 && class != n.def.Subjects[0] && slices.ContainsFunc(n.def.Or, func(or []string) bool { return slices.Equal(or, []string{class}) }) {
		n.subjects = []string{k.Subject}
	}
	if n.campaign == "" {
		n.campaign = k.Campaign
	}
}

// fillNote sets the "note" field of a record.reattributed draft to the signed reading that the case concerns. It
// does nothing if the user has already set the field.
func (n *newDraft) fillNote(c *cli.Context, h *client.Vehicle, k *cases.Status) error {
	if n.def.Name != rectype.RecordReattributed || n.draft.Body.Has("note") || len(k.Targets) == 0 {
		return nil
	}
	target := k.Targets[0]
	i := slices.IndexFunc(h.Results, func(r verify.Result) bool { return r.Record != nil && verify.Hex(r.Record.Hash) == target })
	if i < 0 {
		return fault.New("no_record", "--case", "the node did not return the case's target reading, "+target).
			WithHint("supply the signed reading as note=BASE64")
	}
	r := h.Results[i].Record
	n.draft.Body = n.draft.Body.With("note", jcs.Text(base64.StdEncoding.EncodeToString(r.Note)))
	fmt.Fprintf(c.App.ErrWriter, "  filled in: note, from reading %s by %s\n", record.ShortHash(target), r.Author)
	return nil
}
