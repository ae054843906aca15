package identity_test

import (
	"fmt"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/customerdata/profiles/profilestest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

const vin = "VF1RJA00000000001"

var (
	admin        = profilestest.Admin
	intelligence = profilestest.Member(authz.Intelligence)
	odile        = customers.Contact{Name: "Odile Exemple", Email: "family@owner.example", Phone: "+33 6 39 98 12 34"}
)

func TestMatching(t *testing.T) {
	f := profilestest.New(t)
	f.Must(f.Customers.Assign(t.Context(), admin, f.AddCustomer(odile), vin, ""))
	// The steps build on each other. Every row names the first customer's vehicle.
	for i, step := range []struct {
		why, person string // customer_id, name, email and phone
		customer    int64
		reviews     string
	}{
		{"email and name", `,"EXEMPLE, Odilé",Family@Owner.example,`, 1, ""},
		{"phone and name", "A,Odile Exemple,,06.39.98.12.34", 1, ""},
		{"source ID alone", "A,,,", 1, ""},
		{"source ID with a new name", "A,Odile Martin,other@owner.example,", 1, ""},
		{"shared VIN", ",Marc Autre,marc@owner.example,", 2, ""},
		{"family email", ",Paul Exemple,family@owner.example,", 3, "1 address"},
		{"family phone", ",Anne Exemple,,0639981234", 4, "1 address"},
		{"namesake", ",Marc Autre,,", 5, "2 name"},
		{"other punctuation in the email", ",Marc Autre,m.arc@owner.example,", 6, "2 name, 5 name"},
		{"other country code", ",Anne Exemple,,+33 7 00 00 00 01", 7, "4 name"},
		{"other country code", ",Anne Exemple,,+49 7 00 00 00 01", 8, "4 name, 7 name"},
		{"the source has two IDs", "B,Odile Exemple,family@owner.example,", 9, "1 details, 3 address"},
		{"two customers match", ",Odile Exemple,family@owner.example,", 10, "1 details, 3 address, 9 details"},
		{"the same ambiguous details", ",Odile Exemple,family@owner.example,", 10, "1 details, 3 address, 9 details"},
	} {
		result := f.Import(intelligence, "survey", "id,date,vin,customer_id,name,email,phone",
			fmt.Sprintf("%d,2027-01-04,%s,%s", i, vin, step.person))
		if result.Customers[0] != step.customer {
			t.Errorf("%s: matched customer %d, want %d", step.why, result.Customers[0], step.customer)
		}
		f.Want("candidate, reason", fmt.Sprint("match_reviews WHERE customer = ", step.customer, " ORDER BY candidate"),
			step.reviews)
	}
	f.Want("name, email", "customers WHERE id = 1", "Odile Exemple family@owner.example")
	f.Want("customer", "registrations", "1")

	// Source IDs of different functions are unrelated.
	other := f.Import(profilestest.Member(authz.Loyalty), "loyalty", "id,date,customer_id,name", "1,2027-01-04,A,Emma")
	if other.Created != 1 {
		t.Errorf("another function's ID matched customer %d", other.Customers[0])
	}
	if _, err := f.TryImport(intelligence, "survey", "id,date,customer,customer_id", "x,2027-01-04,2,A"); err == nil {
		t.Error("a source ID was accepted with another customer's number")
	}
}

func TestAPlaceholderAddressDoesNotFloodTheReviews(t *testing.T) {
	f := profilestest.New(t)
	lines := []string{"id,date,name,email"}
	for i := range 30 {
		lines = append(lines, fmt.Sprintf("%d,2027-01-04,Customer N%[1]d,none@garage.example", i))
	}
	result := f.Import(intelligence, "survey", append(lines, "last,2027-01-04,Customer N29,none@garage.example")...)
	if result.Created != 30 || result.Uncertain != 5 || result.Customers[30] != 30 {
		t.Errorf("got %+v", result)
	}
}
