package auth

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/enrolment"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
)

// Requests lists the changes that are needed to make the keys and roles on the log match the desk's accounts.
func (a Admin) Requests(ctx context.Context) (*enrolment.File, error) {
	cfg := a.service.cfg
	file := &enrolment.File{Format: enrolment.Format, Origin: cfg.LogOrigin, Member: cfg.Member}
	return file, a.view(ctx, func(tx *store.Tx, host *client.MemberAnswer) error {
		if !isFromLog(host) {
			return fault.New("unreachable", "", "cannot fetch the member's keys from the log")
		}
		// Skip accounts that neither have nor need a key or role on the log. A desk may have very many such
		// accounts.
		signing := slices.DeleteFunc(slices.Clone(authz.Roles), func(r authz.Role) bool { return !r.Can(authz.SignRecords) })
		signing = append(signing, authz.PortalKey)
		actors := slices.Collect(maps.Keys(host.Roles))
		for _, key := range host.Keys {
			actors = append(actors, key.Actor)
		}
		accounts, err := store.All(tx, store.Column[int64], `
			SELECT id FROM accounts WHERE role IN (SELECT value FROM json_each(?))
			UNION SELECT id FROM accounts WHERE id IN (SELECT value FROM json_each(?)) ORDER BY id`,
			store.JSON(&signing), store.JSON(&actors))
		if err != nil {
			return err
		}
		for _, account := range accounts {
			change, err := a.service.pendingChange(tx, host, account)
			if err != nil {
				return err
			}
			if change.KeyRequest+change.GrantRole != "" || len(change.RevokeRoles)+len(change.RevokeKeys) > 0 {
				file.Changes = append(file.Changes, change)
			}
		}
		return nil
	})
}

func (s *Service) pendingChange(tx *store.Tx, host *client.MemberAnswer, account int64) (enrolment.Change, error) {
	change := enrolment.Change{Actor: strconv.FormatInt(account, 10)}
	user, err := loadUser(tx, account)
	if err != nil && !errors.Is(err, store.ErrNotFound) { // A closed account has no role and no key.
		return change, err
	}
	for _, role := range enrolment.Roles {
		// An administrator has every permission at the desk. Do not revoke log roles that were granted to an
		// administrator manually.
		switch held, needed := slices.Contains(host.Roles[change.Actor], role), role == user.Role.LogRole(); {
		case needed && !held && !user.KeyRevoked:
			change.GrantRole = role
		case held && !needed && user.Role != authz.Administrator:
			change.RevokeRoles = append(change.RevokeRoles, role)
		}
	}
	for _, key := range host.Keys {
		if err != nil && key.Actor == change.Actor && key.Use == keyfile.UseRecord && key.State == "live" {
			change.RevokeKeys = append(change.RevokeKeys, key.ID)
		}
	}
	if !setupOf(user, host).KeyMissing {
		return change, nil
	}
	seed, err := loadSeed(tx, account)
	if err != nil {
		return change, err
	}
	request, err := s.KeyRequestForSeed(account, seed)
	change.KeyRequest = string(request)
	return change, err
}
