package recording

import (
	"strings"
	"testing"

	"github.com/milepost-log/milepost/record"
)

func TestParseVINs(t *testing.T) {
	for typed, want := range map[string]string{
		"vf1aaaa0000000002, VF1AAAA0000000001\nVF1AAAA0000000002;": "VF1AAAA0000000001 VF1AAAA0000000002",
		"VF1AAAA0000000009 - VF1AAAA0000000011":                    "VF1AAAA0000000009 VF1AAAA0000000010 VF1AAAA0000000011",
		"1HGCM82633A004352..1HGCM82673A004354":                     "1HGCM82633A004352 1HGCM82653A004353 1HGCM82673A004354",

		"1HGCM82633A004352-1HGCM82633A004354": "record.error.range", // wrong check digit
		"VF1AAAA0000000009-VF1BAAA0000000011": "record.error.range",
		"VF1AAAA0000000011-VF1AAAA0000000009": "record.error.range",
		"VF1AAAA0000000001-VF1AAAA0000900000": "record.error.too_many",
		"VF1AAAA0000000001\nVF1AAAA":          "record.error.vin",
	} {
		if vins, problem := parseVINs(typed); strings.Join(vins, " ")+problem.ID != want {
			t.Errorf("%q gives %v %s, want %s", typed, vins, problem.ID, want)
		}
	}
}

func FuzzParseVINs(f *testing.F) {
	f.Add("1HGCM82633A004352-1HGCM82673A004354\nshort/AB-12")
	f.Fuzz(func(t *testing.T, typed string) {
		vins, _ := parseVINs(typed)
		for _, vin := range vins {
			if _, err := record.ParseVehicle(vin); err != nil || len(vins) > maxVehicles {
				t.Fatalf("%q among %d vehicles: %v", vin, len(vins), err)
			}
		}
	})
}

func TestParseNumber(t *testing.T) {
	for typed, want := range map[string]int64{"12": 1200, "91,5": 9150, "-0.25": -25} {
		if got, _ := parseNumber("soh_100", record.Whole{}, typed); got.Int != want {
			t.Errorf("%q is %d hundredths, want %d", typed, got.Int, want)
		}
	}
	for _, typed := range []string{"-", ".", "1.234", "1e3", "1,2,3", "99999999999999999999"} {
		if got, _ := parseNumber("soh_100", record.Whole{}, typed); got.Kind != 0 {
			t.Errorf("%q is accepted as %d", typed, got.Int)
		}
	}
}
