-- +goose Up

-- The entry that a client wants corrected; empty for other tickets.
ALTER TABLE tickets ADD COLUMN vin TEXT NOT NULL DEFAULT '';
ALTER TABLE tickets ADD COLUMN leaf TEXT NOT NULL DEFAULT '';

-- The sort orders of the list of all tickets, with the expressions of package helpdesk.
CREATE INDEX tickets_by_subject ON tickets (subject COLLATE NOCASE, id);
CREATE INDEX tickets_by_priority ON tickets (instr('[normal high urgent]', priority), id);
CREATE INDEX tickets_by_state ON tickets (format('%s %020d', state, due_at), id);
