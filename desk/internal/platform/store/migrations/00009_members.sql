-- +goose Up
CREATE INDEX records_by_vehicle ON records (vehicle, id);

-- Records that an earlier entry calls for: a retest, a recovery, the end of a lease or the release of a hold.
CREATE TABLE follow_ups (
    opened_by INTEGER PRIMARY KEY REFERENCES records ON DELETE CASCADE,
    closed_by INTEGER REFERENCES records ON DELETE SET NULL,
    vehicle   TEXT NOT NULL,
    form      TEXT NOT NULL,
    since     INTEGER NOT NULL,
    due       TEXT NOT NULL, -- a date, or empty
    due_order TEXT GENERATED ALWAYS AS (CASE due WHEN '' THEN '9999' ELSE due END) STORED
) STRICT;
CREATE INDEX follow_ups_by_due ON follow_ups (closed_by, due_order, opened_by);
CREATE INDEX follow_ups_by_vehicle ON follow_ups (vehicle, form, closed_by);

-- Every recall that the feed has reported. The summary is maintained only for the member's own.
CREATE TABLE campaigns (
    number    TEXT PRIMARY KEY,
    own       INTEGER NOT NULL,
    published INTEGER NOT NULL,
    summary   TEXT NOT NULL -- recalls.Summary as JSON
) STRICT;
CREATE INDEX campaigns_own ON campaigns (published, number) WHERE own;

CREATE TABLE recall_notices (
    number TEXT PRIMARY KEY,
    notice TEXT NOT NULL -- nhtsa.Recall as JSON
) STRICT;

-- The member's open and closed cases.
CREATE TABLE known_cases (
    id       TEXT PRIMARY KEY,
    vin      TEXT NOT NULL REFERENCES vehicles (vin) ON DELETE CASCADE,
    kind     TEXT NOT NULL,
    state    TEXT NOT NULL,
    order_no TEXT NOT NULL,
    opened   INTEGER NOT NULL
) STRICT;
CREATE INDEX known_cases_by_date ON known_cases (opened, id);
CREATE INDEX known_cases_by_vehicle ON known_cases (vin);

ALTER TABLE vehicles ADD COLUMN model_year INTEGER NOT NULL DEFAULT 0; -- from the member's own records; 0 if unknown
CREATE INDEX vehicles_by_model ON vehicles (replace(replace(upper(name), ' ', ''), '-', ''), model_year);

-- The orders in which the lists of vehicles and customers can be sorted.
CREATE INDEX vehicles_by_name ON vehicles (name COLLATE NOCASE, id);
CREATE INDEX vehicles_by_reading ON vehicles (reading_at, id);
CREATE INDEX registrations_by_plate ON registrations (plate, vehicle);
CREATE INDEX customers_by_name ON customers (name COLLATE NOCASE, id);
