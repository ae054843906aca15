-- +goose Up

ALTER TABLE visits ADD COLUMN time TEXT NOT NULL DEFAULT '';        -- HH:MM on the expected day, or empty
ALTER TABLE visits ADD COLUMN appointment TEXT NOT NULL DEFAULT ''; -- day and optional time of the booking or arrival
ALTER TABLE visits ADD COLUMN bill_version INTEGER NOT NULL DEFAULT 0;   -- see visits.Visit
ALTER TABLE visits ADD COLUMN billed_version INTEGER NOT NULL DEFAULT 0; -- see visits.Visit

-- The activity trail of each order, including its customer's decisions. See visits.Event.
CREATE TABLE visit_events (
    id       INTEGER PRIMARY KEY,
    visit    TEXT NOT NULL REFERENCES visits ON DELETE CASCADE,
    at       INTEGER NOT NULL,
    account  INTEGER NOT NULL,
    customer INTEGER REFERENCES customers ON DELETE SET NULL, -- the order's customer at that time
    kind     TEXT NOT NULL,
    job      TEXT NOT NULL DEFAULT '',
    work     TEXT NOT NULL DEFAULT '',
    amount   TEXT NOT NULL DEFAULT 'null', -- JSON
    previous TEXT NOT NULL DEFAULT 'null', -- JSON
    channel  TEXT NOT NULL DEFAULT '',
    note     TEXT NOT NULL DEFAULT '',
    receipt  INTEGER NOT NULL DEFAULT 0,
    token    TEXT NOT NULL DEFAULT ''
) STRICT;
CREATE INDEX visit_events_by_visit ON visit_events (visit, id);
CREATE INDEX visit_events_by_customer ON visit_events (customer);
CREATE INDEX visit_events_with_note ON visit_events (id) WHERE note <> '';
CREATE INDEX visit_events_removals ON visit_events (id) WHERE kind = 'job_removed';

-- What each open page of an order last sent, as digests. Closing the order deletes the rows.
CREATE TABLE visit_editors (
    visit  TEXT NOT NULL REFERENCES visits ON DELETE CASCADE,
    editor TEXT NOT NULL,
    base   TEXT NOT NULL,
    PRIMARY KEY (visit, editor)
) STRICT;

-- See visits.Conflict.
CREATE TABLE visit_conflicts (
    id      INTEGER PRIMARY KEY,
    visit   TEXT NOT NULL REFERENCES visits ON DELETE CASCADE,
    key     TEXT NOT NULL,
    job     TEXT NOT NULL,
    value   TEXT NOT NULL,
    account INTEGER NOT NULL,
    editor  TEXT NOT NULL,
    UNIQUE (visit, key, account)
) STRICT;

-- The stock that each repair order holds, in whole units.
CREATE TABLE workshop_stock (
    visit     TEXT NOT NULL,
    part      INTEGER NOT NULL REFERENCES parts,
    warehouse INTEGER NOT NULL REFERENCES warehouses,
    reserved  INTEGER NOT NULL,
    fitted    INTEGER NOT NULL,
    PRIMARY KEY (visit, part, warehouse)
) STRICT, WITHOUT ROWID;

-- The rates of the last order become the workshop's settings.
INSERT INTO settings (name, value)
SELECT 'workshop.settings', json_object('revision', 1,
    'labour', json((SELECT json_group_array(json_object('name', '', 'price', value)) FROM settings
        WHERE name = 'visits.hourly_rate' AND value <> '')),
    'vat', json((SELECT json_group_array(value) FROM settings
        WHERE name = 'visits.vat_rate' AND trim(value, '0.,% ') <> '')))
WHERE EXISTS (SELECT 1 FROM settings WHERE name IN ('visits.hourly_rate', 'visits.vat_rate'));
DELETE FROM settings WHERE name IN ('visits.hourly_rate', 'visits.vat_rate');

-- A decision about a whole order becomes an event. Package visits applies an approval to the jobs when it reads them.
INSERT INTO visit_events (visit, at, account, customer, kind, amount, channel)
SELECT id, 0, 0, customer, CASE WHEN decision ->> 'approved' THEN 'approved' ELSE 'declined' END,
    coalesce(decision -> 'gross', 'null'), 'portal'
FROM visits WHERE decision ->> 'revision' > 0 ORDER BY id;
UPDATE visits SET input = json_set(input, '$.asked', json('true')),
    decision = CASE WHEN decision ->> 'revision' > 0 AND decision ->> 'approved' IS NULL THEN '{"declined":true}' ELSE decision END
WHERE work_id IS NULL AND (stage = 'awaiting_approval' OR decision ->> 'revision' > 0);

-- Without a VAT rate, prices were invoiced as including VAT. Those orders retain their totals.
UPDATE visits SET input = json_set(json_remove(input, '$.vat'), '$.gross', json('true'))
WHERE trim(coalesce(input ->> 'vat', ''), '0.,% ') = '' AND (work_id IS NOT NULL OR EXISTS (
    SELECT 1 FROM json_each(input, '$.lines')
    WHERE value ->> 'price' IS NOT NULL OR value ->> 'hours' IS NOT NULL AND input ->> 'rate' IS NOT NULL));

-- Without an hourly rate, a line's price included its labour.
UPDATE visits SET input = json_set(input, '$.lines', json((
    SELECT json_group_array(json(CASE WHEN value ->> 'hours' IS NOT NULL AND value ->> 'price' IS NOT NULL
        THEN json_set(value, '$.rate', '0') ELSE value END) ORDER BY key) FROM json_each(input, '$.lines'))))
WHERE work_id IS NULL AND input ->> 'rate' IS NULL AND input -> 'lines' IS NOT NULL;

-- An order belongs to the customer who was invoiced, or else to the company whose driver brought the vehicle.
UPDATE visits SET customer = payer FROM (
    SELECT o.id AS visit, coalesce(
        (SELECT c.id FROM invoices i JOIN customers c ON c.id = i.customer WHERE source = 'visit/' || o.id ORDER BY i.id DESC),
        (SELECT customer FROM client_vehicles JOIN clients USING (customer)
            WHERE vin = o.vehicle AND since <= o.created_at AND kind = 'company')) AS payer
    FROM visits o WHERE stage <> ''
) WHERE id = visit AND payer IS NOT NULL AND payer IS NOT customer;

UPDATE visits SET
    input = json_patch(input, json_object('numbered', input ->> 'order',
        'assigned', CASE WHEN customer IS NOT NULL THEN json('true') END)),
    appointment = CASE WHEN stage = 'booked' THEN expected ELSE date(created_at / 1000, 'unixepoch') END,
    bill_version = work_id IS NOT NULL AND EXISTS (
        SELECT 1 FROM json_each(input, '$.lines') WHERE coalesce(value ->> 'pay', 'customer') = 'customer'),
    -- An invoice is in force while its credit notes leave some quantity.
    billed_version = 0 < (SELECT coalesce(sum((line.value ->> 'quantity') * CASE WHEN credits IS NULL THEN 1 ELSE -1 END), 0)
        FROM invoices, json_each(content, '$.lines') AS line WHERE source = 'visit/' || visits.id)
WHERE stage <> '';

-- The expression must equal visits.compactNumber.
CREATE INDEX visits_by_number ON visits (lower(replace(replace(replace(replace(replace(replace(replace(
    input ->> 'order', ' ', ''), '-', ''), '/', ''), '.', ''), '_', ''), '#', ''), ':', '')));
CREATE INDEX visits_by_appointment ON visits (appointment, id) WHERE stage NOT IN ('', 'cancelled');
CREATE INDEX visits_unbilled ON visits (id) WHERE bill_version <> billed_version;
CREATE INDEX visits_late ON visits (id) WHERE input -> 'late' IS NOT NULL;
CREATE INDEX visits_with_driver ON visits (id) WHERE input ->> 'driver' IS NOT NULL;
