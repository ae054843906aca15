-- +goose Up

-- A segment stores only its filter. Its members are selected again for every request.
CREATE TABLE segments (
    id         INTEGER PRIMARY KEY AUTOINCREMENT,
    form_id    TEXT NOT NULL UNIQUE,
    revision   INTEGER NOT NULL DEFAULT 1,
    name       TEXT NOT NULL,
    function   TEXT NOT NULL, -- the owning business function, or 'all'
    purpose    TEXT NOT NULL,
    conditions TEXT NOT NULL -- JSON list
) STRICT;
CREATE INDEX segments_by_function ON segments (function, id);

CREATE TABLE segment_campaigns (
    id              INTEGER PRIMARY KEY AUTOINCREMENT,
    form_id         TEXT NOT NULL UNIQUE,
    segment         INTEGER NOT NULL REFERENCES segments ON DELETE CASCADE,
    name            TEXT NOT NULL,
    function        TEXT NOT NULL, -- this and the next two columns copy the segment's filter at the start
    purpose         TEXT NOT NULL,
    conditions      TEXT NOT NULL,
    sent            TEXT NOT NULL, -- YYYY-MM-DD
    days            INTEGER NOT NULL, -- length of the period in which outcomes count
    control_percent INTEGER NOT NULL,
    position        INTEGER NOT NULL DEFAULT 0, -- ID of the last customer who was examined
    ready           INTEGER NOT NULL DEFAULT 0 -- every customer has been examined
) STRICT;
CREATE INDEX segment_campaigns_by_segment ON segment_campaigns (segment, id);

CREATE TABLE campaign_members (
    campaign INTEGER NOT NULL REFERENCES segment_campaigns ON DELETE CASCADE,
    customer INTEGER NOT NULL REFERENCES customers ON DELETE CASCADE,
    control  INTEGER NOT NULL, -- in the control group, which is not contacted
    PRIMARY KEY (campaign, customer)
) STRICT, WITHOUT ROWID;
CREATE INDEX campaign_members_by_customer ON campaign_members (customer);

-- +goose StatementBegin
CREATE TRIGGER leave_campaigns AFTER INSERT ON consents WHEN NOT new.granted BEGIN
    DELETE FROM campaign_members
    WHERE customer = new.customer AND (SELECT purpose FROM segment_campaigns WHERE id = campaign) = new.purpose;
END;

-- A merged record has no facts or consents of its own. After an undone merge, the retained record may have been selected
-- by another person's facts.
CREATE TRIGGER leave_campaigns_on_merge AFTER UPDATE OF merged_into ON customers BEGIN
    DELETE FROM campaign_members WHERE customer = iif(new.merged_into IS NULL, old.merged_into, new.id);
END;
-- +goose StatementEnd

-- The values from vehicle_facts that segments can filter, in the format of facts.fields. Reading vehicle_facts itself
-- would mean parsing several kilobytes for each vehicle.
CREATE TABLE log_facts (
    kind    TEXT NOT NULL,
    vehicle INTEGER NOT NULL, -- vehicles.id
    number  INTEGER NOT NULL, -- distinguishes a vehicle's rows
    version INTEGER NOT NULL REFERENCES vehicle_facts ON DELETE CASCADE,
    fields  TEXT NOT NULL,
    PRIMARY KEY (kind, vehicle, number)
) STRICT, WITHOUT ROWID;
CREATE INDEX log_facts_by_version ON log_facts (version);
UPDATE vehicle_facts SET refresh_at = 0; -- reading a history again fills log_facts

-- Facts arrive in any order. These covering indexes let a segment read everything in the order of customers, without
-- decrypting a separate page for each fact.
CREATE INDEX facts_for_segments ON facts (kind, customer, fields);
CREATE INDEX consents_withdrawn ON consents (purpose, customer) WHERE NOT granted;

ALTER TABLE delivery_rows ADD COLUMN owner INTEGER; -- a copy of facts.customer, which exists only to be indexed
UPDATE delivery_rows SET owner = (SELECT customer FROM facts WHERE id = fact);
CREATE INDEX delivery_rows_for_segments ON delivery_rows (owner, fact, delivery, released)
WHERE released AND owner IS NOT NULL;

-- +goose StatementBegin
CREATE TRIGGER set_delivery_row_owner AFTER INSERT ON delivery_rows BEGIN
    UPDATE delivery_rows SET owner = (SELECT customer FROM facts WHERE id = new.fact) WHERE id = new.id;
END;

CREATE TRIGGER move_delivery_row_owner AFTER UPDATE OF customer ON facts BEGIN
    UPDATE delivery_rows SET owner = new.customer WHERE fact = new.id;
END;
-- +goose StatementEnd
