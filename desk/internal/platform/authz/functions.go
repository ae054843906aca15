package authz

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// Function is a business function, such as a department, that holds facts about customers. Its values are stored.
type Function string

// The business functions.
const (
	Intelligence Function = "intelligence"
	Marketing    Function = "marketing"
	Loyalty      Function = "loyalty"
	AfterSales   Function = "aftersales"
	Commerce     Function = "commerce"
	Insurance    Function = "insurance"
	Connected    Function = "connected"
	Finance      Function = "finance"
	Sales        Function = "sales"
	Research     Function = "research"
)

// Functions lists every business function.
var Functions = []Function{
	Intelligence, Marketing, Loyalty, AfterSales, Commerce, Insurance, Connected, Finance, Sales, Research,
}

const functionRolePrefix = "function_"

// Label returns the function's name for display.
func (f Function) Label() i18n.Message { return i18n.M("function." + string(f)) }

// Role returns the role of the function's accounts.
func (f Function) Role() Role { return Role(functionRolePrefix + f) }

// Function returns the business function to which a role belongs, or "".
func (r Role) Function() Function {
	if name, ok := strings.CutPrefix(string(r), functionRolePrefix); ok && slices.Contains(Functions, Function(name)) {
		return Function(name)
	}
	return ""
}

// AssignableRoles returns Roles followed by the roles of the business functions.
func AssignableRoles() []Role { return slices.Concat(Roles, functionRoles()) }

func functionRoles() (roles []Role) {
	for _, function := range Functions {
		roles = append(roles, function.Role())
	}
	return roles
}

// ActsFor reports whether the user belongs to a business function, or administers all of them.
func (p Principal) ActsFor(function Function) bool {
	return slices.Contains(Functions, function) && (p.Role == function.Role() || p.Can(ManageFlows))
}
