package stamp

import (
	"encoding/base64"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
)

func exampleCertificate(t testing.TB) string {
	der, err := os.ReadFile("../rfc3161/testdata/root.der")
	if err != nil {
		t.Fatal(err)
	}
	return base64.StdEncoding.EncodeToString(der)
}

func TestAuthorities(t *testing.T) {
	certificate := exampleCertificate(t)
	valid := "# timestamp-authority tsa.example " + certificate + " https://tsa.example/ 600s"
	all, err := Authorities("# a comment\n" + valid + "\nquorum nodes\n")
	if err != nil || len(all) != 1 || all[0].Interval != 10*time.Minute || all[0].String() != valid {
		t.Fatalf("%v, %v", all, err)
	}
	for rest, reason := range map[string]string{
		"other":                "expected <name>",
		"other AAAA":           "X.509",
		"Other " + certificate: "valid name",
		"other " + certificate: "same name or certificate",
		"other " + certificate + " https://tsa.example/ 0s":  "interval",
		"other " + certificate + " https://tsa.example/ 25h": "interval",
	} {
		all, err := Authorities(valid + "\n" + directive + rest + "\n")
		if len(all) != 1 || fault.Code(err) != "policy_outside" || !strings.Contains(err.Error(), reason) {
			t.Errorf("want the valid authority and an error with %q; got %d authorities and %v", reason, len(all), err)
		}
	}
}

func FuzzAuthorities(f *testing.F) {
	f.Add(directive + "tsa.example " + exampleCertificate(f) + " https://tsa.example/ 1h\n")
	f.Fuzz(func(t *testing.T, policy string) {
		all, _ := Authorities(policy)
		for _, a := range all {
			if again, err := Authorities(a.String()); err != nil || again[0].String() != a.String() {
				t.Errorf("%s: %v", a, err)
			}
		}
	})
}
