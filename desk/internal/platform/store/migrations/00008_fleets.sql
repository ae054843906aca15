-- +goose Up

-- What fleet pages and forecasts need from each followed history. It is derived from the log, and can be rebuilt.
CREATE TABLE vehicle_facts (
    version    INTEGER PRIMARY KEY AUTOINCREMENT, -- changes with every update, which invalidates cached copies
    vin        TEXT NOT NULL UNIQUE REFERENCES vehicles (vin) ON DELETE CASCADE,
    refresh_at INTEGER NOT NULL,
    contact_at INTEGER,      -- from when there is a reason to contact the customer
    facts      TEXT NOT NULL -- vehiclefacts.Facts as JSON
) STRICT;
CREATE INDEX vehicle_facts_by_refresh ON vehicle_facts (refresh_at, vin);
CREATE INDEX vehicle_facts_by_contact ON vehicle_facts (contact_at, vin);

-- Prices are collected only for companies, so a newly assigned vehicle is read again.
-- +goose StatementBegin
CREATE TRIGGER refresh_assigned_vehicle AFTER INSERT ON client_vehicles BEGIN
    UPDATE vehicles SET check_at = 0 WHERE vin = new.vin;
END;
-- +goose StatementEnd

CREATE TABLE fleet_settings (
    customer       INTEGER PRIMARY KEY REFERENCES clients ON DELETE CASCADE,
    revision       INTEGER NOT NULL,
    approval_limit TEXT NOT NULL, -- scalar.Amount as JSON
    downtime_cost  TEXT NOT NULL  -- likewise, per vehicle and day
) STRICT;

CREATE TABLE fleet_labels (
    vin   TEXT PRIMARY KEY REFERENCES client_vehicles ON DELETE CASCADE,
    label TEXT NOT NULL,
    depot TEXT NOT NULL
) STRICT, WITHOUT ROWID;

-- When staff last contacted a customer about a vehicle.
CREATE TABLE customer_contacts (
    customer INTEGER NOT NULL REFERENCES customers ON DELETE CASCADE,
    vin      TEXT NOT NULL,
    at       INTEGER NOT NULL,
    PRIMARY KEY (customer, vin)
) STRICT, WITHOUT ROWID;

CREATE TABLE price_files (
    month    TEXT PRIMARY KEY, -- YYYY-MM
    source   TEXT NOT NULL,
    currency TEXT NOT NULL,
    listings INTEGER NOT NULL,
    models   INTEGER NOT NULL
) STRICT;

CREATE TABLE price_models (
    model TEXT NOT NULL, -- forecast.ModelKey
    month TEXT NOT NULL REFERENCES price_files ON DELETE CASCADE,
    fit   TEXT NOT NULL, -- forecast.PriceModel as JSON
    PRIMARY KEY (model, month)
) STRICT;
CREATE INDEX price_models_by_month ON price_models (month);

-- A report's photos are the attachments of the form 'damage/' || id.
CREATE TABLE damage_reports (
    id          TEXT PRIMARY KEY, -- the form's idempotency key
    vin         TEXT NOT NULL REFERENCES client_vehicles ON DELETE CASCADE,
    customer    INTEGER NOT NULL,
    created_at  INTEGER NOT NULL,
    day         TEXT NOT NULL,
    description TEXT NOT NULL,
    waiting     INTEGER NOT NULL DEFAULT 1, -- the client awaits the dealer's response
    closed      INTEGER NOT NULL DEFAULT 0,
    claim       TEXT NOT NULL DEFAULT ''    -- ID of the warranty claim on the log
) STRICT;
CREATE INDEX damage_reports_by_vehicle ON damage_reports (vin);
CREATE INDEX damage_reports_by_client ON damage_reports (customer, waiting, id);
CREATE INDEX damage_reports_by_state ON damage_reports (waiting, id);

CREATE TABLE damage_messages (
    report  TEXT NOT NULL REFERENCES damage_reports ON DELETE CASCADE,
    form_id TEXT NOT NULL,
    at      INTEGER NOT NULL,
    kind    TEXT NOT NULL,
    text    TEXT NOT NULL,
    UNIQUE (report, form_id, kind, text)
) STRICT;

-- The claim forms that staff have started from a report.
CREATE TABLE damage_claim_forms (
    report  TEXT NOT NULL REFERENCES damage_reports ON DELETE CASCADE,
    form_id TEXT NOT NULL,
    PRIMARY KEY (report, form_id)
) STRICT, WITHOUT ROWID;

-- A sale or an erasure deletes reports by cascade. These triggers extend that to their photos and to unsent copies.
-- +goose StatementBegin
CREATE TRIGGER erase_damage_photos AFTER DELETE ON damage_reports BEGIN
    DELETE FROM attachments WHERE form_id = 'damage/' || old.id;
END;
-- +goose StatementEnd
-- +goose StatementBegin
CREATE TRIGGER erase_damage_claim_drafts AFTER DELETE ON damage_claim_forms BEGIN
    DELETE FROM attachments WHERE form_id = old.form_id AND state = 'draft';
    DELETE FROM drafts WHERE form_id = old.form_id;
END;
-- +goose StatementEnd
