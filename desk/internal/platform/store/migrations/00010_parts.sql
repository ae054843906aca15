-- +goose Up

-- The published catalogues. Rows of other tables with a higher version belong to an unfinished import.
CREATE TABLE catalogue_versions (
    version   INTEGER PRIMARY KEY,
    at        INTEGER NOT NULL,
    digest    TEXT NOT NULL, -- SHA-256 of the imported file
    currency  TEXT NOT NULL,
    listed    INTEGER NOT NULL,
    changed   INTEGER NOT NULL,
    withdrawn INTEGER NOT NULL
) STRICT;

CREATE TABLE parts (
    id  INTEGER PRIMARY KEY,
    key TEXT NOT NULL UNIQUE -- the part number without separators
) STRICT;

-- One row for each version in which a part changed.
CREATE TABLE part_revisions (
    part    INTEGER NOT NULL,
    version INTEGER NOT NULL,
    detail  TEXT NOT NULL, -- parts.Part as JSON; empty if the version withdrew the part
    PRIMARY KEY (part, version)
) STRICT, WITHOUT ROWID;

-- The inverted index of the current catalogue.
CREATE TABLE part_terms (
    version  INTEGER NOT NULL,
    term     TEXT NOT NULL,
    postings BLOB NOT NULL, -- differences between part IDs, as signed varints
    UNIQUE (version, term)
) STRICT;

CREATE TABLE contract_discounts (
    customer   INTEGER NOT NULL REFERENCES clients ON DELETE CASCADE,
    part_group TEXT NOT NULL,    -- empty for all other groups
    rate       INTEGER NOT NULL, -- hundredths of a per cent
    PRIMARY KEY (customer, part_group)
) STRICT, WITHOUT ROWID;

CREATE TABLE warehouses (
    id   INTEGER PRIMARY KEY,
    name TEXT NOT NULL UNIQUE COLLATE NOCASE,
    days INTEGER NOT NULL -- working days until goods are ready to leave
) STRICT;

CREATE TABLE stock_movements (
    id        INTEGER PRIMARY KEY,
    at        INTEGER NOT NULL,
    part      INTEGER NOT NULL REFERENCES parts,
    warehouse INTEGER NOT NULL REFERENCES warehouses,
    kind      TEXT NOT NULL,
    on_hand   INTEGER NOT NULL, -- change
    reserved  INTEGER NOT NULL, -- change
    order_id  INTEGER NOT NULL  -- 0 if no order caused the movement
) STRICT;
CREATE INDEX stock_movements_by_part ON stock_movements (part, id);
-- +goose StatementBegin
CREATE TRIGGER stock_movements_no_update BEFORE UPDATE ON stock_movements
BEGIN SELECT raise(ABORT, 'stock movements are append-only'); END;
CREATE TRIGGER stock_movements_no_delete BEFORE DELETE ON stock_movements
BEGIN SELECT raise(ABORT, 'stock movements are append-only'); END;
-- +goose StatementEnd

-- The sums of the movements.
CREATE TABLE stock_levels (
    part      INTEGER NOT NULL,
    warehouse INTEGER NOT NULL,
    on_hand   INTEGER NOT NULL DEFAULT 0,
    reserved  INTEGER NOT NULL DEFAULT 0 CHECK (reserved BETWEEN 0 AND on_hand),
    PRIMARY KEY (part, warehouse)
) STRICT, WITHOUT ROWID;

-- Bit n of a block is set if part block * 64 + n has unreserved stock.
CREATE TABLE stock_bitmap (
    block INTEGER PRIMARY KEY,
    bits  INTEGER NOT NULL
) STRICT;

CREATE TABLE delivery_tariffs (
    method TEXT PRIMARY KEY,
    fee    INTEGER NOT NULL,
    days   INTEGER NOT NULL -- working days in transit
) STRICT;
INSERT INTO delivery_tariffs VALUES ('pickup', 0, 0), ('courier', 0, 1), ('consolidated', 0, 3), ('oversized', 0, 5);

-- In the following tables, customer 0 is the host's own workshop. orders.Service.Erase deletes a customer's rows.
CREATE TABLE part_orders (
    id       INTEGER PRIMARY KEY AUTOINCREMENT,
    customer INTEGER NOT NULL,
    state    TEXT NOT NULL,
    warranty INTEGER NOT NULL,
    detail   TEXT NOT NULL -- orders.Order as JSON
) STRICT;
CREATE INDEX part_orders_by_customer ON part_orders (customer, id);
CREATE INDEX part_orders_by_customer_state ON part_orders (customer, state, id);
CREATE INDEX part_orders_by_state ON part_orders (state, id);
CREATE INDEX part_orders_under_warranty ON part_orders (id, customer) WHERE warranty;

CREATE TABLE back_orders (
    part     INTEGER NOT NULL,
    order_id INTEGER NOT NULL REFERENCES part_orders ON DELETE CASCADE,
    PRIMARY KEY (part, order_id)
) STRICT, WITHOUT ROWID;
CREATE INDEX back_orders_by_order ON back_orders (order_id);

CREATE TABLE part_requests (
    id       INTEGER PRIMARY KEY AUTOINCREMENT,
    customer INTEGER NOT NULL,
    finished INTEGER NOT NULL,
    detail   TEXT NOT NULL -- orders.Request as JSON
) STRICT;
CREATE INDEX part_requests_by_customer ON part_requests (customer, finished, id);
CREATE INDEX part_requests_by_state ON part_requests (finished, id);

CREATE TABLE carts (
    account  INTEGER PRIMARY KEY,
    customer INTEGER NOT NULL,
    revision INTEGER NOT NULL,
    items    TEXT NOT NULL -- JSON
) STRICT;

CREATE TABLE order_templates (
    id       INTEGER PRIMARY KEY AUTOINCREMENT,
    customer INTEGER NOT NULL,
    name     TEXT NOT NULL,
    items    TEXT NOT NULL, -- JSON
    UNIQUE (customer, name)
) STRICT;

CREATE TABLE order_limits (
    customer   INTEGER NOT NULL,
    role       TEXT NOT NULL,
    hundredths INTEGER NOT NULL,
    PRIMARY KEY (customer, role)
) STRICT, WITHOUT ROWID;

-- Keys belong to the company, so that a retry with a colleague's token is also recognised.
CREATE TABLE idempotency_keys (
    customer INTEGER NOT NULL,
    key      TEXT NOT NULL,
    digest   BLOB NOT NULL,    -- of the operation and its input
    result   INTEGER NOT NULL, -- ID of the affected object
    PRIMARY KEY (customer, key)
) STRICT, WITHOUT ROWID;

CREATE TABLE worn_parts (
    vin      TEXT NOT NULL REFERENCES vehicles (vin) ON DELETE CASCADE,
    wear     TEXT NOT NULL,
    order_id INTEGER REFERENCES part_orders ON DELETE SET NULL, -- the order for the replacement
    PRIMARY KEY (vin, wear)
) STRICT, WITHOUT ROWID;
CREATE INDEX worn_parts_by_order ON worn_parts (order_id, vin, wear);

CREATE TABLE api_tokens (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    account    INTEGER NOT NULL REFERENCES accounts,
    name       TEXT NOT NULL,
    hash       BLOB NOT NULL UNIQUE,
    scopes     TEXT NOT NULL, -- JSON
    expires_at INTEGER NOT NULL
) STRICT;
CREATE INDEX api_tokens_by_account ON api_tokens (account, id);

CREATE TABLE shortcuts (
    account INTEGER PRIMARY KEY REFERENCES accounts,
    names   TEXT NOT NULL -- JSON
) STRICT;
