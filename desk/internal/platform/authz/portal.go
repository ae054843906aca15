package authz

import (
	"slices"
)

// The roles of portal accounts. They never apply to an account on the staff site.
const (
	Owner               Role = "owner"
	ClientAdministrator Role = "client_administrator"
	ClientCustomer      Role = "client_customer"
	ClientFinancier     Role = "client_financier"
)

// PortalKey is the role of the account that signs records on behalf of all portal users. Nobody can sign in to that
// account.
const PortalKey Role = "portal_key"

var (
	// CompanyRoles lists the roles within a corporate client.
	CompanyRoles = []Role{ClientCustomer, ClientFinancier, ClientAdministrator}
	// PortalRoles lists all roles of portal accounts.
	PortalRoles = slices.Concat([]Role{Owner}, CompanyRoles)
)

// IsPortal reports whether the role is for an account on the portal.
func (r Role) IsPortal() bool { return slices.Contains(PortalRoles, r) }
