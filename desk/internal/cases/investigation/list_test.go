package investigation

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

const testVIN = "VF1AAAA0000000001"

var testDay = time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)

func withVIN(list string) []byte { return []byte(strings.ReplaceAll(list, "@", testVIN)) }

var validLists = map[string][]Claim{
	"VIN\n@\n@\n":                           nil,
	"Owner,VIN,Mileage (km)\nOdile,@,0\n":   nil,
	"VIN,Claim no,Date\n@,C-1,2026-01-02\n": {{Reference: "C-1"}},
	"VIN,Mileage (km)\n@,\"84,210\"\n@,52300 miles\n": {
		{Value: 84_210, Unit: "KMT", Day: "2026-05-04", Undated: true}, {Value: 52_300, Unit: "SMI", Day: "2026-05-04", Undated: true},
	},
	"FIN;Kilometerstand;Einheit;Datum\n@;84.210;km;03.02.2026\n": {{Value: 84_210, Unit: "KMT", Day: "2026-02-03"}},
	"VIN,Miles,Date\n@,500,02/03/2026\n@,600,02/28/2026\n": {
		{Value: 500, Unit: "SMI", Day: "2026-02-03"}, {Value: 600, Unit: "SMI", Day: "2026-02-28"},
	},
}

func TestListsAreReadAsInsurersWriteThem(t *testing.T) {
	for list, claims := range validLists {
		got, err := readList(withVIN(list), "", testDay)
		if want := []listed{{testVIN, claims}}; err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %+v, %v; want %+v", list, got, err, want)
		}
	}
}

func TestInvalidListsAreRefused(t *testing.T) {
	manyClaims := "VIN,km\n"
	for km := range maxClaims + 1 {
		manyClaims += fmt.Sprintf("@,%d\n", 100+km)
	}
	for list, want := range map[string]string{
		"Plate\nAB-123-CD\n":        "form.table.unreadable",
		"VIN,km,Mileage\n@,10,20\n": "form.table.unreadable",
		"VIN\n":                     "form.table.rows",
		"VIN\n" + strings.Repeat("@\n", MaxRows+1):    "form.table.rows",
		"VIN,km\n@,84,210\n":                          "form.table.row",
		"VIN\nVF1\n":                                  "vehicle.invalid_vin",
		"VIN,km\n@,many\n":                            "case.invalid_mileage",
		"VIN,Mileage\n@,500\n":                        "investigation.no_unit",
		"VIN,km,Unit\n@,500,hours\n":                  "investigation.no_unit",
		"VIN,km,Date\n@,500,02/03/2026\n":             "investigation.invalid_date",
		"VIN,km,Date\n@,500,2026-05-06\n":             "investigation.invalid_date",
		"VIN,Reference\n@," + strings.Repeat("x", 65): "investigation.too_long",
		manyClaims: "investigation.too_many_claims",
	} {
		if _, err := readList(withVIN(list), "", testDay); !form.Reports(err, i18n.M(want)) || fault.Code(err) != "field" {
			t.Errorf("%.40q: got %v, want %s", list, err, want)
		}
	}
}

func FuzzReadList(f *testing.F) {
	for list := range validLists {
		f.Add(withVIN(list))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		vehicles, err := readList(data, "KMT", testDay)
		if errs, _ := errors.AsType[form.Errors](err); errs["file"].IsZero() == (len(vehicles) == 0) {
			t.Fatalf("%d vehicles, and the error %v", len(vehicles), err)
		}
		for _, v := range vehicles {
			if vin, err := authz.VehicleID(v.vin); err != nil || vin != v.vin {
				t.Errorf("the VIN %q is not normalised: %v", v.vin, err)
			}
			for _, c := range v.claims {
				if _, err := time.Parse(time.DateOnly, c.Day); c.Value != 0 && (err != nil || c.Unit == "") {
					t.Errorf("the claim %+v is incomplete", c)
				}
			}
		}
	})
}
