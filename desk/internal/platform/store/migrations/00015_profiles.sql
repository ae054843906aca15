-- +goose Up

-- A merged record retains its contact details and number, so that the merge can be undone. Its facts, consents and
-- vehicles belong to the retained record, which is never merged itself.
ALTER TABLE customers ADD COLUMN merged_into INTEGER REFERENCES customers;
CREATE INDEX customers_by_merge ON customers (merged_into) WHERE merged_into IS NOT NULL;

CREATE TABLE merges (
    duplicate INTEGER PRIMARY KEY REFERENCES customers ON DELETE CASCADE,
    merged_at INTEGER NOT NULL,
    receipt   INTEGER NOT NULL
) STRICT;

CREATE TABLE merged_vehicles (
    duplicate INTEGER NOT NULL REFERENCES customers ON DELETE CASCADE,
    vehicle   INTEGER NOT NULL,
    PRIMARY KEY (duplicate, vehicle)
) STRICT, WITHOUT ROWID;

-- The consents that each record of a merged customer gets back if the merge is undone.
CREATE TABLE unmerged_consents (
    customer   INTEGER NOT NULL REFERENCES customers ON DELETE CASCADE,
    purpose    TEXT NOT NULL,
    channel    TEXT NOT NULL,
    granted    INTEGER NOT NULL,
    expires_at INTEGER NOT NULL,
    receipt    INTEGER NOT NULL,
    PRIMARY KEY (customer, purpose, channel)
) STRICT, WITHOUT ROWID;

-- True if the notice follows an undone merge instead of a withdrawal or erasure.
ALTER TABLE deletion_notices ADD COLUMN unmerged INTEGER NOT NULL DEFAULT 0;

-- Pairs of records that may describe the same person.
CREATE TABLE match_reviews (
    id        INTEGER PRIMARY KEY AUTOINCREMENT,
    customer  INTEGER NOT NULL REFERENCES customers ON DELETE CASCADE, -- the record that an import created
    candidate INTEGER NOT NULL REFERENCES customers ON DELETE CASCADE,
    reason    TEXT NOT NULL,
    UNIQUE (customer, candidate)
) STRICT;
CREATE INDEX match_reviews_by_candidate ON match_reviews (candidate);

-- The identifiers by which the functions' systems know each customer.
CREATE TABLE customer_identifiers (
    function TEXT NOT NULL,
    source   TEXT NOT NULL,
    type     TEXT NOT NULL CHECK (type IN ('id', 'contact')), -- 'contact' is a digest of ambiguous contact details
    value    TEXT NOT NULL,
    customer INTEGER NOT NULL REFERENCES customers ON DELETE CASCADE,
    PRIMARY KEY (function, source, type, value)
) STRICT, WITHOUT ROWID;
CREATE INDEX customer_identifiers_by_customer ON customer_identifiers (customer);

-- The customers about whom each function has supplied data.
CREATE TABLE function_customers (
    customer INTEGER NOT NULL REFERENCES customers ON DELETE CASCADE,
    function TEXT NOT NULL,
    named    INTEGER NOT NULL, -- the function has identified the customer by name, and may therefore see the name
    PRIMARY KEY (customer, function)
) STRICT, WITHOUT ROWID;

-- One row per file or API request. The content is not stored, because it would outlive an erasure.
CREATE TABLE fact_imports (
    id          INTEGER PRIMARY KEY AUTOINCREMENT,
    function    TEXT NOT NULL,
    key         BLOB NOT NULL, -- digest of the idempotency key
    digest      BLOB,          -- of the content; NULL once a customer in it has been erased
    kind        TEXT NOT NULL,
    source      TEXT NOT NULL,
    account     INTEGER NOT NULL,
    created_at  INTEGER NOT NULL,
    counts      TEXT NOT NULL DEFAULT '{}', -- JSON
    UNIQUE (function, key)
) STRICT;
CREATE INDEX fact_imports_by_function ON fact_imports (function, id);

CREATE TABLE fact_import_customers (
    customer  INTEGER NOT NULL REFERENCES customers ON DELETE CASCADE,
    import_id INTEGER NOT NULL REFERENCES fact_imports,
    PRIMARY KEY (customer, import_id)
) STRICT, WITHOUT ROWID;

-- The customer of each imported row. A row outlives its customer, so that repeating a file cannot undo an erasure.
CREATE TABLE imported_rows (
    key      BLOB PRIMARY KEY, -- digest of the function, kind, source and row ID
    customer INTEGER REFERENCES customers ON DELETE SET NULL,
    person   BLOB              -- digest of the columns that identified the customer; NULL after an erasure
) STRICT, WITHOUT ROWID;
CREATE INDEX imported_rows_by_customer ON imported_rows (customer);

-- The merged record for which a fact was supplied; NULL if that record is the fact's customer.
ALTER TABLE facts ADD COLUMN supplied_for INTEGER REFERENCES customers ON DELETE CASCADE;
CREATE INDEX facts_of_merged_records ON facts (supplied_for) WHERE supplied_for IS NOT NULL;
ALTER TABLE facts ADD COLUMN import_id INTEGER REFERENCES fact_imports;

-- +goose StatementBegin
CREATE TRIGGER erase_import_digests BEFORE DELETE ON customers BEGIN
    UPDATE imported_rows SET person = NULL WHERE customer = old.id;
    UPDATE fact_imports SET digest = NULL
    WHERE id IN (SELECT import_id FROM fact_import_customers WHERE customer = old.id);
END;
-- +goose StatementEnd
