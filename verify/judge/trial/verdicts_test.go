package main

import (
	"errors"
	"io/fs"
	"testing"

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
func TestInjectedPatterns(t *testing.T) {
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
	}
}
