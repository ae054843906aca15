package main

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault/codes"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/verify"
)

// exits is a command line and its expected result.
type exits struct {
	args   string // @ stands for the test's directory
	status int
	code   string // expected error code, or "" for none
}

// Scripts rely on the exit statuses: 1 is a rejection and 2 is a failure to run. They are checked with the cluster
// running and stopped.
func TestExitStatuses(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := os.Mkdir(at("c"), 0o755); err != nil {
		t.Fatal(err)
	}
	c, err := embed.Start(ctx, embed.Config{Dir: at("c"), LastWord: embed.WriteFile(at("c"), embed.Example)})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Stop()
	exitFiles(t, at)
	const (
		as      = " --config @c/cluster.toml --as dealer.example/lyon"
		reading = " value=100 unit=KMT precision=exact purpose=service_in result=read source=visual"
		two     = " --signers board.example/chair,board.example/inspection"
		propose = "member propose member.suspended name=dealer.example/turin reason=fraud -o @"
		key     = " --offline --key @c/keys/"
		checked = " --policy @example.policy --at 2026-05-04T11:00:00Z"
		car     = "VF1AAAA0000000001"
	)
	exitRows(t, dir, []exits{
		// Usage.
		{"--version", command.ExitDone, ""},
		{"nonsense", command.ExitFailed, "usage"},
		{"key nonsense", command.ExitFailed, "usage"},
		{"verify", command.ExitFailed, "usage"},
		{"verify x --polcy p", command.ExitFailed, "usage"},
		{"verify x --policy", command.ExitFailed, "usage"},
		// Proof files.
		{"verify @example.mileproof" + checked, command.ExitDone, ""},
		{"verify --json @example.mileproof" + checked, command.ExitDone, ""},
		{"verify --json @forged.mileproof" + checked, command.ExitRefused, ""},
		{"verify @forged.mileproof" + checked, command.ExitRefused, "index_present"},
		{"verify @withheld.mileproof" + checked, command.ExitRefused, "withheld"},
		{"verify @withheld.mileproof --allow-withheld" + checked, command.ExitDone, ""},
		{"verify @cut.mileproof" + checked, command.ExitRefused, "proof_form"},
		{"verify @example.mileproof --max-age 1ms" + checked, command.ExitRefused, "too_old"},
		{"verify @example.mileproof --policy @c/trust.policy", command.ExitRefused, "seal_origin"},
		{"report @forged.mileproof -o @forged.html" + checked, command.ExitRefused, "index_present"},
		{"report @example.mileproof -o @example.html" + checked, command.ExitDone, ""},
		{"verify @example.mileproof", command.ExitFailed, "usage"},
		{"verify @example.mileproof --policy @nowhere", command.ExitFailed, "file"},
		{"verify @nowhere" + checked, command.ExitFailed, "file"},
		{"verify @example.mileproof --policy @example.mileproof", command.ExitFailed, "policy_form"},
		{"verify @example.mileproof --vin=" + checked, command.ExitFailed, "usage"},
		{"verify @example.mileproof --max-age -1h" + checked, command.ExitFailed, "usage"},
		{"verify @example.mileproof --max-age 30d" + checked, command.ExitFailed, "usage"},
		{"attach check @example.mileproof @cut.mileproof", command.ExitRefused, ""},
		// Key and cluster files.
		{"key new --use record --name dealer.example/lyon @own.key", command.ExitDone, ""},
		{"key show @own.key", command.ExitDone, ""},
		{"key new --use record --name dealer.example/lyon @own.key", command.ExitFailed, "key_file_exists"},
		{"key show @open.key", command.ExitFailed, "key_file_open"},
		{"key show @nowhere", command.ExitFailed, "key_file"},
		{"cluster genesis --config @unknown.toml", command.ExitFailed, "config"},
		{"cluster genesis --config @nowhere", command.ExitFailed, "config"},
		{"cluster genesis --config @c/cluster.toml", command.ExitFailed, "founded"},
		// Records.
		{"record new odometer.reading/1 --vehicle " + car + " -o @now.draft" + as + reading, command.ExitDone, ""},
		{"record new odometer.reading/1 --vehicle " + car + " value=much" + as, command.ExitFailed, "json_form"},
		{"record new odometer.reading/1 --vehicle " + car + " --time 2999-01-01T00:00:00Z -o @future.draft" + as + reading, command.ExitDone, ""},
		{"record sign @now.draft -o @now.record" + as, command.ExitDone, ""},
		{"record sign @future.draft -o @future.record" + as, command.ExitDone, ""},
		{"record submit @now.record" + as, command.ExitDone, ""},
		{"record submit @now.record" + as, command.ExitDone, ""},
		{"record submit @future.record" + as, command.ExitRefused, "future"},
		{"record submit @now.draft" + as, command.ExitFailed, "note_form"},
		{"record show " + strings.Repeat("0", 64) + as, command.ExitFailed, "no_record"},
		{"history " + car + as, command.ExitDone, ""},
		{"history " + car + " --config @c/cluster.toml --grant " + strings.Repeat("A", 43) + "=", command.ExitFailed, "no_access"},
		{"history " + car + " --config @c/cluster.toml --as nobody.example", command.ExitFailed, "key_file"},
		{"member list dealer.example/nobody" + as, command.ExitFailed, "no_member"},
		{"record import @example.policy" + as, command.ExitFailed, "import_header"},
		// Proposals.
		{propose + "a.proposal" + two + as, command.ExitDone, ""},
		{propose + "b.proposal" + two + as, command.ExitDone, ""},
		{propose + "a.proposal" + two + as, command.ExitFailed, "file_exists"},
		{propose + "c.proposal --signers board.example/chair" + as, command.ExitFailed, "threshold"},
		{propose + "c.proposal --signers board.example/chair,board.example/nobody" + as, command.ExitFailed, "not_governor"},
		{"member propose member.reinstated name=dealer.example/turin -o @c.proposal" + two + as, command.ExitRefused, "member_state"},
		{"member propose node.removed id=oslo reason=left -o @c.proposal" + two + as, command.ExitFailed, "node_unknown"},
		{"key revoke 00000000 --reason lost --admin chief" + as, command.ExitFailed, "key_unknown"},
		{"member apply @a.proposal" + as, command.ExitRefused, "proposal_unsigned"},
		{"member sign @a.proposal" + key + "board.example_insurers.governor.key", command.ExitRefused, "proposal_signer"},
		{"member sign @a.proposal" + key + "dealer.example_lyon.record.key", command.ExitFailed, "key_use"},
		{"member sign @a.proposal" + key + "board.example_chair.governor.key", command.ExitDone, ""},
		{"member sign @a.proposal" + key + "board.example_chair.governor.key", command.ExitRefused, "proposal_signed"},
		{"member apply @a.proposal" + as, command.ExitRefused, "proposal_unsigned"},
		{"member apply @a.proposal @b.proposal" + as, command.ExitFailed, "proposal_other"},
		{"member apply @now.record" + as, command.ExitFailed, "proposal_form"},
		{"member sign @a.proposal" + key + "board.example_inspection.governor.key", command.ExitDone, ""},
		{"member apply @a.proposal" + as, command.ExitDone, ""},
		{"member propose member.admitted --request @now.record documents_checked=register_extract -o @c.proposal" + two + as, command.ExitFailed, "request_file"},
		// A cluster and its data.
		{"cluster status" + as, command.ExitDone, ""},
		{"cluster status --check" + as, command.ExitDone, ""},
		{"cluster status --check --watch" + as, command.ExitFailed, "usage"},
		{"audit @c/data/lyon", command.ExitFailed, "data_in_use"},
		{"audit @", command.ExitFailed, "data_dir"},
	})
	signed, err := os.ReadFile(at("a.proposal"))
	if err != nil {
		t.Fatal(err)
	}
	c.Stop()
	for name, data := range map[string][]byte{
		"signature.proposal":   bytes.Replace(signed, []byte("fraud"), []byte("other"), 1),
		"c/data/turin/raft.db": []byte("no database"),
	} {
		if err := os.WriteFile(at(name), data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	exitRows(t, dir, []exits{
		{"member sign @signature.proposal --offline", command.ExitFailed, "signature"},
		{"history " + car + as, command.ExitFailed, "unreachable"},
		{"record submit @now.record" + as, command.ExitFailed, "unreachable"},
		{"cluster status" + as, command.ExitRefused, "unreachable"},
		{"cluster status --check" + as, command.ExitRefused, "unreachable"},
		{"audit @c/data/lyon --policy @c/trust.policy", command.ExitDone, ""},
		{"audit @c/data/turin", command.ExitRefused, ""},
		{"node check @c/data/lyon", command.ExitDone, ""},
		{"node check @c/data/turin", command.ExitRefused, ""},
		{"node rebuild @c/data/turin", command.ExitFailed, "ledger_corrupt"},
	})
}

// exitFiles creates the input files for the commands.
func exitFiles(t *testing.T, at func(string) string) {
	t.Helper()
	file, err := os.ReadFile("../../verify/testdata/example.mileproof")
	if err != nil {
		t.Fatal(err)
	}
	policy, err := os.ReadFile("../../verify/testdata/example.policy")
	if err != nil {
		t.Fatal(err)
	}
	part, err := verify.ParseFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := part.Withhold("odometer.reading"); err != nil {
		t.Fatal(err)
	}
	key, err := os.ReadFile(at("c/keys/dealer.example_lyon.record.key"))
	if err != nil {
		t.Fatal(err)
	}
	for name, data := range map[string][]byte{
		"example.mileproof":  file,
		"example.policy":     policy,
		"forged.mileproof":   bytes.Replace(file, []byte(`\"value\":29877`), []byte(`\"value\":19877`), 1),
		"withheld.mileproof": part.Bytes(),
		"cut.mileproof":      file[:len(file)/2],
		"unknown.toml":       []byte("nmae = \"milepost.example/demo\"\n"),
		"open.key":           key,
	} {
		if err := os.WriteFile(at(name), data, 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

var namedCode = regexp.MustCompile(`(?m)\[([a-z0-9_]+)\]$|^ *code: ([a-z0-9_]+)$`)

// exitRows runs the commands in order, and checks each exit status against the row and the error catalogue.
func exitRows(t *testing.T, dir string, rows []exits) {
	t.Helper()
	for _, r := range rows {
		args := strings.Fields("milepost " + strings.ReplaceAll(r.args, "@", dir+"/"))
		var out, errs bytes.Buffer
		status := run(args, strings.NewReader(""), &out, &errs)
		said := ""
		// Ignore codes in the output of a successful command, because they belong to warnings.
		if m := namedCode.FindStringSubmatch(out.String() + errs.String()); m != nil && status != command.ExitDone {
			said = m[1] + m[2]
		}
		if status != r.status || said != r.code {
			t.Errorf("milepost %s\nexited with %d [%s], want %d [%s]:\n%s%s", r.args, status, said, r.status, r.code, out.String(), errs.String())
		}
		if code, _ := codes.Find(said); said != "" && !slices.Contains(code.Exits, status) {
			t.Errorf("milepost %s\nexited with %d [%s], but the catalogue lists the statuses %v for that code", r.args, status, said, code.Exits)
		}
	}
}
