-- +goose Up

-- One row per batch of audit events.
CREATE TABLE anchors (
    id         INTEGER PRIMARY KEY,
    salt       BLOB NOT NULL,
    commitment TEXT NOT NULL,
    sequence   INTEGER UNIQUE -- number of the anchor on the log; NULL until the log has proved it
) STRICT;

-- Ranges of the member's anchors whose batches this database lacks, because it was restored from a backup.
CREATE TABLE anchor_gaps (
    first_sequence INTEGER NOT NULL,
    last_sequence  INTEGER PRIMARY KEY,
    found_at       INTEGER NOT NULL
) STRICT;

CREATE TABLE event_leaves (
    event    INTEGER PRIMARY KEY REFERENCES audit_events,
    customer INTEGER NOT NULL, -- the customer who may download the receipt; 0 for none
    hash     BLOB NOT NULL,
    anchor   INTEGER REFERENCES anchors,
    salt     BLOB,         -- NULL once erased
    content  TEXT NOT NULL -- empty once erased
) STRICT;
CREATE INDEX event_leaves_by_anchor ON event_leaves (anchor, event);
CREATE INDEX event_leaves_by_customer ON event_leaves (customer);

-- +goose StatementBegin
CREATE TRIGGER erase_event_leaves AFTER DELETE ON customers BEGIN
    UPDATE event_leaves SET salt = NULL, content = '' WHERE customer = old.id;
END;
-- +goose StatementEnd

-- All amounts below are hundredths of the seller's currency.
CREATE TABLE billing_terms (
    customer INTEGER PRIMARY KEY REFERENCES customers ON DELETE CASCADE,
    terms    TEXT NOT NULL -- JSON
) STRICT;

-- The value of each order that has not been invoiced yet, without VAT.
CREATE TABLE billing_reservations (
    customer INTEGER NOT NULL REFERENCES customers ON DELETE CASCADE,
    source   TEXT NOT NULL,
    net      INTEGER NOT NULL CHECK (net > 0),
    PRIMARY KEY (customer, source)
) STRICT, WITHOUT ROWID;

-- Invoices, credit notes and account entries are accounting records, so they outlive an erased customer.
CREATE TABLE invoices (
    id          INTEGER PRIMARY KEY,
    key         TEXT NOT NULL UNIQUE, -- idempotency key
    series      TEXT NOT NULL,
    sequence    INTEGER NOT NULL,
    number      TEXT NOT NULL UNIQUE,
    customer    INTEGER NOT NULL,
    source      TEXT NOT NULL,
    credits     INTEGER REFERENCES invoices, -- set in a credit note
    receipt     INTEGER NOT NULL REFERENCES event_leaves,
    outstanding INTEGER NOT NULL CHECK (outstanding >= 0), -- the only column that changes
    content     TEXT NOT NULL, -- JSON
    UNIQUE (series, sequence)
) STRICT;
CREATE INDEX invoices_by_source ON invoices (source);
CREATE INDEX invoices_by_credited ON invoices (credits);
CREATE INDEX invoices_unpaid ON invoices (customer, id) WHERE outstanding > 0;

-- Append-only. A positive amount increases the customer's debt.
CREATE TABLE account_entries (
    id        INTEGER PRIMARY KEY,
    form_id   TEXT UNIQUE,
    customer  INTEGER NOT NULL,
    kind      TEXT NOT NULL CHECK (kind IN ('invoice', 'credit', 'payment')),
    day       TEXT NOT NULL,
    reference TEXT NOT NULL,
    invoice   INTEGER REFERENCES invoices,
    receipt   INTEGER NOT NULL REFERENCES event_leaves,
    amount    INTEGER NOT NULL,
    balance   INTEGER NOT NULL -- after this entry
) STRICT;
CREATE INDEX account_entries_by_customer ON account_entries (customer, id);
CREATE INDEX account_entries_by_reference ON account_entries (customer, reference);

CREATE TABLE help_articles (
    id       TEXT PRIMARY KEY, -- the ID of the form that added it
    revision INTEGER NOT NULL,
    title    TEXT NOT NULL,
    body     TEXT NOT NULL
) STRICT;

CREATE TABLE help_terms (
    term    TEXT NOT NULL,
    article TEXT NOT NULL REFERENCES help_articles ON DELETE CASCADE,
    PRIMARY KEY (term, article)
) STRICT, WITHOUT ROWID;
CREATE INDEX help_terms_by_article ON help_terms (article);

CREATE TABLE tickets (
    id       INTEGER PRIMARY KEY AUTOINCREMENT,
    customer INTEGER NOT NULL REFERENCES customers ON DELETE CASCADE,
    subject  TEXT NOT NULL,
    priority TEXT NOT NULL,
    state    TEXT NOT NULL CHECK (state IN ('open', 'answered', 'closed')),
    due_at   INTEGER NOT NULL -- deadline for the staff's reply; 0 unless open
) STRICT;
CREATE INDEX tickets_by_customer ON tickets (customer, id);
CREATE INDEX tickets_open ON tickets (due_at, id) WHERE state = 'open';

-- A message's files are attachments of the form 'ticket/' || form_id.
CREATE TABLE ticket_messages (
    id          INTEGER PRIMARY KEY,
    form_id     TEXT NOT NULL UNIQUE,
    fingerprint TEXT NOT NULL, -- distinguishes a repeated request from a different one
    ticket      INTEGER NOT NULL REFERENCES tickets ON DELETE CASCADE,
    customer    INTEGER NOT NULL,
    account     INTEGER NOT NULL,
    by_staff    INTEGER NOT NULL,
    created_at  INTEGER NOT NULL,
    file_bytes  INTEGER NOT NULL,
    body        TEXT NOT NULL
) STRICT;
CREATE INDEX ticket_messages_by_ticket ON ticket_messages (ticket, id);
CREATE INDEX ticket_messages_by_customer ON ticket_messages (customer, created_at);

-- +goose StatementBegin
CREATE TRIGGER erase_ticket_files AFTER DELETE ON ticket_messages BEGIN
    DELETE FROM attachments WHERE form_id = 'ticket/' || old.form_id;
END;
-- +goose StatementEnd
