package governance

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/verify"
)

func TestOutsideChanges(t *testing.T) {
	origin := "milepost.example/test/" + strings.Repeat("0", 40)
	vkey := func(key interface{ VKey() string }, err error) string {
		if err != nil {
			t.Fatal(err)
		}
		return key.VKey()
	}
	seed := func(b byte) []byte { return bytes.Repeat([]byte{b}, 32) }
	policy := func(logSeed byte, more string) *verify.Policy {
		logKey := vkey(certs.NewEd25519Signer(origin, seed(logSeed)))
		text := verify.NewPolicy([]string{logKey}, vkey(certs.NewCosigner(origin+"/node/lyon", seed(1), time.Now)))
		p, err := verify.ParsePolicy([]byte(text + more))
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	witness := "witness notary.example " + vkey(certs.NewCosigner("notary.example", seed(2), time.Now)) + "\n"
	for want, changes := range map[string][]string{
		"add outside witness":    outsideChanges(policy(1, ""), policy(1, witness)),
		"remove outside witness": outsideChanges(policy(1, witness), policy(1, "")),
		"milepost outside keys":  outsideChanges(policy(1, witness), policy(2, witness)),
	} {
		if len(changes) != 1 || !strings.Contains(changes[0], want) {
			t.Errorf("got %q, want one line about %q", changes, want)
		}
	}
}
