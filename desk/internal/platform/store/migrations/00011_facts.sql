-- +goose Up

-- The facts that business functions supply. A changed fact gets a new ID, so that it is handed over again.
CREATE TABLE facts (
    id        INTEGER PRIMARY KEY AUTOINCREMENT,
    kind      TEXT NOT NULL, -- determines the function that owns the fact
    source    TEXT NOT NULL, -- the supplying system
    source_id TEXT NOT NULL, -- the fact's ID in that system
    customer  INTEGER REFERENCES customers ON DELETE CASCADE, -- NULL for a document
    fields    TEXT NOT NULL, -- JSON object of strings
    UNIQUE (kind, source, source_id)
) STRICT;
CREATE INDEX facts_by_kind ON facts (kind, id);
CREATE INDEX facts_by_customer ON facts (customer);

-- Each customer's latest decision for a purpose and channel. The receipts hold the earlier ones.
CREATE TABLE consents (
    customer   INTEGER NOT NULL REFERENCES customers ON DELETE CASCADE,
    purpose    TEXT NOT NULL,
    channel    TEXT NOT NULL,
    granted    INTEGER NOT NULL,
    expires_at INTEGER NOT NULL, -- 0 unless granted
    receipt    INTEGER NOT NULL, -- the event that states the wording and the source
    PRIMARY KEY (customer, purpose, channel)
) STRICT, WITHOUT ROWID;
