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
    stage        TEXT NOT NULL, -- as in service.progress/1; empty for a draft
    expected     TEXT NOT NULL, -- YYYY-MM-DD, or empty
    decision     TEXT NOT NULL, -- JSON; the customer's response to the estimate
    flagged      INTEGER NOT NULL, -- an offline check-in turned out to need attention
    booked_by    INTEGER REFERENCES customers ON DELETE SET NULL, -- the client that booked on the portal
    customer     INTEGER REFERENCES customers ON DELETE SET NULL,
    reading_id   INTEGER REFERENCES records ON DELETE SET NULL,
    work_id      INTEGER REFERENCES records ON DELETE SET NULL
) STRICT;
CREATE INDEX visits_by_vehicle ON visits (vehicle, id);
CREATE INDEX visits_by_reading ON visits (reading_id);
CREATE INDEX visits_by_work ON visits (work_id);
CREATE INDEX visits_open ON visits (id) WHERE state = 'open' OR stage IN ('booked', 'ready');
CREATE INDEX visits_by_customer ON visits (customer);
CREATE INDEX visits_by_booker ON visits (booked_by);
CREATE INDEX visits_drafts ON visits (account, id) WHERE state = 'draft';
CREATE INDEX visits_with_contact ON visits (id) WHERE input -> 'contact' IS NOT NULL;

-- Notes may describe the customer, so they are erased too, even if the vehicle has since been sold.
-- +goose StatementBegin
CREATE TRIGGER erase_visit_notes BEFORE DELETE ON customers BEGIN
    UPDATE visits SET input = json_remove(input, '$.notes') WHERE customer = old.id OR booked_by = old.id;
END;
-- +goose StatementEnd
