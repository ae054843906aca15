package witnessing

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
)

func FuzzParse(f *testing.F) {
	const origin = "milepost.example/test"
	key, err := certs.NewEd25519Signer(origin, make([]byte, certs.SeedSize))
	if err != nil {
		f.Fatal(err)
	}
	valid := "# witness-submission-key " + key.VKey() + "\n# witness-settings w.example 10s https://w.example/read\n"
	terms, err := Parse(valid, origin)
	if err != nil || KeyLine(terms.Key.VKey())+"\n"+terms.Witnesses["w.example"].String()+"\n" != valid ||
		terms.Interval("w.example") != 10*time.Second || terms.Interval("older") != undeclaredInterval {
		f.Fatalf("%+v, %v", terms, err)
	}
	if _, err := Parse(valid, "another.example/log"); err == nil {
		f.Error("accepted the key of another log")
	}
	for line, reason := range map[string]string{
		KeyLine(key.VKey()):                "earlier line",
		settingsDirective + "w.example 5s": "same name",
		trialDirective + "w.example 7":     "tree size",
		settingsDirective + "other":        "expected",
		settingsDirective + "other 0s":     "interval",
		settingsDirective + "other 2h":     "interval",
	} {
		got, err := Parse(valid+line, origin)
		if fault.Code(err) != "policy_outside" || !strings.Contains(err.Error(), reason) || len(got.Witnesses) != 1 {
			f.Errorf("%s: %v", line, err)
		}
		f.Add(valid + line)
	}
	f.Fuzz(func(t *testing.T, policy string) {
		terms, _ := Parse(policy, origin)
		for name, settings := range terms.Witnesses {
			if again, err := Parse(settings.String(), origin); err != nil || !reflect.DeepEqual(again.Witnesses[name], settings) {
				t.Errorf("%s: %v", settings, err)
			}
		}
	})
}
