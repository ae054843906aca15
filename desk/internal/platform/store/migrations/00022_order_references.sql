-- +goose Up
-- Finds and sorts parts orders by the buyer's reference. The expression must equal orders.compactReference.
CREATE INDEX part_orders_by_reference ON part_orders (lower(replace(replace(replace(replace(replace(replace(replace(
    coalesce(detail ->> 'reference', ''), ' ', ''), '-', ''), '/', ''), '.', ''), '_', ''), '#', ''), ':', '')), id);
