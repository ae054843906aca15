package auth

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// throttleKey returns the key under which failed sign-ins for an e-mail address are counted. Keys for the portal
// have a prefix, so that visitors to the portal cannot lock staff out. No address can imitate the prefix, because
// addresses are converted to lower case and the prefix is not.
func throttleKey(portal bool, email string) string {
	if portal {
		return portalThrottlePrefix + email
	}
	return email
}

const portalThrottlePrefix = "PORTAL "

func (u User) throttleKey() string { return throttleKey(u.Client != 0, u.Email) }

// serves reports whether an account or invitation belongs to the site that this Service manages, which is either the
// portal or the staff site.
func (s *Service) serves(p authz.Principal) bool { return s.cfg.Portal == (p.Client != 0) }

// PortalUser returns an open portal account with its client's vehicles, or store.ErrNotFound.
func PortalUser(tx *store.Tx, account int64) (User, error) {
	user, err := store.One(tx, scanUser, selectUser+`id = ? AND client <> 0`, account)
	if err != nil {
		return User{}, err
	}
	if err := user.loadVehicles(tx); err != nil {
		return User{}, err
	}
	user.Signer, err = portalKeyAccount(tx)
	return user, err
}

// loadVehicles runs for every request. It reads the vehicles as one text, because a row for each vehicle of a large
// fleet takes three times as long.
func (u *User) loadVehicles(tx *store.Tx) error {
	text, err := store.Value[string](tx, `SELECT coalesce(group_concat(concat_ws(x'0a', vin, since, owned_from), x'0a'), '')
		FROM client_vehicles WHERE customer = ?`, u.Client)
	fields := strings.Split(text, "\n")
	if text == "" {
		fields = nil
	}
	u.Vehicles, u.OwnedFrom = make(map[string]time.Time, len(fields)/3), make(map[string]time.Time, len(fields)/3)
	for row := range slices.Chunk(fields, 3) {
		since, sinceErr := strconv.ParseInt(row[1], 10, 64)
		ownedFrom, ownedErr := strconv.ParseInt(row[2], 10, 64)
		err = cmp.Or(err, sinceErr, ownedErr)
		u.Vehicles[row[0]], u.OwnedFrom[row[0]] = store.Time(since), store.Time(ownedFrom)
	}
	return err
}

// UsersOf returns the open accounts of a client, without their vehicles.
func UsersOf(tx *store.Tx, client int64) ([]User, error) {
	return store.All(tx, scanUser, selectUser+`client = ? AND client <> 0 ORDER BY id`, client)
}

// portalKeyAccount returns the account whose key signs records for portal users. It returns 0 if no such account has
// a usable key.
func portalKeyAccount(tx *store.Tx) (int64, error) {
	return store.Value[int64](tx,
		`SELECT coalesce(min(id), 0) FROM accounts WHERE role = ? AND key_revoked = 0`, authz.PortalKey)
}

// PortalKey reports whether the log has registered the key that signs for portal users. It creates that key if there
// is none, or if the log has revoked it.
func (s *Service) PortalKey(ctx context.Context) (setup Setup, err error) {
	host := s.currentHost(ctx)
	if err := s.applyRevocations(ctx, host); err != nil {
		return Setup{}, err
	}
	err = s.db.Update(ctx, func(tx *store.Tx) error {
		number, err := portalKeyAccount(tx)
		if err == nil && number == 0 {
			if number, err = nextAccountNumber(tx, host); err != nil {
				return err
			}
			err = errors.Join(
				tx.Exec(`INSERT INTO accounts (id, name, role) VALUES (?, 'Portal', ?)`, number, authz.PortalKey),
				storeKey(tx, s.cfg.Member, number, Seed(randomBytes(certs.SeedSize))),
			)
		}
		if err != nil {
			return err
		}
		user, err := loadUser(tx, number)
		setup = setupOf(user, host)
		return err
	})
	return setup, err
}

// ForClient returns an Admin that manages the accounts of one client. Both staff and the client's own administrators
// use it. Call ForClient only on the portal's Service.
func (s *Service) ForClient(p authz.Principal, client int64) Admin {
	return Admin{service: s, principal: p, client: client}
}

// permits reports whether a user may manage the accounts in this Admin's scope.
func (a Admin) permits(p authz.Principal) bool {
	if !a.service.cfg.Portal {
		return p.Can(authz.ManageAccounts)
	}
	return a.client != 0 && (p.Can(authz.ManagePortal) || p.Can(authz.ManageClient) && p.Client == a.client)
}

// load returns an account in this Admin's scope, or store.ErrNotFound.
func (a Admin) load(tx *store.Tx, account int64) (User, error) {
	return store.One(tx, scanUser, selectUser+`id = ? AND client = ? AND role <> ?`, account, a.client, authz.PortalKey)
}

// rolesOf lists the roles that a client's accounts can have. Client 0 stands for the staff site.
func rolesOf(tx *store.Tx, client int64) ([]authz.Role, error) {
	if client == 0 {
		return authz.AssignableRoles(), nil
	}
	company, err := store.Value[bool](tx, `SELECT kind = 'company' FROM clients WHERE customer = ?`, client)
	if company {
		return authz.CompanyRoles, err
	}
	return []authz.Role{authz.Owner}, err
}

// CloseClient closes all accounts of a client and deletes its invitations. The caller checks the permission.
func CloseClient(tx *store.Tx, client int64) error {
	users, err := UsersOf(tx, client)
	if err != nil {
		return err
	}
	for _, user := range users {
		if err := closeAccount(tx, 0, user); err != nil {
			return err
		}
	}
	return tx.Exec(`DELETE FROM invitations WHERE client = ? AND client <> 0`, client)
}

// Leave closes a portal user's own account, unless the company would be left with too few administrators.
func (s *Service) Leave(ctx context.Context, p authz.Principal) error {
	if err := p.Require(authz.UsePortal); err != nil {
		return err
	}
	return s.db.Update(ctx, func(tx *store.Tx) error {
		user, err := loadUser(tx, p.Account)
		if err != nil {
			return err
		}
		if err := checkAdministratorsRemain(tx, user); err != nil {
			return err
		}
		return closeAccount(tx, p.Account, user)
	})
}
