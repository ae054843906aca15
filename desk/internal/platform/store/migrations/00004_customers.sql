-- +goose Up

-- The only copy of each customer's personal data. IDs are never reused, because the audit trail refers to them.
CREATE TABLE customers (
    id       INTEGER PRIMARY KEY AUTOINCREMENT,
    form_id  TEXT UNIQUE, -- idempotency key of the form that added the customer
    revision INTEGER NOT NULL DEFAULT 1,
    name     TEXT NOT NULL,
    phone    TEXT NOT NULL,
    email    TEXT NOT NULL
) STRICT;

CREATE TABLE customer_terms (
    term  TEXT NOT NULL,
    item  INTEGER NOT NULL REFERENCES customers ON DELETE CASCADE,
    field TEXT NOT NULL,
    PRIMARY KEY (term, item, field)
) STRICT, WITHOUT ROWID;
CREATE INDEX customer_terms_by_item ON customer_terms (item, term);

-- Each vehicle's number plate and latest known customer.
CREATE TABLE registrations (
    vehicle  INTEGER PRIMARY KEY REFERENCES vehicles,
    revision INTEGER NOT NULL DEFAULT 1,
    plate    TEXT NOT NULL,
    customer INTEGER REFERENCES customers -- a former owner unless vehicles.has_customer is true
) STRICT;
CREATE INDEX registrations_by_customer ON registrations (customer, vehicle);
