package auth

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record/jcs"
)

// Seed is the secret from which an account's record key is derived.
type Seed = [certs.SeedSize]byte

func seedLabel(account int64) string { return fmt.Sprintf("accounts.key_seed/%d", account) }

func recordKey(member string, seed Seed) *keyfile.Key {
	return &keyfile.Key{Use: keyfile.UseRecord, Name: member, Seed: seed}
}

func storeKey(tx *store.Tx, member string, account int64, seed Seed) error {
	public, err := recordKey(member, seed).Public()
	if err != nil {
		return err
	}
	return tx.Exec(`UPDATE accounts SET key_seed = ?, public_key = ?, key_revoked = 0 WHERE id = ?`,
		tx.Seal(seedLabel(account), seed[:]), public, account)
}

func loadSeed(tx *store.Tx, account int64) (Seed, error) {
	sealed, err := store.Value[[]byte](tx, `SELECT key_seed FROM accounts WHERE id = ? AND closed = 0 AND client = 0`,
		account)
	if err != nil {
		return Seed{}, err
	}
	seed, err := tx.Unseal(seedLabel(account), sealed)
	if err != nil {
		return Seed{}, err
	}
	return Seed(seed), nil
}

// Signer returns the record key of an open account, or store.ErrNotFound.
func (s *Service) Signer(tx *store.Tx, account int64) (certs.Signer, error) {
	seed, err := loadSeed(tx, account)
	if err != nil {
		return nil, err
	}
	return recordKey(s.cfg.Member, seed).Signer()
}

// KeyRequest returns the file with which the member's administrator registers an account's record key on the log.
func (s *Service) KeyRequest(ctx context.Context, p authz.Principal, account int64) ([]byte, error) {
	own := account == p.Account && p.Can(authz.SignRecords)
	if !own && !p.Can(authz.ManageAccounts) {
		return nil, authz.ErrForbidden
	}
	seed, err := store.Read(ctx, s.db, func(tx *store.Tx) (Seed, error) { return loadSeed(tx, account) })
	if err != nil {
		return nil, err
	}
	return s.KeyRequestForSeed(account, seed)
}

// KeyRequestForSeed is like KeyRequest for a caller that already holds the key.
func (s *Service) KeyRequestForSeed(account int64, seed Seed) ([]byte, error) {
	request := &cluster.Request{Kind: cluster.AskKey, Name: s.cfg.Member, Origin: s.cfg.LogOrigin, Details: jcs.Make()}
	if err := request.Add(recordKey(s.cfg.Member, seed), strconv.FormatInt(account, 10), jcs.Value{}); err != nil {
		return nil, err
	}
	return request.Bytes(), request.Check()
}

// Setup lists the steps that remain before an account is fully usable.
type Setup struct {
	Account     int64
	Member      string
	Own         bool   // whether this is the signed-in user's own account
	KeyMissing  bool   // the log has not registered the record key
	KeyID       string // ID of the registered record key
	RoleMissing string // role that the account needs but does not yet have on the log; may be empty
	NoPasskey   bool
}

// Setup returns the remaining steps for the signed-in user.
func (s *Service) Setup(ctx context.Context, p authz.Principal) (Setup, error) {
	user, err := s.Profile(ctx, p)
	if err != nil {
		return Setup{}, err
	}
	setup := setupOf(user, s.cfg.Directory.Host(ctx))
	if setup.KeyMissing || setup.RoleMissing != "" {
		// Check again with current data, because the step may have been completed since the cache was filled.
		setup = setupOf(user, s.currentHost(ctx))
	}
	setup.Own = true
	return setup, nil
}

func setupOf(user User, host *client.MemberAnswer) Setup {
	setup := Setup{Account: user.Account, Member: host.Name, NoPasskey: user.Passkeys == 0 && !user.HasSSO}
	for _, key := range host.Keys {
		if key.Public == user.publicKey {
			setup.KeyID = key.ID
		}
	}
	if !user.Can(authz.SignRecords) || user.Client != 0 || !isFromLog(host) {
		return setup
	}
	setup.KeyMissing = setup.KeyID == ""
	if role := user.Role.LogRole(); !setup.KeyMissing && !slices.Contains(host.Roles[user.Actor()], role) {
		setup.RoleMissing = role
	}
	return setup
}

// isFromLog reports whether the description of the member that hosts the desk came from the log. Until a node has
// responded, the description comes from the cluster file instead.
func isFromLog(host *client.MemberAnswer) bool { return len(host.Keys) > 0 }

// currentHost fetches the host member's description. It falls back to the cached description, so that staff can
// still sign in during an outage.
func (s *Service) currentHost(ctx context.Context) *client.MemberAnswer {
	if !s.cfg.Directory.Offline() {
		_ = s.cfg.Directory.RefreshMembers(ctx)
	}
	return s.cfg.Directory.Host(ctx)
}

// applyRevocations blocks the accounts whose keys the log has revoked. It leaves their credentials in place, so that a
// false report from one node does no lasting damage.
func (s *Service) applyRevocations(ctx context.Context, host *client.MemberAnswer) error {
	if !isFromLog(host) || s.applied.Load() == host {
		return nil
	}
	return s.db.Update(ctx, func(tx *store.Tx) error {
		tx.AfterCommit(func() { s.applied.Store(host) })
		for _, key := range host.Keys {
			if err := setKeyRevoked(tx, key.Public, key.State != "live"); err != nil {
				return err
			}
		}
		return nil
	})
}

func setKeyRevoked(tx *store.Tx, publicKey string, revoked bool) error {
	user, err := store.One(tx, scanUser, selectUser+`public_key = ? AND key_revoked <> ?`, publicKey, revoked)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	err = tx.Exec(`UPDATE accounts SET key_revoked = ? WHERE id = ?`, revoked, user.Account)
	if err != nil || !revoked {
		return err
	}
	return errors.Join(
		endSessions(tx, user.Account),
		tx.Exec(`DELETE FROM invitations WHERE ? IN (account, issued_by)`, user.Account),
		recordEvent(tx, 0, "account.blocked", user.Account, ""),
	)
}

// firstRandomNumber is the lowest randomly assigned account number. Sequential numbers stay below it.
const firstRandomNumber = 100_000_000

// nextAccountNumber returns a number that neither the desk nor the log has used. If no node has responded since the
// desk started, it picks a random number. The next sequential number would be unsafe in that case: if the database
// was restored from a backup, that number may already be in use on the log.
func nextAccountNumber(tx *store.Tx, host *client.MemberAnswer) (int64, error) {
	last, err := store.Value[int64](tx, `SELECT coalesce(max(id), 0) FROM accounts WHERE id < ?`, firstRandomNumber)
	if err != nil {
		return 0, err
	}
	if last > 0 && !isFromLog(host) {
		return firstRandomNumber + rand.Int64N(9*firstRandomNumber), nil
	}
	for number := last + 1; ; number++ {
		actor := strconv.FormatInt(number, 10)
		hasKey := slices.ContainsFunc(host.Keys, func(k client.KeyAnswer) bool { return k.Actor == actor })
		if !hasKey && len(host.Roles[actor]) == 0 {
			return number, nil
		}
	}
}
