package authz

import (
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/scalar"
)

func TestUnknownRoleIsDeniedEverything(t *testing.T) {
	for _, role := range []Role{"", "intern", "Administrator", Staff, AnyFunction} {
		p := Principal{Role: role, Vehicles: map[string]time.Time{"A": {}}}
		for _, permission := range []Permission{OwnAccount, ViewVehicles, UseFunction} {
			scope, err := p.Scope(permission)
			if condition, _ := scope.SQL("vin"); err == nil || scope.Allows("A") || condition != "FALSE" {
				t.Errorf("role %q has the permission %s", role, permission.Name)
			}
		}
		if p.CanSubmit("case.message/1") {
			t.Errorf("role %q can submit records", role)
		}
	}
	if Administrator.Can(Permission{}) {
		t.Error("a route that names no permission is open to administrators")
	}
}

func TestCustomerScope(t *testing.T) {
	p := Principal{Role: Customer, Vehicles: map[string]time.Time{"A": {}, "B": {}}}
	if p.RequireVehicle(ViewVehicles, "A") != nil {
		t.Error("the customer cannot view an assigned vehicle")
	}
	if p.RequireVehicle(ViewVehicles, "C") == nil || p.RequireVehicle(ViewCases, "A") == nil {
		t.Error("the check does not require both scope and permission")
	}
	scope, _ := p.Scope(ViewVehicles)
	if condition, args := scope.SQL("vin"); condition != "vin IN (?, ?)" || len(args) != 2 {
		t.Errorf("SQL = %q %v", condition, args)
	}
}

func TestApprovalLimit(t *testing.T) {
	limited := Principal{Limit: &scalar.Amount{Hundredths: 50000, Currency: "EUR"}}
	for text, allowed := range map[string]bool{"500.00 EUR": true, "500.01 EUR": false, "1.00 GBP": false} {
		amount, _ := scalar.ParseAmount(text, "")
		if err := limited.CheckApproval(amount, true); (err == nil) != allowed {
			t.Errorf("approving %s: %v", text, err)
		}
		if limited.CheckApproval(amount, false) == nil || (Principal{}).CheckApproval(amount, false) != nil {
			t.Errorf("an incomplete total of %s must require a user without a limit", text)
		}
	}
}

func TestRolesAreDescribed(t *testing.T) {
	for _, role := range Roles {
		if !i18n.Has(role.Label().ID) || !i18n.Has(role.Description().ID) {
			t.Errorf("role %s is missing from the catalogue", role)
		}
	}
}
