package main

import (
	"errors"
	"io/fs"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/verify/buyer"
)

func busSeries(t *testing.T) []series {
	t.Helper()
	all, err := buses(data)
	if errors.Is(err, fs.ErrNotExist) {
		t.Skip("the Madison bus data is not part of the repository")
	}
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestHonestBusesGetYes(t *testing.T) {
	t.Parallel()
	for _, a := range []attribution{depotLive, twoImported} {
		if v := a.evaluate(busSeries(t)); v.total() != 80 || v[buyer.Yes]*100 < 95*v.total() || v[buyer.No] > 0 {
			t.Errorf("%+v: %v", a, v)
		}
	}
}

func TestMOTHistoriesGetYes(t *testing.T) {
	t.Parallel()
	cars, err := quoted()
	if err != nil {
		t.Fatal(err)
	}
	if v := archiveImported.evaluate(cars[1:]); v[buyer.Yes] != 4 {
		t.Errorf("got %v, want four times yes", v)
	}
}

// Innocent errors rarely get No, and visible fraud rarely gets Yes.
func TestInjectedPatterns_Long(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("evaluates thousands of histories")
	}
	base := annual(busSeries(t))
	for _, p := range patterns() {
		v := p.evaluate(base)
		wrong := map[string]int{innocent: v[buyer.No], fraud: v[buyer.Yes]}[p.truth]
		if v.total() == 0 || wrong*10 > v.total() {
			t.Errorf("%s: %v", p.name, v)
		}
		if strings.Contains(p.name, "below the previous reading") && (v[buyer.Yes] > 0 || 10*v[buyer.No] < 9*v.total()) {
			t.Errorf("%s: %v, want no Yes and 90%% No", p.name, v)
		}
	}
}

// Real histories rarely get a worse verdict than they deserve.
func TestRealHistories(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		sample           sample
		leastYes, mostNo int // percentages
	}{{cleanSamples, 99, 0}, {yearlyMOT, 90, 0}, {singleErrors, 0, 8}} {
		v, err := c.sample.evaluate(data)
		if errors.Is(err, fs.ErrNotExist) {
			t.Skip("the real histories are not part of the repository")
		}
		if err != nil || v.total() == 0 || 100*v[buyer.Yes] < c.leastYes*v.total() || 100*v[buyer.No] > c.mostNo*v.total() {
			t.Errorf("%s: %v, %v", c.sample.name, v, err)
		}
	}
}

// The same search that finds effective prompt lies finds no effective backdated record.
func TestOnlyPromptLiesImproveRealHistories(t *testing.T) {
	t.Parallel()
	cars, err := quoted()
	if err != nil {
		t.Fatal(err)
	}
	histories, members := targets(annual(cars[1:])), []string{"dealer", "accomplice"}
	nothing := gains{histories: len(histories)}
	if g := attack(histories, simulate.Adversary{Members: members}, 30); g != nothing {
		t.Errorf("backdated records gained %+v", g)
	}
	if g := attack(histories, simulate.Adversary{Members: members, Prompt: true}, 30); g == nothing {
		t.Error("prompt lies gained nothing, so the search is too weak")
	}
}
