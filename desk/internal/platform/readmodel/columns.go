package readmodel

import "github.com/milepost-log/milepost/desk/internal/platform/authz"

// JoinVehicle returns the SQL joins that VehicleColumns needs. The argument names the column that holds the vehicle
// ID, and must be a constant.
func JoinVehicle(column string) string {
	return ` LEFT JOIN vehicles v ON v.vin = ` + column + ` LEFT JOIN registrations r ON r.vehicle = v.id
		LEFT JOIN customers c ON c.id = r.customer AND v.has_customer`
}

// Columns maps the columns of a list to SQL expressions, as store.Query.Sorted expects.
type Columns map[string]string

// VehicleColumns returns the "vehicle", "plate" and "customer" columns. For a user who may not see customers, the
// last two are empty strings, so even sorting by them reveals nothing.
func VehicleColumns(by authz.Principal) Columns {
	columns := Columns{"vehicle": "coalesce(v.name, '') COLLATE NOCASE", "plate": "''", "customer": "''"}
	if by.Can(authz.ViewCustomers) {
		columns["plate"], columns["customer"] = "coalesce(r.plate, '')", "coalesce(c.name, '') COLLATE NOCASE"
	}
	return columns
}

// Select lists the expressions for vehicle, plate and customer.
func (c Columns) Select() string { return c["vehicle"] + ", " + c["plate"] + ", " + c["customer"] }
