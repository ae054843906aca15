-- +goose Up

CREATE TABLE webhook_destinations (
    id      INTEGER PRIMARY KEY AUTOINCREMENT,
    form_id TEXT NOT NULL UNIQUE,
    url     TEXT NOT NULL,
    topics  TEXT NOT NULL, -- JSON list
    secret  BLOB NOT NULL, -- sealed
    stopped INTEGER NOT NULL DEFAULT 0
) STRICT;

-- Events that their destination has not accepted yet. They contain no personal data.
CREATE TABLE webhook_messages (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    event_id    TEXT NOT NULL, -- random, so that a restored backup cannot reuse an ID
    destination INTEGER NOT NULL REFERENCES webhook_destinations ON DELETE CASCADE,
    type        TEXT NOT NULL,
    subject     TEXT NOT NULL,
    data        TEXT, -- JSON; NULL if the data is built from the item before each attempt
    item        INTEGER NOT NULL DEFAULT 0,
    created_at  INTEGER NOT NULL,
    run_at      INTEGER NOT NULL DEFAULT 0,
    attempts    INTEGER NOT NULL DEFAULT 0,
    failed      INTEGER NOT NULL DEFAULT 0,
    last_error  TEXT NOT NULL DEFAULT ''
) STRICT;
CREATE INDEX webhook_messages_due ON webhook_messages (destination, failed, run_at, id);
CREATE INDEX webhook_messages_failing ON webhook_messages (id) WHERE attempts > 0;
