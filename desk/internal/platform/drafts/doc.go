// Package drafts stores form input that is not on the log yet, so that it survives validation errors, outages and
// expired sessions.
//
// A draft belongs to one account and one page, and only that account can resume or change it. Once its form
// has been submitted, a draft no longer changes. Package submit deletes it when the log has accepted the form's records.
package drafts
