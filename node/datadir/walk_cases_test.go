package datadir

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"

	"github.com/milepost-log/milepost/verify/cases"
)

// Case states that were spilled to disk can still be read, updated and listed.
func TestCaseStatesOutsideMemory(t *testing.T) {
	t.Parallel()
	few, all := &caseStates{Dir: t.TempDir(), held: map[string][]byte{}, most: 3}, &caseStates{held: map[string][]byte{}}
	defer few.Close()
	random := rand.New(rand.NewPCG(1, 2))
	for i := range 500 {
		subject, id := fmt.Sprint("vehicle/", random.IntN(5)), fmt.Sprint(random.IntN(20))
		for _, m := range []*caseStates{few, all} {
			c := m.Case(subject, id)
			if c == nil {
				c = &cases.State{ID: id}
			}
			c.Time = int64(i)
			m.SetCase(subject, c)
		}
	}
	list := func(m *caseStates) map[string]string {
		states := map[string]string{}
		if err := m.each(func(key string, state []byte) { states[key] = string(state) }); err != nil {
			t.Fatal(err)
		}
		return states
	}
	if got, want := list(few), list(all); len(want) < 50 || !maps.Equal(got, want) || few.rest == nil {
		t.Errorf("the %d stored states differ from the %d states read back", len(want), len(got))
	}
}
