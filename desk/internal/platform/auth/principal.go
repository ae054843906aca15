package auth

import (
	"cmp"
	"context"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Principal returns the current permissions and scope of an account. It returns store.ErrNotFound unless the account
// may sign in to this site. It checks no credentials, so the caller must already have authenticated the user.
func (s *Service) Principal(ctx context.Context, account int64) (authz.Principal, error) {
	if err := s.applyRevocations(ctx, s.cfg.Directory.Host(ctx)); err != nil {
		return authz.Principal{}, err
	}
	return store.Read(ctx, s.db, func(tx *store.Tx) (authz.Principal, error) {
		user, err := loadUser(tx, account)
		if err == nil && user.Client != 0 {
			user, err = PortalUser(tx, account)
		}
		if err != nil || user.KeyRevoked || !s.serves(user.Principal) {
			return authz.Principal{}, cmp.Or(err, store.ErrNotFound)
		}
		return user.Principal, nil
	})
}
