-- +goose Up
-- An invitation's mail ends with the invitation. Existing mail was queued three days before its invitation expires.
ALTER TABLE mails ADD COLUMN invitation INTEGER REFERENCES invitations ON DELETE CASCADE;
CREATE INDEX mails_by_invitation ON mails (invitation);
UPDATE mails SET invitation = (
    SELECT id FROM invitations
    WHERE client = mails.customer AND email = lower(mails.content ->> 'to')
        AND abs(expires_at - 3 * 86400000 - mails.created_at) < 1000
) WHERE account = 0 AND notification IS NULL;

-- Why the latest test event failed; empty once the destination has accepted any event.
ALTER TABLE webhook_destinations ADD COLUMN trial_failure TEXT NOT NULL DEFAULT '';
