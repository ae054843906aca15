-- +goose Up

-- The data flows whose default terms an administrator has changed.
CREATE TABLE flows (
    id          TEXT PRIMARY KEY, -- sender and recipient, such as 'sales-finance'
    revision    INTEGER NOT NULL,
    terms       TEXT NOT NULL, -- JSON
    every_days  INTEGER NOT NULL, -- 0 if the flow has no schedule
    destination INTEGER GENERATED ALWAYS AS (terms ->> 'destination') STORED
) STRICT;

CREATE TABLE deliveries (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    form_id    TEXT UNIQUE, -- NULL for a scheduled delivery
    account    INTEGER NOT NULL,
    flow       TEXT NOT NULL,
    sender     TEXT NOT NULL,
    recipient  TEXT NOT NULL,
    kind       TEXT NOT NULL,
    terms      TEXT NOT NULL, -- JSON: the flow's terms when the delivery began
    purpose    TEXT GENERATED ALWAYS AS (terms ->> 'purpose') STORED,
    basis      TEXT GENERATED ALWAYS AS (terms ->> 'basis') STORED,
    created_at INTEGER NOT NULL,
    expires_at INTEGER NOT NULL,
    state      TEXT NOT NULL DEFAULT 'preparing' CHECK (state IN ('preparing', 'sending', 'delivered', 'stopped')),
    position   INTEGER NOT NULL DEFAULT 0, -- ID of the last fact that was examined
    row_count  INTEGER NOT NULL DEFAULT 0, -- rows released to the recipient
    receipt    INTEGER NOT NULL DEFAULT 0
) STRICT;
CREATE INDEX deliveries_by_flow ON deliveries (flow, id);
CREATE INDEX deliveries_by_recipient ON deliveries (recipient, id);

-- A row refers to a fact, or holds one group of an aggregate. A reference outlives the retention period, so that the
-- flow does not deliver the fact again under the same terms.
CREATE TABLE delivery_rows (
    id       INTEGER PRIMARY KEY AUTOINCREMENT,
    delivery INTEGER NOT NULL REFERENCES deliveries,
    series   BLOB NOT NULL, -- identifies the flow and its terms
    fact     INTEGER REFERENCES facts ON DELETE CASCADE,
    totals   TEXT, -- JSON object of strings
    released INTEGER NOT NULL DEFAULT 0,
    UNIQUE (fact, series)
) STRICT;
CREATE INDEX delivery_rows_by_delivery ON delivery_rows (delivery, id);

-- The ranges of rows that a webhook destination has not accepted yet.
CREATE TABLE delivery_batches (
    id        INTEGER PRIMARY KEY AUTOINCREMENT,
    delivery  INTEGER NOT NULL REFERENCES deliveries,
    first_row INTEGER NOT NULL,
    last_row  INTEGER NOT NULL
) STRICT;
CREATE INDEX delivery_batches_by_delivery ON delivery_batches (delivery);

-- Requests that a recipient delete its copies. They outlive an erased customer, and hold only the customer's ID.
CREATE TABLE deletion_notices (
    id           INTEGER PRIMARY KEY AUTOINCREMENT,
    customer     INTEGER NOT NULL,
    recipient    TEXT NOT NULL,
    purpose      TEXT NOT NULL, -- empty after an erasure, which covers every purpose
    created_at   INTEGER NOT NULL,
    confirmed_at INTEGER NOT NULL DEFAULT 0,
    pending      INTEGER GENERATED ALWAYS AS (confirmed_at = 0) STORED,
    receipt      INTEGER NOT NULL -- of the request, and later of the confirmation
) STRICT;
CREATE INDEX deletion_notices_by_state ON deletion_notices (pending, id);
CREATE INDEX deletion_notices_by_recipient ON deletion_notices (recipient, pending, id);

-- The deliveries that included each customer.
CREATE TABLE disclosures (
    customer INTEGER NOT NULL REFERENCES customers ON DELETE CASCADE,
    delivery INTEGER NOT NULL REFERENCES deliveries,
    receipt  INTEGER NOT NULL,
    notice   INTEGER REFERENCES deletion_notices,
    PRIMARY KEY (customer, delivery)
) STRICT, WITHOUT ROWID;

-- The facts that a delivery could include, with the time until which its retention and legal basis cover each.
CREATE VIEW deliverable_facts AS
SELECT d.id AS delivery, d.recipient, d.purpose, d.terms -> 'fields' AS permitted,
    f.id AS fact, f.customer, f.kind, f.fields,
    CASE
        WHEN f.customer IS NULL OR d.basis = 'contract' THEN d.expires_at
        WHEN d.basis = 'interest' AND NOT EXISTS (
            SELECT 1 FROM consents c WHERE c.customer = f.customer AND c.purpose = d.purpose AND NOT granted
        ) THEN d.expires_at
        ELSE min(d.expires_at, (
            SELECT coalesce(max(c.expires_at), 0) FROM consents c WHERE c.customer = f.customer AND c.purpose = d.purpose
        ))
    END AS usable_until
FROM deliveries d JOIN facts f ON f.kind = d.kind;

-- The facts that were handed to each function. A query must check usable_until, and read only the permitted fields.
CREATE VIEW received_facts AS
SELECT r.id AS row_id, f.* FROM delivery_rows r CROSS JOIN deliverable_facts f USING (delivery, fact) WHERE released;
