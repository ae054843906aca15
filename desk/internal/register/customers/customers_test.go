package customers

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

const clio, kangoo, twingo = "VF1AAAA0000000001", "VF1AAAA0000000002", "VF1AAAA0000000003"

var administrator = authz.Principal{Account: 1, Role: authz.Administrator}

func checkIn(t *testing.T, s *Service, in CheckIn) (id int64) {
	t.Helper()
	storetest.Update(t, s.cfg.DB, func(tx *store.Tx) (err error) {
		id, err = s.CheckIn(tx, administrator, in)
		return err
	})
	return id
}

func TestCustomerIsStoredOnce(t *testing.T) {
	s := New(Config{DB: storetest.Open(t), Privacy: new(privacy.Registry)})
	odile := checkIn(t, s, CheckIn{VIN: clio, Plate: "gh-482-kl", Name: "Odile Exemple", Phone: "06 39 98 12 34"})
	for _, in := range []CheckIn{
		{VIN: clio, Name: "odile  EXEMPLE"},
		{VIN: clio, Plate: "GH-482-KL"},
		{VIN: kangoo, Name: "Odile Exemple", Phone: "+33 6 39 98 12 34"},
	} {
		if checkIn(t, s, in) != odile {
			t.Errorf("%+v did not resolve to the existing customer", in)
		}
	}
	// A buyer may be entered shortly before the sale is logged, and is then confirmed by name.
	storetest.Update(t, s.cfg.DB, func(tx *store.Tx) error {
		return tx.Exec(`UPDATE vehicles SET customer_since = 1, owner_changed_at = 2`)
	})
	if checkIn(t, s, CheckIn{VIN: clio, Name: "Odile Exemple"}) != odile {
		t.Error("confirming the customer after a sale created a duplicate")
	}
	if checkIn(t, s, CheckIn{VIN: twingo, Name: "Odile Exemple"}) == odile {
		t.Error("a namesake was merged with the existing customer")
	}
	got, err := s.OfVehicle(t.Context(), administrator, clio)
	want := (Contact{Name: "Odile Exemple", Phone: "06 39 98 12 34"})
	if err != nil || got.Customer.Contact != want || got.Plate != "GH-482-KL" {
		t.Errorf("registration is %+v, %v", got, err)
	}
}

func TestValidation(t *testing.T) {
	for in, field := range map[CheckIn]string{
		{}: "",
		{Plate: "MÜ-AB 12E", Name: "李", Phone: "(+49) 89/123456"}: "",
		{Plate: "<b>"}:                   "plate",
		{Plate: strings.Repeat("A", 17)}: "plate",
		{Phone: "0639981234"}:            "customer",
		{Name: strings.Repeat("é", 121)}: "customer",
		{Name: "Odile", Phone: "ask"}:    "phone",
	} {
		if got := strings.Join(slices.Sorted(maps.Keys(in.Validate())), ","); got != field {
			t.Errorf("%+v has errors for %q, want %q", in, got, field)
		}
	}
}

func TestServiceDeniesByDefault(t *testing.T) {
	s, ctx := New(Config{DB: storetest.Open(t), Privacy: new(privacy.Registry)}), t.Context()
	in := CheckIn{VIN: clio, Name: "Odile Exemple"}
	id := checkIn(t, s, in)
	for _, role := range []authz.Role{"", "unlisted", authz.Reader, authz.Customer} {
		by := authz.Principal{Account: 2, Role: role, Vehicles: map[string]time.Time{clio: time.Now()}}
		_, getErr := s.Get(ctx, by, id)
		_, searchErr := s.Search(ctx, by, "", "")
		_, vehicleErr := s.OfVehicle(ctx, by, clio)
		_, addErr := s.Add(ctx, by, s.NewFormID(), in.contact())
		for i, err := range []error{
			getErr, searchErr, vehicleErr, addErr, s.Update(ctx, by, Customer{ID: id}), s.Register(ctx, by, in, 1),
			s.Assign(ctx, by, id, clio, ""), s.Erase(ctx, by, id),
		} {
			if !errors.Is(err, authz.ErrForbidden) {
				t.Errorf("role %q, call %d: %v", role, i, err)
			}
		}
	}
}
