package app_test

import (
	"net/url"
	"slices"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/enrolment"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/verify/governance"
)

func TestOneFileRegistersAllKeysAndRoles(t *testing.T) {
	t.Parallel()
	d := desktest.StartLog(t).Desk(desktest.Manufacturer)
	var users []*desktest.User
	for _, role := range authz.Roles {
		users = append(users, d.AddUser(authz.Principal{Name: "Odile", Role: role}))
	}
	admin, support := users[len(users)-1], users[slices.Index(authz.Roles, authz.Support)]
	download := func() *enrolment.File {
		file, err := enrolment.Parse([]byte(admin.Get("/people/requests").Lacks("Odile").HTML))
		desktest.Must(t, err)
		return file
	}
	register := func(file *enrolment.File, wantRecords int) {
		t.Helper()
		a := administrationOf(t, d)
		if desktest.Must(t, file.Apply(a)); len(a.Notes) != wantRecords {
			t.Fatalf("the file gives %q, want %d records", a.Said, wantRecords)
		}
		if wantRecords > 0 {
			_, err := d.Cluster.As(d.Config.Member).SubmitAgain(t.Context(), a.Notes...)
			desktest.Must(t, err)
		}
		if left := download().Changes; len(left) > 0 {
			t.Fatalf("still pending: %+v", left)
		}
	}
	file := download()
	keys := d.Log.Host(t.Context()).Keys
	for name, change := range map[string]enrolment.Change{
		"an administrator":       {Actor: "chief", GrantRole: "support"},
		"the administrator role": {Actor: "1", GrantRole: "administrator"},
		"the member's own key":   {Actor: "1", RevokeKeys: []string{keys[0].ID}},
		"another account's key":  {Actor: "99", KeyRequest: file.Changes[0].KeyRequest},
	} {
		edited := *file
		edited.Changes = []enrolment.Change{change}
		if err := edited.Apply(administrationOf(t, d)); fault.Code(err) != "request_other" {
			t.Errorf("a request for %s: %v", name, err)
		}
	}
	register(file, len(file.Changes)+len(enrolment.Roles))
	register(file, 0)
	enterRecord(support, "required-software", "", "ecu", "VCM", "version", "5B")

	admin.Post("/people/"+support.Actor(), url.Values{"act": {"close"}})
	register(download(), 2) // the key and the role
}

// administrationOf prepares to sign as the administrator of a desk's member.
func administrationOf(t *testing.T, d *desktest.Desk) *proposal.Administration {
	t.Helper()
	member := d.Config.Member
	key, err := keyfile.ReadKeyFile(d.Cluster.Config().KeyPath(member+"/chief", keyfile.UseAdmin), nil)
	desktest.Must(t, err)
	a := &proposal.Administration{Actor: "chief", Now: d.Cluster.Now}
	a.Signer, err = key.Signer()
	desktest.Must(t, err)
	node := d.Cluster.As(member)
	rules, err := node.Governance(t.Context(), true)
	desktest.Must(t, err)
	own, err := node.Member(t.Context(), member, true)
	desktest.Must(t, err)
	var entries []governance.Entry
	for _, e := range slices.Concat(rules.History, own.History) {
		entries = append(entries, governance.Entry{Index: e.Index, Time: e.Time, Note: []byte(e.Note)})
	}
	a.State, err = governance.Replay(rules.Origin, entries, node.Address)
	desktest.Must(t, err)
	a.Member, err = a.State.Member(member)
	desktest.Must(t, err)
	return a
}
