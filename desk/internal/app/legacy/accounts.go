package legacy

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
)

// principal converts a role and scope from the old format. That format did not record when each vehicle was
// assigned, so the caller supplies the time.
func (a access) principal(account int64, assigned time.Time) authz.Principal {
	p := authz.Principal{Account: account, Name: a.Name, Role: a.Role, Vehicles: map[string]time.Time{}}
	if limit, ok := scalar.ParseAmount(a.Limit, ""); ok {
		p.Limit = &limit
	}
	for _, vehicle := range a.Cars {
		p.Vehicles[vehicle] = assigned
	}
	return p
}

// account converts an account. A customer's vehicles count as assigned at the time of the customer's first action,
// so that any later sale ends the customer's access.
func (c *converter) account(_ string, a account) error {
	return auth.ImportAccount(c.tx, c.member, auth.FullAccount{
		Principal: a.principal(a.No, c.firstSeen[a.No]),
		Email:     a.Email, Closed: a.Gone, Seed: a.Seed, Handle: a.Handle, Passkeys: a.Passkeys,
		Password: auth.Password{Hash: string(a.Password), TOTPSecret: a.Secret, TOTPStep: a.Step},
	})
}

// invitation migrates an unexpired invitation. It drops the invitation if any account has been closed since the
// invitation was issued. The old format did not record the issuer, so the user of the closed account may have issued
// the invitation and may still have its link.
func (c *converter) invitation(codeHash string, in invitation) error {
	issued := in.Ends.Add(-auth.InvitationLifetime)
	if in.Ends.Before(c.tx.Now()) || issued.Before(c.lastClosure) {
		return nil
	}
	return auth.ImportInvitation(c.tx, codeHash, auth.Invitation{
		Principal: in.principal(in.Account, issued), Expires: in.Ends, TOTPSecret: in.Secret,
	})
}

func (c *converter) session(tokenHash string, s session) error {
	return auth.ImportSession(c.tx, tokenHash, s.Account, s.Began, s.Seen)
}

// actions maps the fixed phrases of the old audit trail to action codes. Other phrases are retained as they are.
var actions = map[string]string{
	"signed in":             "account.signed_in",
	"signed out":            "account.signed_out",
	"made their account":    "account.created",
	"added a passkey":       "account.passkey_added",
	"invited":               "account.invited",
	"closed account":        "account.closed",
	"took a car in":         "visit.checked_in",
	"put a mileage right":   "visit.mileage_corrected",
	"saved the proof file":  "vehicle.proof_saved",
	"opened the report":     "vehicle.report_opened",
	"shared with a buyer":   "vehicle.shared",
	"ended a grant to read": "vehicle.grant_revoked",
}

// auditEvent converts an audit event, omitting the personal names that the old format stored in each event.
func (c *converter) auditEvent(_ string, old auditEvent) error {
	event := audit.Event{At: old.At, Account: old.Account, Action: cmp.Or(actions[old.What], old.What)}
	number, _, _ := strings.Cut(old.About, " ")
	if vehicle, err := authz.VehicleID(old.About); err == nil && vehicle == old.About {
		event.Subject = record.VehicleSubject(vehicle)
	} else if _, err := strconv.Atoi(number); err == nil {
		event.Subject = "account/" + number
	}
	if c.firstSeen[old.Account].IsZero() {
		c.firstSeen[old.Account] = old.At
	}
	if event.Action == "account.closed" {
		c.lastClosure = old.At
	}
	return audit.Record(c.tx, event)
}
