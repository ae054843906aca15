-- +goose Up
CREATE INDEX part_requests_by_order ON part_requests (detail ->> 'order');
