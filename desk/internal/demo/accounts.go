package demo

import (
	"crypto/rand"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// hireStaff creates the accounts of all staff roles.
func hireStaff(w *world) {
	for _, r := range roles {
		if w.err == nil && r.role.IsStaff() {
			w.register(w.join(r.ID, 0))
		}
	}
}

// inviteColleagues adds two accounts whose keys are not yet registered, so that the administrator has a task to
// complete.
func inviteColleagues(w *world) {
	w.today(func() {
		w.addAccount(garage, authz.Principal{Name: "Apprentice", Role: authz.Workshop})
		w.addAccount(garage, authz.Principal{Name: "Deputy manager", Role: authz.Administrator})
	})
}

// join creates the account for one of the demo's roles. Pass 0 as the client ID for a staff account.
func (w *world) join(id string, client int64) user {
	r := roles[slices.IndexFunc(roles, func(r role) bool { return r.ID == id })]
	w.users[id] = w.addAccount(r.member, authz.Principal{Name: i18n.M("demo." + id).String(), Role: r.role, Client: client})
	return w.users[id]
}

// addAccount creates an account whose password cannot be used.
func (w *world) addAccount(member string, p authz.Principal) user {
	d := w.desks[member]
	w.check(d.DB.Update(w.ctx, func(tx *store.Tx) (err error) {
		if p.Account, err = store.Value[int64](tx, "SELECT coalesce(max(id), 0) + 1 FROM accounts"); err != nil {
			return err
		}
		account := auth.FullAccount{Principal: p, Email: "user" + p.Actor() + "@demo.example"}
		account.Password.Hash = "unusable"
		rand.Read(account.Seed[:])
		if err := auth.ImportAccount(tx, member, account); err != nil || p.Client == 0 {
			return err
		}
		withVehicles, err := auth.PortalUser(tx, p.Account)
		p = withVehicles.Principal
		return err
	}))
	if p.Client != 0 { // no mail is sent while the clock is in the past, so it would expire; see useOutside
		w.check(d.Notify.Subscribe(w.ctx, p, nil))
	}
	return user{Principal: p, desk: d}
}

// register puts a staff account's key and role on the log.
func (w *world) register(u user) {
	if !u.Can(authz.SignRecords) {
		return
	}
	request, err := u.desk.Auth.KeyRequest(w.ctx, u.Principal, u.Account)
	if w.check(err) && w.addKey(request) && u.Role.LogRole() != "" {
		w.submit(func() error { return w.log.GrantRole(w.ctx, u.desk.Log.Name(), u.Actor(), u.Role.LogRole()) })
	}
}

func (w *world) addKey(request []byte) bool {
	return w.submit(func() error { return w.log.AddKey(w.ctx, request) })
}
