package demo

import (
	"fmt"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/node/embed"
)

// The members of the demo's log.
const (
	garage      = "dealer.example/lyon"
	otherGarage = "dealer.example/turin"
	motStation  = "inspection.example/leeds"
	insurer     = "insurer.example/mutual" // also an auditor
	station     = "station.example"
	maker       = "maker.example"
	lessor      = "lessor.example"
	arbitration = "arbitration.example"
)

func member(name, legalName, kind string) string {
	return fmt.Sprintf(`
[[member]]
name = %q
legal_name = "%s (example)"
kind = [%q]
country = "FR"
zone = "Europe/Paris"
admins = ["chief", "deputy"]
`, name, legalName, kind)
}

var clusterFile = embed.Example +
	member(station, "Contrôle Technique du Rhône", "PTI") +
	member(lessor, "Alpine Leasing", "FIN") +
	member(arbitration, "Motor Arbitration", "ARB") +
	member(maker, "Example Motors", "MFR") + "wmi = [\"VF1\"]\n"

// role is a choice on the demo's first page. Its messages are "demo.ID" and "demo.ID.work".
type role struct {
	ID     string
	member string
	// role is the account's role. Staff accounts are created automatically. For other accounts, one of the scenes
	// must call world.join.
	role authz.Role
	home string // path of the first page
}

var roles = []role{
	{"reception", garage, authz.Reception, "/"},
	{"mechanic", garage, authz.Workshop, "/"},
	{"owner", garage, authz.Owner, "/"},
	{"fleet_client", garage, authz.ClientAdministrator, "/fleet"},
	{"parts_buyer", maker, authz.ClientAdministrator, "/parts/orders"},
	{"manufacturer", maker, authz.Support, "/"},
	{"appeals", maker, authz.Support, "/cases"},
	{"warranty_payments", maker, authz.Financier, "/"},
	{"manufacturer_administrator", maker, authz.Administrator, "/flows"},
	{"inspector", station, authz.Workshop, "/"},
	{"insurer", insurer, authz.Reception, "/"},
	{"lessor", lessor, authz.Financier, "/"},
	{"arbitrator", arbitration, authz.Arbitrator, "/"},
	{"appeal_arbitrator", arbitration, authz.Arbitrator, "/cases"},
	{"auditor", insurer, authz.Reader, "/members"},
	{"aftersales", garage, authz.AfterSales.Role(), "/flows"},
	{"administrator", garage, authz.Administrator, "/people"},
}

// functionRoles returns a further choice for each business function.
func functionRoles() (choices []role) {
	for _, function := range authz.Functions {
		choices = append(choices, role{string(function.Role()), garage, function.Role(), "/facts"})
	}
	return choices
}

// scenes lists the functions that create the demo's data. They run when the log is new, and schedule their later steps
// on the timeline. Steps that are due at the same time run in this order.
var scenes = []func(*world){
	hireStaff,
	openPortals,
	brandPortals, setUpWorkshop,
	buildVehicles,
	registerCustomers,
	admitFleet,
	writeHistories,
	importRealHistories,
	leaseInsureAndInspect,
	recallVehicles,
	fillWorkshop,
	claimWarranty,
	contestReadings,
	sellParts,
	importPrices,
	followLog,
	admitOwner,
	reportDamage,
	askForHelp,
	applyForAccess,
	handOver,
	saveSegments,
	countReadings,
	investigateRenewals,
	inviteColleagues,
	useOutside,
}
