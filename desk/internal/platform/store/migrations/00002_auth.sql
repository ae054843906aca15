-- +goose Up

-- A closed account keeps only its ID, which records on the log refer to.
CREATE TABLE accounts (
    id             INTEGER PRIMARY KEY,
    name           TEXT NOT NULL DEFAULT '',
    email          TEXT,
    client         INTEGER NOT NULL DEFAULT 0, -- the customer to which a portal account belongs
    role           TEXT NOT NULL DEFAULT '',
    approval_limit TEXT, -- scalar.Amount as JSON
    vehicles       TEXT, -- JSON object: vehicle ID to the time of its assignment
    language       TEXT NOT NULL DEFAULT '',
    revision       INTEGER NOT NULL DEFAULT 1,
    closed         INTEGER NOT NULL DEFAULT 0,
    key_seed       BLOB, -- sealed
    public_key     TEXT UNIQUE,
    key_revoked    INTEGER NOT NULL DEFAULT 0, -- as last reported by the log
    user_handle    BLOB UNIQUE -- identifies the account to WebAuthn authenticators
) STRICT;
CREATE UNIQUE INDEX accounts_by_email ON accounts (email, (client <> 0));
CREATE INDEX accounts_closed ON accounts (id) WHERE closed = 1;
CREATE INDEX accounts_open ON accounts (client, id) WHERE closed = 0;
CREATE INDEX accounts_by_role ON accounts (role, client);

CREATE TABLE passwords (
    account     INTEGER PRIMARY KEY REFERENCES accounts,
    hash        TEXT NOT NULL,
    totp_secret BLOB NOT NULL, -- sealed
    totp_step   INTEGER NOT NULL -- time step of the last code used
) STRICT;

CREATE TABLE passkeys (
    id            INTEGER PRIMARY KEY AUTOINCREMENT,
    account       INTEGER NOT NULL REFERENCES accounts,
    credential_id BLOB NOT NULL UNIQUE,
    credential    TEXT NOT NULL, -- webauthn.Credential as JSON
    label         TEXT NOT NULL,
    created_at    INTEGER NOT NULL,
    used_at       INTEGER NOT NULL DEFAULT 0
) STRICT;
CREATE INDEX passkeys_by_account ON passkeys (account);

CREATE TABLE sso_identities (
    account INTEGER PRIMARY KEY REFERENCES accounts,
    issuer  TEXT NOT NULL,
    subject TEXT NOT NULL,
    UNIQUE (issuer, subject)
) STRICT;

CREATE TABLE sessions (
    token_hash TEXT PRIMARY KEY,
    account    INTEGER NOT NULL REFERENCES accounts,
    started_at INTEGER NOT NULL,
    active_at  INTEGER NOT NULL
) STRICT;
CREATE INDEX sessions_by_account ON sessions (account);
CREATE INDEX sessions_by_activity ON sessions (active_at);

CREATE TABLE invitations (
    id             INTEGER PRIMARY KEY AUTOINCREMENT,
    code_hash      TEXT NOT NULL UNIQUE,
    issued_by      INTEGER NOT NULL, -- 0 for the operator, or if unknown
    account        INTEGER NOT NULL, -- the account being reset; 0 for a new account
    client         INTEGER NOT NULL DEFAULT 0,
    email          TEXT NOT NULL DEFAULT '', -- suggested for a new account
    name           TEXT NOT NULL,
    role           TEXT NOT NULL,
    approval_limit TEXT,
    vehicles       TEXT,
    totp_secret    BLOB NOT NULL, -- sealed
    expires_at     INTEGER NOT NULL
) STRICT;

-- Addresses without an account are counted too, so that throttling does not reveal which addresses have one.
CREATE TABLE sign_in_failures (
    email_hash  TEXT PRIMARY KEY,
    has_account INTEGER NOT NULL,
    failures    INTEGER NOT NULL,
    failed_at   INTEGER NOT NULL
) STRICT;
CREATE INDEX sign_in_failures_unknown ON sign_in_failures (failed_at) WHERE has_account = 0;
