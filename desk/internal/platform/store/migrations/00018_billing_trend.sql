-- +goose Up
CREATE INDEX account_entries_by_day ON account_entries (day, kind, amount);
