package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/rfc3161/tsatest"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/internal/testsupport/witnesstest"
	"github.com/milepost-log/milepost/verify/render"
)

// The procedure of docs/guides/operator/witnesses.md, with a real authority, a strict witness and a witness whose URL
// is wrong.
func TestOutsideCommands(t *testing.T) {
	t.Parallel()
	authority := tsatest.Start(t, tsatest.Options{OwnCertificateOnly: true})
	witness, err := certs.NewCosigner("notary.example", make([]byte, certs.SeedSize), time.Now)
	nodetest.Must(t, err)
	s := runOne(t)
	run := func(line string) (output string, status int) {
		command := s.command("milepost", strings.Fields(line)...)
		data, _ := command.CombinedOutput()
		return string(data), command.ProcessState.ExitCode()
	}
	want := func(line string, wantStatus int, words ...string) string {
		t.Helper()
		output, status := run(line)
		for _, word := range append(words, "") {
			if status != wantStatus || !strings.Contains(output, word) {
				t.Fatalf("%.80s: want status %d and %q, got %d:\n%s", line, wantStatus, word, status, output)
			}
		}
		return output
	}
	decide := func(draft, file string, words ...string) {
		t.Helper()
		want(draft+" -o "+file, 0, words...)
		want("member sign "+file+" --key keys/board.example_chair.governor.key", 0)
		want("member apply "+file, 0)
	}
	vin := nodetest.VIN(1)
	const check = " car.mileproof --policy trust.policy"
	nodetest.Eventually(t, "the first checkpoint", func() bool {
		_, status := run("prove " + vin + " -o car.mileproof")
		return status == 0
	})
	want("verify"+check, 0, "none listed in the trust policy")
	want("verify --require-timestamps"+check, 1, "timestamp_missing", "lists no timestamp authorities")

	root := filepath.Join(authority.Dir, "root.pem")
	s.write("bundle.pem", readFile(t, filepath.Join(authority.Dir, "chain.pem"))+readFile(t, root))
	want("outside add-authority tsa.example "+root+" "+authority.URL, 2, "policy_outside", "omits an intermediate")
	want("outside add-authority --no-trial tsa.example bundle.pem "+authority.URL, 2, "policy_outside", "exactly one")
	want("outside add-authority tsa.example cluster.toml "+authority.URL, 2, "policy_outside", "not an X.509")
	want("outside remove-witness lyon", 2, "policy_outside")
	decide("outside add-authority --every 1s tsa.example bundle.pem "+authority.URL, "1.proposal",
		"only the trust policy changes", "add timestamp authority tsa.example", "CN=Example timestamping chain")
	want("outside add-witness "+witness.VKey()+" "+authority.URL, 2, "policy_outside", "trial request failed")
	decide("outside add-witness --no-trial "+witness.VKey()+" "+authority.URL, "2.proposal", `add outside witness "notary.example"`)

	// A key rotation generates the next policy, which retains the outside parties.
	want("member request node lyon --renew log -o lyon.request", 0)
	decide("member propose node.changed --request lyon.request", "3.proposal", "milepost outside keys")
	want("outside list", 0, "outside witness", "every 1s")

	want("record new odometer.reading/1 --vehicle "+vin+
		" value=1000 unit=KMT precision=exact purpose=service_in result=read source=visual --submit", 0)
	want("prove "+vin+" -o car.mileproof", 0)
	nodetest.Eventually(t, "a timestamp of the seal", func() bool {
		return strings.Contains(want("policy refresh car.mileproof", 0), "existed by")
	})
	want("verify --require-timestamps"+check, 0, "1 of 1 record dated by tsa.example", `missing: "notary.example"`)
	want("verify --require-witnesses 1"+check, 1, "witness_missing", "refused for that reason alone")
	want("report --require-witnesses 1"+check, 1, "witness_missing")
	var report render.Report
	s.check(json.Unmarshal([]byte(want("verify --json"+check, 0)), &report))
	if report.Outside.Timestamped != 1 || report.Entries[0].Timestamp == nil || report.Outside.Witnesses[0].Signed {
		t.Errorf("%+v", report.Outside)
	}

	nodetest.Eventually(t, "the doctor's warning", func() bool {
		output, _ := run("doctor")
		return strings.Contains(output, "witness notary.example: the response has HTTP status 400; next attempt at") &&
			strings.Contains(output, "Z [outside_refused]")
	})

	// A witness that knows the nodes' log keys works, and continues to work once it has the submission key instead.
	var keys []string // the submission key is first
	for _, match := range regexp.MustCompile(`(?m)^key (\S+)$`).FindAllStringSubmatch(want("outside keys", 0, "Created"), -1) {
		keys = append(keys, match[1])
	}
	want("outside list-entry --every 1m https://board.example", 0, "vkey "+keys[0]+"\nqpd 1440\ncontact https://board.example\n",
		"does not list this key yet")
	earlier := witnesstest.Start(t, "earlier.example", 500*time.Millisecond, keys...)
	want("outside add-witness -o unused.proposal "+earlier.Key.VKey()+" "+earlier.URL, 0)
	strict := witnesstest.Start(t, "strict.example", 0, keys[1:]...)
	wantWitnessed := func() {
		nodetest.Eventually(t, "a witnessed file", func() bool {
			want("prove "+vin+" -o car.mileproof", 0)
			_, status := run("verify --require-witnesses 1" + check)
			return status == 0
		})
	}
	decide("outside remove-witness notary.example", "remove.proposal")
	nodetest.Must(t, os.Rename(filepath.Join(s.dir, "keys/submission.log.key"), filepath.Join(s.dir, "aside.key")))
	decide("outside add-witness --every 1s "+strict.Key.VKey()+" "+strict.URL, "strict.proposal", "cosigned the current checkpoint")
	if wantWitnessed(); strict.Responses(http.StatusConflict) > 0 {
		t.Error("the nodes did not continue from the trial")
	}
	nodetest.Must(t, os.Rename(filepath.Join(s.dir, "aside.key"), filepath.Join(s.dir, "keys/submission.log.key")))
	want("outside set-key", 2, "policy_outside", "witness_keys")
	strict.Trust(t, keys[0])
	decide("outside set-key", "key.proposal", "add submission key")
	wantWitnessed()
	if output := want("outside keys", 0, keys[0]); strings.Contains(output, keys[1]) {
		t.Errorf("a node's key is still offered to witnesses:\n%s", output)
	}
	want("monitor --once --state monitor --policy trust.policy", 0, "strict.example")

	// A witness that has cosigned a smaller tree must still prove its key, and no witness may be ahead of the log.
	want("outside add-witness --every 1s "+witness.VKey()+" "+earlier.URL, 2, "Trying again", "[cosignature]")
	ahead := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "99999", http.StatusConflict)
	}))
	defer ahead.Close()
	want("outside add-witness --every 1s "+witness.VKey()+" "+ahead.URL, 2, "tree size 99999, but", "[witness_conflict]")

	decide("outside retire-authority tsa.example", "4.proposal", "(retired)")
	want("prove "+vin+" -o car.mileproof", 0)
	want("verify --require-timestamps"+check, 0)
	decide("outside remove-authority tsa.example", "5.proposal", "remove timestamp authority")
	want("prove "+vin+" -o car.mileproof", 0)
	want("verify --require-timestamps"+check, 1, "timestamp_missing")
}
