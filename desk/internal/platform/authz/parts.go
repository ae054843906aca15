package authz

// The permissions that concern the sale of parts. On the portal they are limited to the user's own company.
const (
	ViewParts     Permission = "parts.view"    // see the catalogue, prices and orders, and create API tokens
	OrderParts    Permission = "parts.order"   // place, change and return orders
	ApproveOrders Permission = "parts.approve" // approve a colleague's order
	SupplyParts   Permission = "parts.supply"  // staff: book stock, ship orders and decide requests
	PriceParts    Permission = "parts.price"   // staff: import the catalogue, and set discounts and delivery terms
)
