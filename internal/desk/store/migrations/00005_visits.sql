-- +goose Up

CREATE TABLE visits (
    id           TEXT PRIMARY KEY, -- the form ID, which sorts by creation time
    revision     INTEGER NOT NULL,
    editor       TEXT NOT NULL, -- identifies the page that wrote this revision
    state        TEXT NOT NULL CHECK (state IN ('draft', 'open', 'closed')),
    account      INTEGER NOT NULL,
    created_at   INTEGER NOT NULL,
    split_from   TEXT NOT NULL, -- the visit with which this draft conflicted, if any
    vehicle      TEXT NOT NULL, -- empty until a valid VIN is entered
    vehicle_name TEXT NOT NULL,
    mileage      INTEGER NOT NULL,
    corrected    INTEGER, -- the corrected mileage, if any
    input        TEXT NOT NULL, -- JSON; contact details and prices move to their own tables on signing
    reading_id   INTEGER REFERENCES records ON DELETE SET NULL,
    work_id      INTEGER REFERENCES records ON DELETE SET NULL
) STRICT;
CREATE INDEX visits_by_vehicle ON visits (vehicle, id);
CREATE INDEX visits_by_reading ON visits (reading_id);
CREATE INDEX visits_by_work ON visits (work_id);
CREATE INDEX visits_open ON visits (id) WHERE state = 'open';
CREATE INDEX visits_drafts ON visits (account, id) WHERE state = 'draft';
CREATE INDEX visits_with_contact ON visits (id) WHERE input -> 'contact' IS NOT NULL;
