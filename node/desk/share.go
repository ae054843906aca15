package desk

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/access"
)

// shareLasts is how long a buyer's link opens a car.
const shareLasts = 14 * 24 * time.Hour

// ownersPapers show whose car it is.
var ownersPapers = []option{{"registration", "Registration document"}, {"identity", "The owner’s identity card"}, {"contract", "Contract of purchase"}}

// reader is one who may read the car.
type reader struct {
	Who, Says string
	Grant     string // its leaf hash, where it can be ended here
}

// readers says who may read the car by a grant, and who did without one.
func (d *Desk) readers(ctx context.Context, v *car) (all []reader) {
	name := func(member string) string {
		if member == "" {
			return "Whoever has the link"
		}
		return d.member(ctx, member).LegalName
	}
	day := func(text string) string {
		at, err := record.ParseUTC(text)
		if err != nil { // a log time has fractions of a second
			at, err = time.Parse(time.RFC3339Nano, text)
		}
		if err != nil {
			return text
		}
		return d.local(ctx, at).Format("2 January 2006")
	}
	list := access.Of(v.history.Subject, v.history.Size, v.history.ReadsSince, v.results, d.cfg.Now())
	for _, g := range list.Grants {
		if g.State != "in_force" {
			continue
		}
		says := "Until " + day(g.Expires) + ". Never read it."
		if n := len(g.Used); n > 0 {
			says = "Until " + day(g.Expires) + ". Read it last on " + day(g.Used[n-1].Time) + "."
		}
		one := reader{Who: name(g.Member), Says: says}
		if g.By == d.cfg.Member {
			one.Grant = g.Grant
		}
		all = append(all, one)
	}
	always, told := "Always.", map[string]bool{}
	for _, r := range slices.Backward(list.Reads) {
		if !told[r.Member] {
			told[r.Member] = true
			always += " " + name(r.Member) + " read it last on " + day(r.Time) + "."
		}
	}
	return append(all, reader{Who: "Garages and inspection bodies that worked on it; its maker", Says: always})
}

// enterNow signs a record and has the log take it at once: nobody waits for it in an
// outbox.
func (d *Desk) enterNow(c *call, typ, vehicle string, body jcs.Value) error {
	now := d.cfg.Now()
	id, err := record.NewUUIDv7(now, rand.Reader)
	if err != nil {
		return err
	}
	signed, err := d.sign(c.account, typ, vehicle, d.local(c.r.Context(), now), id, body, nil)
	if err != nil {
		return err
	}
	ans, err := d.line.SubmitEach(c.r.Context(), signed.Note)
	if err != nil {
		return err
	}
	d.cars.forget()
	if e := ans.Records[0].Error; e != nil {
		return fault.New(e.Code, "", sentence(e.Error)).WithHint(e.Hint)
	}
	return nil
}

// shareView is the page with the code that a buyer scans.
type shareView struct {
	*car
	Address string
	QR      qrView
	Until   time.Time
}

// postShare lets whoever has a link read what a buyer is to know. The secret in it is
// shown once, and is nowhere else.
func (d *Desk) postShare(c *call) error {
	subject, err := vehicleOf(c.r.PathValue("vin"))
	if err != nil {
		return errNoPage
	}
	if err := c.r.ParseForm(); err != nil {
		return err
	}
	seen := slices.DeleteFunc(c.r.PostForm["paper"], func(p string) bool {
		return !slices.ContainsFunc(ownersPapers, func(o option) bool { return o.Value == p })
	})
	if len(seen) == 0 {
		return d.showCard(c, wrong{"paper": "Look at the papers that show whose car it is, and say which they are."})
	}
	v, err := d.car(c.r.Context(), subject, "workshop", "access")
	if err != nil {
		return err
	}
	var proof []byte
	err = d.line.ask(c.r.Context(), func(ctx context.Context, cl *client.Client) (err error) {
		proof, err = cl.GovernanceProof(ctx)
		return err
	})
	if err != nil {
		return err
	}
	policy, err := d.policy()
	if err != nil {
		return err
	}
	rules := verify.Verify(proof, verify.Options{Policy: policy, Now: d.cfg.Now(), Subject: record.Governance})
	if rules.Failure != nil {
		return rules.Failure
	}
	var key [32]byte
	rand.Read(key[:])
	sum, until, who := sha256.Sum256(key[:]), d.cfg.Now().Add(shareLasts), access.Readers[0]
	body := jcs.Make(
		jcs.Field{Name: "basis", Value: jcs.Text(who.Basis)}, jcs.Field{Name: "documents_checked", Value: jcs.Texts(seen)},
		jcs.Field{Name: "expires", Value: jcs.Text(record.FormatUTC(until))},
		jcs.Field{Name: "grantee", Value: jcs.Make(jcs.Field{Name: "secret_sha256", Value: jcs.Text(hex.EncodeToString(sum[:]))})},
		jcs.Field{Name: "purpose", Value: jcs.Text(who.Purpose)}, jcs.Field{Name: "types", Value: who.Scope(&rules.Governance.Rules)})
	if err := d.enterNow(c, "access.granted/1", subject, body); err != nil {
		return err
	}
	d.wrote(c.account, "shared with a buyer", v.Vehicle)
	view := shareView{car: v, Until: d.local(c.r.Context(), until),
		Address: strings.TrimSuffix(d.cfg.Cluster.Website, "/") + "/#" + v.Vehicle + "." + base64.RawURLEncoding.EncodeToString(key[:])}
	if view.QR, err = drawQR(view.Address); err != nil {
		return err
	}
	d.show(c, http.StatusOK, "share", frame{Title: "Let the buyer scan this", Place: "cars"}, view)
	return nil
}

// postStop ends a grant that this member has given.
func (d *Desk) postStop(c *call) error {
	subject, err := vehicleOf(c.r.PathValue("vin"))
	if err != nil {
		return errNoPage
	}
	if err := d.enterNow(c, "access.revoked/1", subject, jcs.Make(jcs.Field{Name: "grant", Value: jcs.Text(c.r.FormValue("grant"))})); err != nil {
		return err
	}
	vin := strings.TrimPrefix(subject, "vehicle/")
	d.wrote(c.account, "ended a grant to read", vin)
	c.to("/cars/" + c.r.PathValue("vin") + "#readers")
	return nil
}
