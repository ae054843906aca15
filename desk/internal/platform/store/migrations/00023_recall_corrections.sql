-- +goose Up

-- Jobs that cannot continue until something happens elsewhere.
CREATE TABLE parked_jobs (
    event TEXT NOT NULL,
    kind  TEXT NOT NULL,
    key   TEXT NOT NULL,
    PRIMARY KEY (event, kind, key)
) STRICT, WITHOUT ROWID;

-- Recalls whose state in a vehicle's effective history differs from their state in the campaign's history.
CREATE TABLE recall_corrections (
    vin      TEXT NOT NULL,
    campaign TEXT NOT NULL,
    last     TEXT NOT NULL, -- leaf hash of the recall's latest record; a later record supersedes this row
    state    TEXT NOT NULL,
    PRIMARY KEY (vin, campaign)
) STRICT, WITHOUT ROWID;
CREATE INDEX recall_corrections_campaign ON recall_corrections (campaign);

CREATE INDEX campaigns_to_reopen ON campaigns (published, number) WHERE own AND summary ->> 'to_reopen' > 0;
