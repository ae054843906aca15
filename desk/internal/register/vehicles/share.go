package vehicles

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/access"
)

// linkLifetime is how long a buyer's link works.
const linkLifetime = 14 * 24 * time.Hour

// OwnershipProofs lists the documents that staff can check to confirm that the person requesting a link owns the
// vehicle.
var OwnershipProofs = []form.Option{
	{Value: "registration", Label: i18n.M("share.proof.registration")},
	{Value: "identity", Label: i18n.M("share.proof.identity")},
	{Value: "contract", Label: i18n.M("share.proof.contract")},
}

// Readers lists the grants that are in force for a vehicle, and the members that have read its history without a
// grant.
type Readers struct {
	Grants []Grant
	Ended  []Grant // grants that have ended, but were used during the current ownership
	Reads  []Read  // the latest read by each member, newest first

	// Warnings reports the grants, links and sales that a dealer recorded with no sign that it ever saw the vehicle.
	Warnings []form.Fact
}

// Grant is a right to read a vehicle.
type Grant struct {
	Leaf      string
	Grantee   string // legal name; empty for a link
	Expires   time.Time
	LastUsed  time.Time // zero if never
	Revocable bool
}

// Read describes a member's access to the history without a grant.
type Read struct {
	Member string // legal name
	At     time.Time
}

func (s *Service) readers(ctx context.Context, by authz.Principal, history *readmodel.History) (readers Readers) {
	response := history.Response
	list := access.Of(response.Subject, response.Size, response.ReadsSince, history.Results, s.cfg.DB.Now())
	soldAt := OwnedFrom(by, history)
	for _, g := range list.Grants {
		grant := Grant{
			Leaf: g.Grant, Grantee: s.cfg.Log.Member(ctx, g.Member).LegalName, Expires: parseTime(g.Expires),
			Revocable: g.By == s.cfg.Log.Name() && by.Can(authz.ShareVehicles) && (by.Role.IsStaff() || g.Member == ""),
		}
		if len(g.Used) > 0 {
			grant.LastUsed = parseTime(g.Used[len(g.Used)-1].Time)
		}
		if g.State == "in_force" {
			readers.Grants = append(readers.Grants, grant)
		} else if grant.LastUsed.After(soldAt) {
			readers.Ended = append(readers.Ended, grant)
		}
	}
	listed := map[string]bool{}
	for _, read := range slices.Backward(list.Reads) {
		if at := parseTime(read.Time); !listed[read.Member] && (by.Role.IsStaff() || at.After(soldAt)) {
			listed[read.Member] = true
			readers.Reads = append(readers.Reads, Read{Member: s.cfg.Log.Member(ctx, read.Member).LegalName, At: at})
		}
	}
	for _, unattended := range response.Unattended {
		dealer := s.cfg.Log.Member(ctx, unattended.Member).LegalName
		warning := i18n.M("readers.unattended.grant", "dealer", dealer)
		if unattended.Kind == "sale" {
			warning = i18n.M("readers.unattended.sale", "dealer", dealer)
		}
		readers.Warnings = append(readers.Warnings, form.Fact{Tone: "warn", Text: warning})
	}
	return readers
}

// parseTime reads a time that package access has formatted.
func parseTime(text string) time.Time {
	t, _ := time.Parse(time.RFC3339Nano, text)
	return t
}

// Link is a buyer's link. Its secret is not stored, so it can be shown only once.
type Link struct {
	VIN     string
	Title   string
	URL     string
	Expires time.Time
	Pending bool // the log has not acknowledged the grant yet
}

// NewLink generates the secret for an access link. It returns the link's URL, and the value for the "grantee" field
// of the grant record.
func NewLink(website, vin string) (address string, grantee jcs.Value) {
	secret := make([]byte, 32)
	rand.Read(secret)
	address = strings.TrimSuffix(website, "/") + "/#" + vin + "." + base64.RawURLEncoding.EncodeToString(secret)
	return address, jcs.Make().With("secret_sha256", jcs.Text(verify.Hex(sha256.Sum256(secret))))
}

// shareable reports whether a buyer's link can be created for a vehicle. Classic vehicles are excluded, because they
// have no access history.
func (s *Service) shareable(vin string) bool {
	return s.cfg.Website != "" && !strings.HasPrefix(vin, "short/")
}

// Share creates a link for a buyer. The last argument lists the ownership documents that the user has checked, as
// values from OwnershipProofs.
func (s *Service) Share(ctx context.Context, by authz.Principal, vin string, checked []string) (*Link, error) {
	if err := by.RequireVehicle(authz.ShareVehicles, vin); err != nil {
		return nil, err
	}
	var proofs []string
	for _, option := range OwnershipProofs {
		if slices.Contains(checked, option.Value) {
			proofs = append(proofs, option.Value)
		}
	}
	if len(proofs) == 0 {
		return nil, form.Errors{"paper": i18n.M("share.proof.missing")}
	}
	history, err := s.open(ctx, by, vin, s.cfg.Model.History)
	if err != nil {
		return nil, err
	}
	if err := CheckSigning(by, history, s.cfg.DB.Now()); err != nil {
		return nil, err
	}
	rules, err := s.CurrentRules(ctx)
	if err != nil {
		return nil, err
	}
	address, grantee := NewLink(s.cfg.Website, vin)
	link := &Link{VIN: vin, Title: history.Title(), Expires: s.cfg.DB.Now().Add(linkLifetime), URL: address}
	forBuyer := access.Readers[0]
	body := jcs.Make().
		With("basis", jcs.Text(forBuyer.Basis)).
		With("documents_checked", jcs.Texts(proofs)).
		With("expires", jcs.Text(record.FormatUTC(link.Expires))).
		With("grantee", grantee).
		With("purpose", jcs.Text(forBuyer.Purpose)).
		With("types", forBuyer.Scope(rules))
	link.Pending, err = s.send(ctx, by, "vehicle.shared", submit.Entry{Type: rectype.AccessGranted, Vehicle: vin, Body: body})
	return link, err
}

// Revoke ends a grant that the member has given. It reports whether the revocation is still queued.
func (s *Service) Revoke(ctx context.Context, by authz.Principal, vin, grant string) (pending bool, err error) {
	if err := by.RequireVehicle(authz.ShareVehicles, vin); err != nil {
		return false, err
	}
	if err := s.checkRevocable(ctx, by, vin, grant); err != nil {
		return false, err
	}
	body := jcs.Make().With("grant", jcs.Text(grant))
	return s.send(ctx, by, "vehicle.grant_revoked", submit.Entry{Type: rectype.AccessRevoked, Vehicle: vin, Body: body})
}

// CurrentRules returns the verified rules of the log, which determine the record types that a buyer may read.
func (s *Service) CurrentRules(ctx context.Context) (*verify.Rules, error) {
	proof, err := logclient.Call(ctx, s.cfg.Log, func(ctx context.Context, node *client.Client) ([]byte, error) {
		return node.GovernanceProof(ctx)
	})
	if err != nil {
		return nil, err
	}
	policy, err := s.cfg.Log.Policy()
	if err != nil {
		return nil, err
	}
	report := verify.Verify(proof, verify.Options{Policy: policy, Now: s.cfg.DB.Now(), Subject: record.Governance})
	if report.Failure != nil {
		return nil, report.Failure
	}
	return &report.Governance.Rules, nil
}

// send submits a record. If the log refuses it, send reports the error and discards the record, because it contains
// no user input to preserve.
func (s *Service) send(
	ctx context.Context, by authz.Principal, action string, entry submit.Entry,
) (pending bool, err error) {
	change := submit.Change{
		FormID: drafts.NewID(s.cfg.DB.Now()), By: by, Path: Path(entry.Vehicle),
		Action: action, Subject: record.VehicleSubject(entry.Vehicle),
	}
	err = s.cfg.Submit.Commit(ctx, change, func(w *submit.Writer) error {
		_, err := w.Sign(entry)
		return err
	})
	if err != nil {
		return false, err
	}
	outcome, err := s.cfg.Submit.Await(ctx, change.FormID)
	if err == nil && outcome.Has(submit.Refused) {
		err = s.cfg.DB.Update(ctx, func(tx *store.Tx) error { return submit.Discard(tx, change.FormID) })
	}
	return outcome.Has(submit.Pending), cmp.Or(err, outcome.Err())
}
