package main

import (
	"flag"
	"strconv"
	"testing"
)

// configure sets the command's flags for the rest of the test.
func configure(t *testing.T, flags map[string]string) {
	t.Helper()
	for name, value := range flags {
		t.Cleanup(func() { flag.Set(name, flag.Lookup(name).DefValue) })
		if err := flag.Set(name, value); err != nil {
			t.Fatal(err)
		}
	}
	if err := setShape(); err != nil {
		t.Fatal(err)
	}
}

// With one ledger entry the search is quick, and still finds a loss unless the node rejoins by the full rules.
func TestLostDisk(t *testing.T) {
	for _, c := range []struct {
		nodes, voters int
		rule          string
		safe          bool
	}{
		{2, 2, "full", true}, {3, 3, "full", true},
		{3, 3, "none", false}, {3, 3, "survey", false},
	} {
		t.Run(strconv.Itoa(c.nodes)+" nodes, rule "+c.rule, func(t *testing.T) {
			configure(t, map[string]string{"kind": "lost", "entries": "1", "rule": c.rule,
				"nodes": strconv.Itoa(c.nodes), "voters": strconv.Itoa(c.voters)})
			summary, err := search()
			if (err == nil) != c.safe {
				t.Errorf("%s%v", summary, err)
			}
		})
	}
}

func TestDishonestLeader(t *testing.T) {
	if _, err := searchForks(5); err != nil {
		t.Error(err)
	}
	m := forkModel{nodes: 4, quorum: 3, dishonest: 1}
	if _, err := m.search(false); err == nil {
		t.Error("no fork was found although the node cosigns without confirmation")
	}
	m.confirmation = true
	if _, err := m.search(true); err == nil {
		t.Error("the documented limit no longer applies: a private cosignature is harmless without the marker")
	}
}

func TestRetiredKeys(t *testing.T) {
	if _, err := searchRetired(4); err != nil {
		t.Error(err)
	}
	outdated := retiredModel{policies: []nodeSet{0b1111, 0b0111, 0b10111, 0b10011}, eclipsed: true}
	if _, err := outdated.search(); err == nil {
		t.Error("the documented limit no longer applies: an eclipse is harmless although the trust policy is outdated")
	}
	configure(t, map[string]string{"rule": "survey"})
	if _, err := searchRetired(4); err == nil {
		t.Error("no violation was found although the largest proof wins")
	}
}
