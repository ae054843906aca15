-- +goose Up
-- The money of the warranty claims in known_cases. It is derived from the log and from the documents on the nodes.
CREATE TABLE claims (
    id        TEXT PRIMARY KEY,
    vin       TEXT NOT NULL REFERENCES vehicles (vin) ON DELETE CASCADE,
    opener    TEXT NOT NULL, -- the claiming member
    order_no  TEXT NOT NULL,
    opened    INTEGER NOT NULL,
    state     TEXT NOT NULL,
    figures   TEXT NOT NULL, -- readmodel.Figures as JSON
    unsettled INTEGER NOT NULL DEFAULT 1,
    revision  INTEGER NOT NULL DEFAULT 0, -- counts the changes that the feed has reported
    check_at  INTEGER DEFAULT 0 -- when to read the amounts again: 0 after a change, NULL if they are complete
) STRICT;
CREATE INDEX claims_by_date ON claims (opened, id);
CREATE INDEX claims_unsettled ON claims (opened, id) WHERE unsettled;
CREATE INDEX claims_by_vehicle ON claims (vin);
CREATE INDEX claims_to_check ON claims (check_at) WHERE check_at IS NOT NULL;

INSERT INTO claims (id, vin, opener, order_no, opened, state, figures)
SELECT id, vin, '', order_no, opened, state,
    '{"claimed":{"unknown":true},"approved":{"unknown":true},"requested":{"unknown":true},' ||
    '"paid":{"unknown":true},"outstanding":{"unknown":true}}'
FROM known_cases WHERE kind = 'warranty';

-- The cases in which the member has chosen not to appeal. The log has no record for this.
CREATE TABLE accepted_decisions (
    case_id TEXT PRIMARY KEY
) STRICT, WITHOUT ROWID;
