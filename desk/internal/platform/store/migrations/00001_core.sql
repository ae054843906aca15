-- +goose Up

CREATE TABLE settings (
    name  TEXT PRIMARY KEY,
    value TEXT NOT NULL
) STRICT;

CREATE TABLE jobs (
    id         INTEGER PRIMARY KEY,
    kind       TEXT NOT NULL,
    key        TEXT NOT NULL,
    generation INTEGER NOT NULL DEFAULT 0, -- incremented when the job is enqueued again
    created_at INTEGER NOT NULL,
    run_at     INTEGER NOT NULL DEFAULT 0,
    attempts   INTEGER NOT NULL DEFAULT 0,
    failed     INTEGER NOT NULL DEFAULT 0,
    last_error TEXT NOT NULL DEFAULT '',
    UNIQUE (kind, key)
) STRICT;
CREATE INDEX jobs_due ON jobs (kind, failed, run_at, id);

CREATE TABLE audit_events (
    id      INTEGER PRIMARY KEY,
    at      INTEGER NOT NULL,
    account INTEGER NOT NULL,
    action  TEXT NOT NULL,
    subject TEXT NOT NULL,
    detail  TEXT NOT NULL
) STRICT;

-- Form input that is not on the log yet.
CREATE TABLE drafts (
    form_id    TEXT PRIMARY KEY,
    account    INTEGER NOT NULL,
    path       TEXT NOT NULL,
    vehicle    TEXT NOT NULL,
    fields     TEXT NOT NULL,
    revision   INTEGER NOT NULL DEFAULT 1,
    editor     TEXT NOT NULL DEFAULT '', -- identifies the page that wrote this revision
    updated_at INTEGER NOT NULL
) STRICT;
CREATE INDEX drafts_by_account ON drafts (account, form_id);
CREATE INDEX drafts_by_vehicle ON drafts (vehicle);

-- One row per committed form. The primary key is the idempotency key.
CREATE TABLE submissions (
    form_id     TEXT PRIMARY KEY,
    account     INTEGER NOT NULL,
    path        TEXT NOT NULL,
    fingerprint TEXT NOT NULL
) STRICT, WITHOUT ROWID;

-- Every record that the desk has signed, in signing order.
CREATE TABLE records (
    id        INTEGER PRIMARY KEY,
    leaf      TEXT NOT NULL UNIQUE,
    form_id   TEXT NOT NULL REFERENCES submissions,
    account   INTEGER NOT NULL,
    type      TEXT NOT NULL,
    vehicle   TEXT NOT NULL,
    signed_at INTEGER NOT NULL,
    state     TEXT NOT NULL CHECK (state IN ('pending', 'accepted', 'refused')),
    log_index INTEGER,
    refusal   TEXT, -- the log's error response, as JSON
    note      BLOB NOT NULL
) STRICT;
CREATE INDEX records_by_form ON records (form_id, id);
CREATE INDEX records_outstanding ON records (state, id) WHERE state <> 'accepted';

-- The earlier leaf hashes of records that were signed again for a recovered log.
CREATE TABLE replaced_leaves (
    old_leaf TEXT PRIMARY KEY,
    leaf     TEXT NOT NULL REFERENCES records (leaf) ON UPDATE CASCADE ON DELETE CASCADE
) STRICT;

CREATE TABLE attachments (
    id             TEXT PRIMARY KEY,
    form_id        TEXT NOT NULL,
    account        INTEGER NOT NULL,
    kind           TEXT NOT NULL,
    media_type     TEXT NOT NULL,
    size           INTEGER NOT NULL,
    source_id      TEXT NOT NULL, -- the attachment that this one was copied from, if any
    content_hash   TEXT NOT NULL, -- detects repeated uploads; cleared on erasure
    created_at     INTEGER NOT NULL,
    state          TEXT NOT NULL CHECK (state IN ('draft', 'signed', 'uploaded', 'erased')),
    leaf           TEXT REFERENCES records (leaf) ON UPDATE CASCADE,
    digest         TEXT NOT NULL DEFAULT '',
    commitment_key BLOB
) STRICT;
CREATE INDEX attachments_by_form ON attachments (form_id);
CREATE INDEX attachments_by_leaf ON attachments (leaf);
CREATE INDEX attachments_local ON attachments (size) WHERE state IN ('draft', 'signed');

-- File content, retained until the nodes store it. Chunks limit the memory that SQLite needs.
CREATE TABLE attachment_chunks (
    attachment_id TEXT NOT NULL REFERENCES attachments ON DELETE CASCADE,
    position      INTEGER NOT NULL,
    content       BLOB NOT NULL,
    PRIMARY KEY (attachment_id, position)
) STRICT;

-- The only copy of each price that a signed record commits to.
CREATE TABLE amounts (
    leaf           TEXT NOT NULL REFERENCES records (leaf) ON UPDATE CASCADE ON DELETE CASCADE,
    digest         TEXT NOT NULL,
    field          TEXT NOT NULL,
    value          TEXT NOT NULL,
    state          TEXT NOT NULL CHECK (state IN ('signed', 'uploaded', 'erased')),
    commitment_key BLOB,
    PRIMARY KEY (leaf, digest)
) STRICT, WITHOUT ROWID;
