-- +goose Up

-- The last day on which the document of an erased customer must be retained, as YYYY-MM-DD; otherwise empty.
ALTER TABLE invoices ADD COLUMN restricted_until TEXT NOT NULL DEFAULT '';
CREATE INDEX invoices_by_customer ON invoices (customer);
CREATE INDEX invoices_restricted ON invoices (restricted_until) WHERE restricted_until <> '';
UPDATE invoices SET restricted_until = (substr(content ->> 'date', 1, 4) + 10) || '-12-31'
WHERE customer NOT IN (SELECT id FROM customers);

CREATE INDEX visits_with_notes ON visits (id) WHERE input ->> 'notes' IS NOT NULL;

-- The customers whom a visit's notes may describe, although the visit or its vehicle now has another customer.
CREATE TABLE visit_former_customers (
    customer INTEGER NOT NULL,
    visit    TEXT NOT NULL,
    PRIMARY KEY (customer, visit)
) STRICT, WITHOUT ROWID;

-- +goose StatementBegin
CREATE TRIGGER remember_visit_customer AFTER UPDATE OF customer ON visits
WHEN old.customer IS NOT NULL AND old.customer IS NOT new.customer AND old.input ->> 'notes' IS NOT NULL BEGIN
    INSERT INTO visit_former_customers VALUES (old.customer, old.id) ON CONFLICT DO NOTHING;
END;

CREATE TRIGGER remember_vehicle_customer AFTER UPDATE OF customer ON registrations
WHEN old.customer IS NOT NULL AND old.customer IS NOT new.customer BEGIN
    INSERT INTO visit_former_customers SELECT old.customer, id FROM visits
    WHERE vehicle = (SELECT vin FROM vehicles WHERE id = old.vehicle) AND +customer IS NULL
        AND input ->> 'notes' IS NOT NULL
        -- A draft that names a contact belongs to the new customer, who is being registered from it.
        AND input ->> '$.contact.name' IS NULL
    ON CONFLICT DO NOTHING;
END;

CREATE TRIGGER erase_former_visit_notes AFTER DELETE ON customers BEGIN
    UPDATE visits SET input = json_remove(input, '$.notes')
    WHERE id IN (SELECT visit FROM visit_former_customers WHERE customer = old.id);
    DELETE FROM visit_former_customers WHERE customer = old.id;
END;
-- +goose StatementEnd
