package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/access"
)

// The scope that --for selects comes from the read classes in the log's rules, not from the binary's defaults. The
// test also checks that docs/guides/staff/access.md lists each value of --for with its basis.
func TestReadersGetTheirClasses(t *testing.T) {
	t.Parallel()
	page := readFile(t, "../../docs/guides/staff/access.md")
	rules := &verify.Rules{Types: []string{"odometer.reading/1", "insurance.event/1", "diagnostic.scan/1", "access.used/1", "key.added/1"},
		Read: map[string][]string{"insurance.event/1": {"W"}}}
	for who, want := range map[string][]string{
		"buyer": {"odometer.reading/1"}, "insurer": {"odometer.reading/1"}, "finance": {"odometer.reading/1"},
		"fleet": {"odometer.reading/1", "insurance.event/1", "diagnostic.scan/1"}, "owner": nil, "court": nil,
	} {
		i := slices.IndexFunc(access.Readers, func(r access.Reader) bool { return r.Who == who })
		if got := access.Readers[i].Scope(rules); !slices.Equal(got.Strings(), want) || want == nil && got.Str != "all" {
			t.Errorf("%s: %s", who, got.Bytes())
		}
		if !regexp.MustCompile("(?m)^\\| `" + who + "` \\| .* \\| `" + access.Readers[i].Basis + "` \\|$").MatchString(page) {
			t.Errorf("docs/guides/staff/access.md does not have %s with its basis", who)
		}
	}
}

// Every record type mentioned in docs/design/scope.md exists.
func TestScopeNamesRecords(t *testing.T) {
	t.Parallel()
	named := regexp.MustCompile("`([a-z]+\\.[a-z_]+)`").FindAllStringSubmatch(readFile(t, "../../docs/design/scope.md"), -1)
	for _, m := range named {
		if _, err := record.NamedType(m[1]); err != nil && !strings.HasSuffix(m[1], ".toml") {
			t.Errorf("docs/design/scope.md: %v", err)
		}
	}
	if len(named) < 10 {
		t.Errorf("only %d types are named", len(named))
	}
}
