-- +goose Up

-- Every vehicle that the member may read or has registered at the desk.
CREATE TABLE vehicles (
    id               INTEGER PRIMARY KEY,
    vin              TEXT NOT NULL UNIQUE,
    local            INTEGER NOT NULL DEFAULT 0, -- has desk data, so the row outlives the right to read the log
    customer_since   INTEGER NOT NULL DEFAULT 0, -- when staff last confirmed the customer; 0 if there is none
    active_at        INTEGER NOT NULL DEFAULT 0, -- the member's latest visit or record
    check_at         INTEGER NOT NULL DEFAULT 0, -- next check of the right to read; 0 requests a full refresh
    name             TEXT NOT NULL DEFAULT '',
    reading_value    INTEGER NOT NULL DEFAULT 0,
    reading_unit     TEXT NOT NULL DEFAULT '',
    reading_at       INTEGER NOT NULL DEFAULT 0,
    owner_changed_at INTEGER NOT NULL DEFAULT 0,
    has_customer     INTEGER GENERATED ALWAYS AS (customer_since > owner_changed_at) STORED
) STRICT;
CREATE INDEX vehicles_by_activity ON vehicles (active_at, id);
CREATE INDEX vehicles_by_check ON vehicles (check_at);

CREATE TABLE vehicle_terms (
    term  TEXT NOT NULL,
    item  INTEGER NOT NULL REFERENCES vehicles ON DELETE CASCADE,
    field TEXT NOT NULL,
    PRIMARY KEY (term, item, field)
) STRICT, WITHOUT ROWID;
CREATE INDEX vehicle_terms_by_item ON vehicle_terms (item, term);

-- The open cases in which the member takes part.
CREATE TABLE cases (
    id          TEXT PRIMARY KEY,
    vin         TEXT NOT NULL REFERENCES vehicles (vin) ON DELETE CASCADE,
    due         INTEGER NOT NULL,
    fingerprint TEXT NOT NULL,
    detail      TEXT NOT NULL -- readmodel.Case as JSON
) STRICT;
CREATE INDEX cases_by_due ON cases (due, id, vin);
CREATE INDEX cases_by_vehicle ON cases (vin);

-- The records that each case awaits from the member.
CREATE TABLE case_steps (
    case_id TEXT NOT NULL REFERENCES cases ON DELETE CASCADE,
    type    TEXT NOT NULL,
    role    TEXT NOT NULL, -- role on the log that permits the step; empty if none is needed
    barred  TEXT NOT NULL, -- JSON list of actors who may not take it, because they decided earlier
    PRIMARY KEY (case_id, type, role)
) STRICT, WITHOUT ROWID;
