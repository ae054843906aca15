package auth

import (
	"time"

	"github.com/go-webauthn/webauthn/webauthn"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// FullAccount is an account with its secrets.
type FullAccount struct {
	authz.Principal
	Email    string
	Closed   bool // if true, only the account number is stored
	Seed     Seed
	Password Password // zero if the account has none; the hash may be bcrypt
	Handle   []byte   // WebAuthn user handle; generated if empty
	Passkeys []webauthn.Credential
}

// ImportAccount stores an account of the given member without validating it.
func ImportAccount(tx *store.Tx, member string, a FullAccount) error {
	if a.Closed {
		return tx.Exec(`INSERT INTO accounts (id, closed) VALUES (?, 1)`, a.Account)
	}
	if len(a.Handle) == 0 {
		a.Handle = randomBytes(userHandleBytes)
	}
	// Earlier versions let Enrol create several accounts with one e-mail address. As in those versions, the address
	// belongs to the first of these accounts.
	email := normaliseEmail(a.Email)
	err := tx.Exec(`INSERT INTO accounts (id, name, email, role, approval_limit, vehicles, user_handle, client)
		VALUES (?, ?, nullif(?, (SELECT email FROM accounts WHERE email = ? AND client = ?)), ?, ?, ?, ?, ?)`,
		a.Account, a.Name, email, email, a.Client, a.Role, store.JSON(&a.Limit), store.JSON(&a.Vehicles), a.Handle, a.Client)
	if err != nil {
		return err
	}
	if a.Password.Hash != "" {
		if err := a.Password.store(tx, a.Account); err != nil {
			return err
		}
	}
	for _, credential := range a.Passkeys {
		if err := storePasskey(tx, a.Account, &credential, Passkey{}); err != nil {
			return err
		}
	}
	if a.Client != 0 {
		// A portal account needs no record key, because the shared portal key signs for it.
		return nil
	}
	return storeKey(tx, member, a.Account, a.Seed)
}

// ImportInvitation stores an invitation under the hexadecimal SHA-256 hash of its code.
func ImportInvitation(tx *store.Tx, codeHash string, in Invitation) error {
	if in.Account != 0 {
		// Omit the name, role and scope, because the existing account already stores them.
		in.Principal = authz.Principal{Account: in.Account, Client: in.Client}
	}
	return tx.Exec(`INSERT INTO invitations
		(code_hash, issued_by, account, name, role, approval_limit, vehicles, totp_secret, expires_at, client, email)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
		codeHash, in.IssuedBy, in.Account, in.Name, in.Role, store.JSON(&in.Limit), store.JSON(&in.Vehicles),
		tx.Seal(invitationLabel(codeHash), []byte(in.TOTPSecret)), in.Expires, in.Client, in.Email)
}

// ImportSession stores a session under the hexadecimal SHA-256 hash of its token, if the account is open.
func ImportSession(tx *store.Tx, tokenHash string, account int64, started, lastActive time.Time) error {
	return tx.Exec(`INSERT INTO sessions (token_hash, account, started_at, active_at)
		SELECT ?, id, ?, ? FROM accounts WHERE id = ? AND closed = 0`, tokenHash, started, lastActive, account)
}
