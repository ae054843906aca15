-- +goose Up

-- The outside services whose latest request failed. The rows contain no personal data.
CREATE TABLE outages (
    service  TEXT PRIMARY KEY,
    since    INTEGER NOT NULL,
    retry_at INTEGER NOT NULL,
    failures INTEGER NOT NULL,
    code     TEXT NOT NULL,
    detail   TEXT NOT NULL
) STRICT;

-- Mail has its own sender, and is retained after a failure.
ALTER TABLE mails ADD COLUMN state TEXT NOT NULL DEFAULT 'waiting' CHECK (state IN ('waiting', 'rejected', 'expired'));
ALTER TABLE mails ADD COLUMN attempts INTEGER NOT NULL DEFAULT 0;
ALTER TABLE mails ADD COLUMN run_at INTEGER NOT NULL DEFAULT 0;
ALTER TABLE mails ADD COLUMN give_up_at INTEGER NOT NULL DEFAULT 0; -- end of the automatic attempts
ALTER TABLE mails ADD COLUMN useless_at INTEGER; -- the mail cannot be sent from this time on; NULL if there is no limit
ALTER TABLE mails ADD COLUMN reply TEXT NOT NULL DEFAULT ''; -- status codes of the latest refusal
UPDATE mails SET give_up_at = created_at + 3 * 86400000;
UPDATE mails SET useless_at = give_up_at WHERE notification IS NULL;
CREATE INDEX mails_due ON mails (state, run_at, created_at);
CREATE INDEX mails_by_age ON mails (created_at, id);
DELETE FROM jobs WHERE kind = 'mail';
