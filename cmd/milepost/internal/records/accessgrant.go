package records

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/form"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/access"
	"github.com/milepost-log/milepost/verify/fleet"
)

// maxGrantDays is long enough for any contract and short enough to catch typos.
const maxGrantDays = 3660

func grantAccess(c *cli.Context) error {
	vehicles, err := command.NamedVehicles(c)
	if err != nil {
		return err
	}
	who, body, err := parseGrantFlags(c)
	if err != nil {
		return err
	}
	out, err := toSend(c)
	if err != nil {
		return err
	}
	website, err := websiteOf(c, out.cluster)
	if err != nil {
		return err
	}
	s := out.session
	// A link's secret is printed only after the log has accepted a grant that contains the secret's digest.
	grantee, secret := jcs.Field{Name: "member", Value: jcs.Text(c.String("to"))}, ""
	if c.Bool("link") {
		var key [32]byte
		rand.Read(key[:]) // never fails
		sum := sha256.Sum256(key[:])
		grantee, secret = jcs.Field{Name: "secret_sha256", Value: jcs.Text(hex.EncodeToString(sum[:]))}, base64.StdEncoding.EncodeToString(key[:])
	} else if err := checkGrantee(c, s, who, c.String("to")); err != nil {
		return err
	}
	proof, err := s.Client.GovernanceProof(c.Context)
	if err != nil {
		return err
	}
	rep, err := s.VerifyProof(c, proof, record.Governance)
	if err != nil {
		return err
	}
	body = body.With("grantee", jcs.Make(grantee)).With("types", who.Scope(&rep.Governance.Rules))
	n := &newDraft{def: record.Lookup(rectype.AccessGranted)}
	if n.draft, err = emptyDraft(c, out.cluster, n.def, out.author); err != nil {
		return err
	}
	var notes [][]byte
	var named []string // the VIN of each signed grant, in the same order
	var rest error
	for _, v := range vehicles {
		note, err := n.grant(c, out, v.VIN, body)
		var why *fault.Error
		if len(vehicles) > 1 && errors.As(err, &why) && slices.Contains([]string{"no_history", "presence", "subject"}, why.Code) {
			fmt.Fprintf(c.App.Writer, "%s: not granted: %s [%s]\n", v.VIN, why.What, why.Code)
			rest = fault.Refuse(command.ErrShown)
			continue
		}
		if err != nil {
			return err
		}
		notes, named = append(notes, note), append(named, v.VIN)
	}
	return cmp.Or(out.sendGrants(c, named, notes, who, body, secret, website), rest)
}

// checkGrantee verifies that the member exists and would be able to use the grant.
func checkGrantee(c *cli.Context, s *command.Session, who *access.Reader, member string) error {
	var m *client.MemberAnswer
	err := client.Again(c.Context, func() (err error) {
		m, err = s.Client.Member(c.Context, member, false)
		return err
	})
	if fault.Code(err) == "no_member" {
		return fault.New("no_member", "--to", err.Error()).WithHint("`milepost member list` shows the members; use --link for anyone else")
	}
	switch {
	case err != nil:
		return err
	case member == s.Member:
		return fault.New("usage", "--to", "a member cannot gain access through a grant to itself").
			WithHint("record your own odometer reading, or ask another dealer or the manufacturer for a grant")
	case m.Suspended != nil:
		return fault.New("usage", "--to", member+" is suspended and could not use the grant")
	case m.ValidTo != "" && m.ValidTo < command.Now().UTC().Format(time.DateOnly):
		return fault.New("usage", "--to", fmt.Sprintf("%s was a member until %s and could not use the grant", member, m.ValidTo))
	case !verify.PurposeFits(who.Purpose, m.Kinds):
		return fault.New("usage", "--for", fmt.Sprintf("%s is a member of kind %s and cannot use a grant for %s", member, strings.Join(m.Kinds, ", "), who.Purpose)).
			WithHint("--for specifies the member's relationship to the vehicle: " + access.ReaderNames())
	}
	return nil
}

// parseGrantFlags returns the kind of reader and the body fields that are common to all vehicles.
func parseGrantFlags(c *cli.Context) (who *access.Reader, body jcs.Value, err error) {
	i := slices.IndexFunc(access.Readers, func(r access.Reader) bool { return r.Who == c.String("for") })
	days, documents, basis := c.Int("days"), command.SplitList(c.String("documents")), c.String("basis")
	if i >= 0 && basis == "" {
		basis = access.Readers[i].Basis
	}
	switch {
	case c.Bool("link") == (c.String("to") != ""):
		err = fault.New("usage", "--to, --link", "specify exactly one grantee").WithHint("add either --to MEMBER, or --link for someone without an account")
	case i < 0:
		err = fault.New("usage", "--for", "specify the kind of reader").WithHint("one of " + access.ReaderNames() + "; this selects the scope")
	case days < 1 || days > maxGrantDays:
		err = fault.New("usage", "--days", fmt.Sprintf("a grant is for 1 to %d days, not %d", maxGrantDays, days))
	case basis == "ownership_papers" && len(documents) == 0:
		err = fault.New("usage", "--documents", "specify the documents that prove ownership").
			WithHint("check them and add --documents registration,identity; or give another basis, such as --basis consent")
	}
	if err != nil {
		return nil, body, err
	}
	who = &access.Readers[i]
	body = jcs.Make(
		jcs.Field{Name: "basis", Value: jcs.Text(basis)},
		jcs.Field{Name: "expires", Value: jcs.Text(record.FormatUTC(command.Now().Add(time.Duration(days) * 24 * time.Hour)))},
		jcs.Field{Name: "purpose", Value: jcs.Text(who.Purpose)})
	if len(documents) > 0 {
		body = body.With("documents_checked", jcs.Texts(documents))
	}
	return who, body, nil
}

// grant creates and signs the grant record for one vehicle.
func (n *newDraft) grant(c *cli.Context, out *sending, vin string, body jcs.Value) (note []byte, err error) {
	if strings.HasPrefix(vin, "short/") {
		return nil, fault.New("subject", vin, "a vehicle with a short chassis number has no access history, so it cannot have grants").
			WithHint("give the reader its proof file instead: milepost prove " + vin)
	}
	n.vehicle, n.draft.Body = record.VehicleSubject(vin), body
	if n.draft.ID, err = record.NewUUIDv7(command.Now(), rand.Reader); err != nil {
		return nil, err
	}
	if err := n.requireHistory(c, out); err != nil {
		return nil, err
	}
	text, err := n.text()
	if err != nil {
		return nil, form.Hint(n.def, err)
	}
	return record.Sign(text, out.signer)
}

// requireHistory checks that the vehicle has records, to catch a mistyped VIN. If the grant's basis is "presence", it also
// adds a reference to the odometer reading that the author took today.
func (n *newDraft) requireHistory(c *cli.Context, out *sending) error {
	var h *client.HistoryAnswer
	err := client.Again(c.Context, func() (err error) {
		h, _, err = out.session.Client.History(c.Context, n.vehicle, nil)
		return err
	})
	if fleet.MayRefuse(fault.Code(err)) {
		h, err = &client.HistoryAnswer{}, nil // the vehicle has records that the author may not read
	} else if err == nil && len(h.Entries) == 0 {
		err = fault.New("no_history", n.vehicle, "the log has no record of this vehicle, so there is nothing to read").WithHint("compare the VIN with the car, letter by letter")
	}
	if err != nil || n.draft.Body.Get("basis").Str != "presence" {
		return err
	}
	results, err := h.Results()
	if err != nil {
		return err
	}
	today := n.draft.EventTime[:len(time.DateOnly)]
	for _, e := range slices.Backward(results) {
		if r := e.Record; r != nil && rectype.IsReading(r.Type) && r.Author == n.draft.Author && r.EventTime.Format(time.DateOnly) == today {
			n.draft.Body = n.draft.Body.With("reading_ref", jcs.Text(verify.Hex(e.Hash)))
			if r.Type == rectype.OdometerReading2 {
				text, err := n.text()
				if err == nil {
					_, err = out.addStandIns(c, n, text, nil)
				}
				return err
			}
			return nil
		}
	}
	return fault.Refuse(fault.New("presence", n.vehicle, n.draft.Author+" has entered no reading of this vehicle today").
		WithHint("read the odometer and submit that first: milepost record new odometer.reading"))

}

// sendGrants submits the grants and prints each outcome. It prints a link's secret only if at least one grant was
// accepted.
func (out *sending) sendGrants(c *cli.Context, names []string, notes [][]byte, who *access.Reader, body jcs.Value, secret, website string) error {
	words, node, whom := c.App.Writer, out.session.Client, c.String("to")
	if secret != "" {
		whom = "whoever has the link"
	}
	var open, hashes []string
	var failed error
	for len(notes) > 0 {
		n := min(len(notes), client.MaxNotes)
		ans, err := node.SubmitAgain(c.Context, notes[:n]...)
		if err != nil {
			for _, vin := range names {
				fmt.Fprintf(words, "%s: the grant was not confirmed\n", vin)
			}
			failed = fault.New(fault.Code(err), "", err.Error()).WithHint("run the command again; a duplicate grant is harmless")
			break
		}
		err = command.PrintEach(c, ans, names[:n], command.Refusals(ans), "refused", func(i int, vin string) {
			open, hashes = append(open, vin), append(hashes, ans.Records[i].LeafHash)
			fmt.Fprintf(words, "%s: %s may read %s until %s, grant %s\n", vin, whom, record.ScopeWords(body.Get("types")), body.Get("expires").Str, ans.Records[i].LeafHash)
		})
		failed = cmp.Or(failed, err)
		notes, names = notes[n:], names[n:]
	}
	if c.Bool("open-documents") {
		failed = cmp.Or(failed, out.shareWith(c, open, hashes))
	}
	if secret == "" || len(open) == 0 {
		return failed
	}
	fmt.Fprint(words, "\nThe reader needs the consortium's trust policy and these commands. The secret is shown only once:\n\n")
	for _, vin := range open {
		fmt.Fprintf(words, "milepost prove %s --node %s@%s --policy trust.policy%s --grant %s\n", vin, node.Pin(), node.Address, who.With(), secret)
		fmt.Fprintf(words, "milepost verify %s --policy trust.policy --vin %s\n", command.ProofName(vin), vin)
	}
	return cmp.Or(printLinks(words, website, open, secret), failed)
}
