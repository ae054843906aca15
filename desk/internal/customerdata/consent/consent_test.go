package consent

import (
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
)

func TestOnlyTheCustomerOrStaffMayDecide(t *testing.T) {
	for _, test := range []struct {
		role   authz.Role
		client int64
		want   bool
	}{
		{authz.Owner, 1, true}, {authz.ClientAdministrator, 1, true}, {authz.Reception, 0, true},
		{authz.Owner, 2, false}, {authz.ClientAdministrator, 2, false}, {authz.ClientCustomer, 1, false},
		{authz.Workshop, 0, false}, {authz.Marketing.Role(), 0, false},
	} {
		if MayDecide(authz.Principal{Role: test.role, Client: test.client}, 1) != test.want {
			t.Errorf("wrong result for %+v", test)
		}
	}
}
