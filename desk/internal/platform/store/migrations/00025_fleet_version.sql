-- +goose Up

-- Counts the changes that invalidate the cached lists of clients' vehicles. Newer facts do not count, because the
-- cache finds them by their version.
CREATE TABLE fleet_version (n INTEGER NOT NULL) STRICT;
INSERT INTO fleet_version VALUES (0);

-- +goose StatementBegin
CREATE TRIGGER fleet_vehicle_added AFTER INSERT ON client_vehicles
BEGIN UPDATE fleet_version SET n = n + 1; END;
CREATE TRIGGER fleet_vehicle_removed AFTER DELETE ON client_vehicles
BEGIN UPDATE fleet_version SET n = n + 1; END;
CREATE TRIGGER fleet_vehicle_changed AFTER UPDATE OF customer, observed ON client_vehicles
WHEN new.customer <> old.customer OR (new.observed > 0) <> (old.observed > 0)
BEGIN UPDATE fleet_version SET n = n + 1; END;
CREATE TRIGGER fleet_label_added AFTER INSERT ON fleet_labels
BEGIN UPDATE fleet_version SET n = n + 1; END;
CREATE TRIGGER fleet_label_changed AFTER UPDATE ON fleet_labels
BEGIN UPDATE fleet_version SET n = n + 1; END;
CREATE TRIGGER fleet_label_removed AFTER DELETE ON fleet_labels
BEGIN UPDATE fleet_version SET n = n + 1; END;
CREATE TRIGGER fleet_plate_added AFTER INSERT ON registrations
WHEN EXISTS (SELECT 1 FROM vehicles JOIN client_vehicles USING (vin) WHERE id = new.vehicle)
BEGIN UPDATE fleet_version SET n = n + 1; END;
CREATE TRIGGER fleet_plate_changed AFTER UPDATE OF plate, customer ON registrations
WHEN EXISTS (SELECT 1 FROM vehicles JOIN client_vehicles USING (vin) WHERE id = new.vehicle)
BEGIN UPDATE fleet_version SET n = n + 1; END;
CREATE TRIGGER fleet_plate_removed AFTER DELETE ON registrations
WHEN EXISTS (SELECT 1 FROM vehicles JOIN client_vehicles USING (vin) WHERE id = old.vehicle)
BEGIN UPDATE fleet_version SET n = n + 1; END;
CREATE TRIGGER fleet_facts_removed AFTER DELETE ON vehicle_facts
WHEN EXISTS (SELECT 1 FROM client_vehicles WHERE vin = old.vin)
BEGIN UPDATE fleet_version SET n = n + 1; END;
-- +goose StatementEnd
