-- +goose Up
-- The member of the log that a corporate client is. It may order parts under that member's warranty claims.
ALTER TABLE clients ADD COLUMN member TEXT NOT NULL DEFAULT '';
CREATE INDEX part_orders_by_claim ON part_orders (detail ->> 'claim', id) WHERE warranty;

-- The special parts that are set aside for their requesters.
CREATE INDEX part_requests_by_hold ON part_requests (detail ->> '$.hold.part', id) WHERE detail ->> '$.hold.part' IS NOT NULL;

-- A part is due for reordering while its unreserved quantity is below this level.
ALTER TABLE stock_levels ADD COLUMN reorder INTEGER NOT NULL DEFAULT 0;
CREATE INDEX stock_levels_low ON stock_levels (part, warehouse) WHERE on_hand - reserved < reorder;
