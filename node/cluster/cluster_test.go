package cluster

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/verify/judge"
	"github.com/pelletier/go-toml/v2"
)

// Parsing a genesis file never panics.
func FuzzFounding(f *testing.F) {
	dir := f.TempDir()
	c, err := ParseCluster([]byte(smallCluster))
	if err != nil {
		f.Fatal(err)
	}
	c.SetDir(dir)
	founding, err := Found(c, time.Now())
	if err != nil {
		f.Fatal(err)
	}
	data, err := os.ReadFile(c.FoundingPath())
	if err != nil {
		f.Fatal(err)
	}
	f.Add(data)
	f.Add(bytes.Replace(data, []byte("milepost.example/small"), []byte("milepost.example/smell"), 1))
	f.Add([]byte(`{"notes":["x"]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		got, err := ParseFounding(data)
		if err == nil && got.Origin == founding.Origin && len(got.Notes) > 0 && !bytes.Equal(got.Notes[0], founding.Notes[0]) {
			t.Errorf("two geneses have the origin %s", got.Origin)
		}
	})
}

// smallCluster is the smallest valid cluster.
const smallCluster = `name = "milepost.example/small"
[governors]
names = ["board.example/chair"]
threshold = 1
[[member]]
name = "dealer.example/lyon"
legal_name = "Garage de Lyon (example)"
kind = ["DLR"]
country = "FR"
zone = "Europe/Paris"
admins = ["chief", "deputy"]
[[node]]
id = "lyon"
member = "dealer.example/lyon"
address = "127.0.0.1:7401"
votes = true
`

// An accepted cluster file survives a round trip, and every rejection has a location.
func FuzzCluster(f *testing.F) {
	f.Add(smallCluster)
	f.Add(strings.Replace(smallCluster, "votes = true", "votes = false", 1))
	f.Add(strings.Replace(smallCluster, "votes", "voices", 1))
	f.Add(strings.Replace(smallCluster, "threshold = 1", "threshold = 9", 1))
	f.Add("timeout = \"1h\"\n" + smallCluster)
	f.Add("dir = \"\\u0000\"\n" + smallCluster)
	f.Add("[[node]]\n")
	f.Add("= 1")
	f.Fuzz(func(t *testing.T, text string) {
		c, err := ParseCluster([]byte(text))
		if err != nil {
			var e *fault.Error
			if !errors.As(err, &e) || e.Code != "config" {
				t.Errorf("refused with %v", err)
			}
			return
		}
		out, err := toml.Marshal(c)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := ParseCluster(out); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
	})
}

func TestClusterRefusals(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ old, new, words string }{
		{"name = \"milepost.example/small\"", "name = \"Milepost\"", "is not a valid name"},
		{"votes = true", "votse = true", `"node.votse" is unknown`},
		{"votes = true", "votes = \"yes\"", "line 16"},
		{"votes = true", "votes = false", "at least one node must vote"},
		{"votes = true", "", "at least one node must vote"},
		{"threshold = 1", "threshold = 2", "threshold"},
		{"127.0.0.1:7401", "127.0.0.1", "host:port"},
		{"127.0.0.1:7401", "127.0.0.1:99999", "host:port"},
		{"id = \"lyon\"", "id = \"Lyon\"", "invalid or duplicate ID"},
		{"id = \"lyon\"", "id = \"../lyon\"", "invalid or duplicate ID"},
		{"member = \"dealer.example/lyon\"", "member = \"dealer.example/turin\"", "not one of the members"},
		{"admins = [\"chief\", \"deputy\"]", "admins = [\"chief\"]", "two administrators"},
		{"name = \"milepost", "timeout = \"1ms\"\nname = \"milepost", "100ms to 60s"},
		{"[governors]", "[governors", "line 2"},
		{"[governors]", "central_support = \"maker.example\"\n[governors]", "not one of the members"},
		{"[governors]", "central_support = \"dealer.example/lyon\"\n[governors]", "not of kind MFR"},
	} {
		text := strings.Replace(smallCluster, c.old, c.new, 1)
		if text == smallCluster {
			t.Fatalf("%q is not in the file", c.old)
		}
		_, err := ParseCluster([]byte(text))
		if err == nil || fault.Code(err) != "config" || !strings.Contains(err.Error(), c.words) {
			t.Errorf("%q: %v", c.new, err)
		}
	}
}

// The initial rules contain the case limits, the judgement parameters and the central support member.
func TestFirstRules(t *testing.T) {
	t.Parallel()
	text := "central_support = \"dealer.example/lyon\"\n" + strings.Replace(smallCluster, `["DLR"]`, `["DLR", "MFR"]`, 1)
	c, err := ParseCluster([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	rules := (&genesis{c: c}).rules()
	if got := rules.Get("central_support").Str; got != "dealer.example/lyon" {
		t.Errorf("central support is %q", got)
	}
	if got := rules.Get("cases").Get("correction_decide_target").Int; got != 5 {
		t.Errorf("a correction is decided in %d working days", got)
	}
	if got := len(rules.Get("judgement").Obj); got != len(judge.DefaultParams()) {
		t.Errorf("the judgement has %d parameters", got)
	}
	if c.CentralSupport = ""; (&genesis{c: c}).rules().Has("central_support") {
		t.Error("the rules name a central support member although none was configured")
	}
}

// The initial permissions match the hand-written table used by the tests of package record.
func TestFirstRights(t *testing.T) {
	t.Parallel()
	table, err := os.ReadFile("../../record/testdata/rights.txt")
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]string{}
	for line := range strings.Lines(string(table)) {
		if cells := strings.Split(line, " | "); len(cells) == 4 && !strings.HasPrefix(line, "#") {
			want[cells[0]] = cells[1] + " | " + cells[2]
		}
	}
	c, err := ParseCluster([]byte(smallCluster))
	if err != nil {
		t.Fatal(err)
	}
	rules := (&genesis{c: c}).rules()
	known, rights := rules.Get("types").Strings(), rules.Get("rights").List
	if len(want) < 50 || len(known) != len(want) || len(rights) != len(want) {
		t.Errorf("%d types, %d rights; there are %d types", len(known), len(rights), len(want))
	}
	for i, r := range rights {
		typ := r.Get("type").Str
		got := strings.Join(r.Get("read").Strings(), " ") + " | " + strings.Join(r.Get("write").Strings(), " ")
		if got != want[typ] || i >= len(known) || known[i] != typ {
			t.Errorf("%s: %s, want %s", typ, got, want[typ])
		}
	}
}
