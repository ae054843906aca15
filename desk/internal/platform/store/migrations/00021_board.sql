-- +goose Up

-- Today selects and counts the current orders from this index alone, because their rows are scattered over the table.
CREATE INDEX visits_board ON visits (stage, expected, id, state, vehicle, reading_id, flagged, decision)
    WHERE state = 'open' OR stage IN ('booked', 'ready');
