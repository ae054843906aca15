-- +goose Up

-- An uploaded list of vehicles.
CREATE TABLE investigations (
    id         INTEGER PRIMARY KEY AUTOINCREMENT, -- never reused, so an old link cannot lead to another list
    form_id    TEXT NOT NULL UNIQUE,              -- the upload's idempotency key
    name       TEXT NOT NULL,
    name_key   TEXT NOT NULL,                     -- the name as searches compare it
    created_at INTEGER NOT NULL
) STRICT;

-- The number of an investigation's vehicles in each state.
CREATE TABLE investigation_counts (
    investigation INTEGER NOT NULL REFERENCES investigations ON DELETE CASCADE,
    state         TEXT NOT NULL,
    vehicles      INTEGER NOT NULL,
    PRIMARY KEY (investigation, state)
) STRICT, WITHOUT ROWID;
CREATE INDEX investigation_counts_by_state ON investigation_counts (state, investigation) WHERE vehicles > 0;

CREATE TABLE investigation_vehicles (
    id            INTEGER PRIMARY KEY AUTOINCREMENT,
    investigation INTEGER NOT NULL REFERENCES investigations ON DELETE CASCADE,
    vin           TEXT NOT NULL,
    claims        TEXT NOT NULL,                   -- list of investigation.Claim as JSON
    state         TEXT NOT NULL DEFAULT 'pending',
    doubt_km      INTEGER NOT NULL DEFAULT 0,
    result        TEXT NOT NULL DEFAULT '{}',      -- investigation.Result as JSON
    review        TEXT NOT NULL DEFAULT '{}',      -- what analysts have seen and decided, as JSON
    changes       INTEGER NOT NULL DEFAULT 1,      -- number of reasons to check again since the last check
    rights_at     INTEGER NOT NULL DEFAULT 0,      -- next check of the right to read
    rights_until  INTEGER NOT NULL DEFAULT 0,      -- next expiry of a grant or case; 0 if there is none
    UNIQUE (vin, investigation)
) STRICT;
CREATE INDEX investigation_vehicles_by_doubt ON investigation_vehicles (investigation, state, doubt_km, id);
CREATE INDEX investigation_vehicles_changed ON investigation_vehicles (id) WHERE changes > 0;
CREATE INDEX investigation_vehicles_by_rights ON investigation_vehicles (rights_at) WHERE changes = 0;

-- The uploader's references for a vehicle, such as claim numbers, as searches compare them.
CREATE TABLE investigation_references (
    reference TEXT NOT NULL,
    item      INTEGER NOT NULL REFERENCES investigation_vehicles ON DELETE CASCADE,
    PRIMARY KEY (reference, item)
) STRICT, WITHOUT ROWID;
CREATE INDEX investigation_references_by_item ON investigation_references (item);

-- Dismissals and reopenings of a finding.
CREATE TABLE investigation_notes (
    id      INTEGER PRIMARY KEY,
    item    INTEGER NOT NULL REFERENCES investigation_vehicles ON DELETE CASCADE,
    at      INTEGER NOT NULL,
    account INTEGER NOT NULL, -- 0 if the desk reopened the finding
    kind    TEXT NOT NULL,
    text    TEXT NOT NULL
) STRICT;
CREATE INDEX investigation_notes_by_item ON investigation_notes (item, id);

-- The vehicles behind each figure of the auditors' latest count.
CREATE TABLE member_figures (
    member TEXT NOT NULL,
    figure TEXT NOT NULL,
    vin    TEXT NOT NULL,
    count  INTEGER NOT NULL, -- the vehicle's contribution to the figure
    PRIMARY KEY (member, figure, vin)
) STRICT, WITHOUT ROWID;
