-- +goose Up

-- The customers who may use the portal.
CREATE TABLE clients (
    customer INTEGER PRIMARY KEY REFERENCES customers ON DELETE CASCADE,
    kind     TEXT NOT NULL CHECK (kind IN ('owner', 'company')),
    tax_id   TEXT NOT NULL DEFAULT '',
    contract TEXT NOT NULL DEFAULT '' -- the reference of a company's contract
) STRICT;

-- The vehicles for which staff have seen a client's documents. A sale deletes the row, and all that refers to it.
CREATE TABLE client_vehicles (
    vin        TEXT PRIMARY KEY,
    customer   INTEGER NOT NULL REFERENCES clients ON DELETE CASCADE,
    since      INTEGER NOT NULL,           -- when the vehicle was assigned
    owned_from INTEGER NOT NULL DEFAULT 0, -- earlier costs, documents and repair orders are a previous owner's
    check_at   INTEGER NOT NULL DEFAULT 0, -- when to read the history again for reminders
    observed   INTEGER NOT NULL DEFAULT 0, -- size of the log at the latest such read; 0 while it is unreadable
    dates      TEXT NOT NULL DEFAULT '[]'  -- JSON: the entries of the calendar feed
) STRICT;
CREATE INDEX client_vehicles_by_client ON client_vehicles (customer, vin, since, owned_from);
CREATE INDEX client_vehicles_by_check ON client_vehicles (check_at);

-- Undecided applications. Their documents are attachments of the form 'application/' || form_id.
CREATE TABLE applications (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    form_id    TEXT NOT NULL UNIQUE,
    created_at INTEGER NOT NULL,
    bytes      INTEGER NOT NULL, -- total size of the documents
    details    TEXT NOT NULL     -- JSON
) STRICT;

CREATE TABLE password_resets (
    account      INTEGER PRIMARY KEY REFERENCES accounts,
    code_hash    TEXT NOT NULL UNIQUE,
    requested_at INTEGER NOT NULL
) STRICT;

-- The state that was last reported for each topic.
CREATE TABLE notification_topics (
    customer INTEGER NOT NULL REFERENCES clients ON DELETE CASCADE,
    topic    TEXT NOT NULL,
    vin      TEXT REFERENCES client_vehicles ON DELETE CASCADE,
    state    TEXT NOT NULL,
    PRIMARY KEY (customer, topic)
) STRICT, WITHOUT ROWID;
CREATE INDEX notification_topics_by_vehicle ON notification_topics (vin);

CREATE TABLE notifications (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    customer   INTEGER NOT NULL REFERENCES clients ON DELETE CASCADE,
    vin        TEXT REFERENCES client_vehicles ON DELETE CASCADE,
    roles      TEXT NOT NULL, -- JSON list of the roles that may see it
    texts      TEXT NOT NULL, -- JSON object: language to text
    path       TEXT NOT NULL,
    created_at INTEGER NOT NULL
) STRICT;
CREATE INDEX notifications_by_client ON notifications (customer, id);
CREATE INDEX notifications_by_vehicle ON notifications (vin);

CREATE TABLE notification_settings (
    account           INTEGER PRIMARY KEY REFERENCES accounts,
    seen              INTEGER NOT NULL DEFAULT 0, -- ID of the latest notification that is marked as read
    muted             TEXT NOT NULL DEFAULT '[]', -- JSON list of the kinds that are not mailed
    unsubscribe_token TEXT NOT NULL UNIQUE
) STRICT;

CREATE TABLE calendar_feeds (
    account    INTEGER PRIMARY KEY REFERENCES accounts,
    token_hash TEXT NOT NULL UNIQUE
) STRICT;

-- Mail that the SMTP server has not accepted yet.
CREATE TABLE mails (
    id           TEXT PRIMARY KEY, -- random; also the Message-ID
    customer     INTEGER REFERENCES clients ON DELETE CASCADE,
    account      INTEGER NOT NULL, -- 0 if the recipient has no account yet
    notification INTEGER REFERENCES notifications ON DELETE CASCADE,
    created_at   INTEGER NOT NULL,
    content      TEXT NOT NULL -- JSON
) STRICT;
CREATE INDEX mails_by_notification ON mails (notification);
