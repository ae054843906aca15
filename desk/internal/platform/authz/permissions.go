package authz

import "slices"

// Permission is something that certain roles may do. The zero value is granted to nobody.
type Permission struct {
	Name    string
	holders *[]Role // a pointer, so that permissions are comparable
}

// Groups of roles, for Permit only. No account has one of them as its role.
const (
	Staff        Role = "*staff"    // the member's own staff
	Handlers     Role = "*handlers" // the staff other than readers
	AnyFunction  Role = "*function" // the roles of the business functions
	PortalUsers  Role = "*portal"   // owners and the users of companies
	CompanyUsers Role = "*company"
)

// Permit defines a permission and grants it to roles or groups of roles. A feature defines its permissions in its
// service, unless the services of other features check them too.
func Permit(name string, roles ...Role) Permission {
	handlers := []Role{Administrator, Reception, Workshop, Support, Arbitrator, Financier}
	groups := map[Role][]Role{
		Staff: append(handlers, Reader), Handlers: handlers, AnyFunction: functionRoles(),
		PortalUsers: PortalRoles, CompanyUsers: CompanyRoles,
	}
	var holders []Role
	for _, role := range roles {
		if members, isGroup := groups[role]; isGroup {
			holders = append(holders, members...)
		} else {
			holders = append(holders, role)
		}
	}
	return Permission{Name: name, holders: &holders}
}

// Can reports whether the role has a permission.
func (r Role) Can(permission Permission) bool {
	return permission.holders != nil && slices.Contains(*permission.holders, r)
}

// The permissions that the services of several features check.
var (
	// OwnAccount lets a user open the home page and manage one's own credentials.
	OwnAccount = Permit("account.own", Staff, PortalUsers, Customer, AnyFunction)
	// ViewVehicles lets a user search, read histories, download proofs and reports.
	ViewVehicles = Permit("vehicles.view", Staff, PortalUsers, Customer)
	// ShareVehicles lets a user create and revoke buyers' links.
	ShareVehicles = Permit("vehicles.share", Administrator, Reception, Owner, ClientAdministrator)
	// ViewVisits lets a user see the workshop's current and queued visits.
	ViewVisits = Permit("visits.view", Staff)
	// EnterVisits lets a user check vehicles in and record work.
	EnterVisits = Permit("visits.enter", Administrator, Reception, Workshop)
	// ViewPrices lets a user see amounts, and attachments that may contain them.
	ViewPrices = Permit("prices.view", Administrator, Reception, Support, Arbitrator, Financier, Reader)
	// ViewCustomers lets a user see and search customers' contact details.
	ViewCustomers = Permit("customers.view", Administrator, Reception, Workshop)
	// EditCustomers lets a user add and change customers and number plates.
	EditCustomers = Permit("customers.edit", Administrator, Reception)
	// ViewCases lets a user read corrections, disputes, claims and parts orders.
	ViewCases = Permit("cases.view", Staff)
	// OpenCases lets a user open a case about a vehicle.
	OpenCases = Permit("cases.open", Administrator, Reception)
	// SignRecords lets a user use the account's record key.
	SignRecords = Permit("records.sign", Handlers, Owner, ClientAdministrator, ClientCustomer, PortalKey)
	// ManageAccounts lets a user invite, change, reset and close accounts.
	ManageAccounts = Permit("accounts.manage", Administrator)
	// ViewAudit lets a user read the desk's audit trail.
	ViewAudit = Permit("audit.view", Administrator)
	// ViewReports lets a user see recall progress and the statistics on members for auditors.
	ViewReports = Permit("reports.view", Staff)
	// ManageProducts lets a user publish cover, service plans, required software and recalls.
	ManageProducts = Permit("products.manage", Administrator, Support)
	// UseFunction lets a user work with a business function's data; see Principal.ActsFor.
	UseFunction = Permit("function.use", Administrator, AnyFunction)
	// ManageFlows lets a user configure the data flows between business functions, and webhooks.
	ManageFlows = Permit("flows.manage", Administrator)
	// ManageBilling lets a user see accounts and receipts, issue invoices, record payments.
	ManageBilling = Permit("billing.manage", Administrator, Reception, Financier)
	// ManagePortal lets a user decide applications, and manage clients' accounts and vehicles.
	ManagePortal = Permit("portal.manage", Administrator, Reception)
	// UsePortal lets a user open the portal's home page, notifications and settings.
	UsePortal = Permit("portal.use", PortalUsers)
	// RequestService lets a user book, approve estimates, upload receipts and request corrections.
	RequestService = Permit("service.request", Owner, ClientAdministrator, ClientCustomer)
	// ViewInvoices lets a user see the client's own costs and invoices.
	ViewInvoices = Permit("invoices.view", Owner, ClientAdministrator, ClientFinancier)
	// ManageClient lets a user manage the accounts and settings of one's own company.
	ManageClient = Permit("client.manage", ClientAdministrator)
)
