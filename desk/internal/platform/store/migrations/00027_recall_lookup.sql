-- +goose Up
-- Every member's recall campaigns, for looking up a vehicle whose history the member may not read.
CREATE TABLE recall_index (
    number      TEXT PRIMARY KEY,
    description TEXT NOT NULL DEFAULT '{}', -- recalls.description as JSON
    changes     INTEGER NOT NULL DEFAULT 1 -- changes in the feed since the campaign was read
) STRICT;
CREATE INDEX recall_index_changed ON recall_index (number) WHERE changes > 0;

-- The vehicles for which those campaigns are open.
CREATE TABLE recall_index_vehicles (
    number TEXT NOT NULL REFERENCES recall_index ON DELETE CASCADE,
    vin    TEXT NOT NULL,
    PRIMARY KEY (number, vin)
) STRICT, WITHOUT ROWID;
CREATE INDEX recall_index_by_vehicle ON recall_index_vehicles (vin);

INSERT INTO recall_index (number) SELECT number FROM campaigns;
INSERT OR IGNORE INTO recall_index (number) SELECT key FROM jobs WHERE kind = 'campaign';
