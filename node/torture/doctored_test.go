//go:build unix

package torture

import (
	"encoding/binary"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/transparency-dev/merkle/compact"
	"github.com/transparency-dev/merkle/rfc6962"
)

func fakeHash(n int) (h hash) {
	binary.BigEndian.PutUint64(h[:], uint64(n))
	return h
}

func rootOf(leaves []leaf) (root hash) {
	r := (&compact.RangeFactory{Hash: rfc6962.DefaultHasher.HashChildren}).NewEmptyRange(0)
	for _, l := range leaves {
		r.Append(l.hash[:], nil)
	}
	h, _ := r.GetRootHash(nil)
	return hash(h)
}

// validEvidence returns the evidence of a correct run. It has three nodes with ten records, a node that was removed
// after five records, several checkpoints, and a vehicle with two records and interleaved reads.
func validEvidence() *evidence {
	e := newEvidence()
	var tree []leaf
	for i := range 10 {
		tree = append(tree, leaf{hash: fakeHash(i)}, leaf{hash: fakeHash(1000 + i), seal: true})
		e.ack(ack{fakeHash(i), uint64(2 * i)})
	}
	for _, id := range []string{"lyon", "turin", "leeds"} {
		e.trees[id] = slices.Clone(tree)
	}
	e.trees["gone"], e.partial["gone"] = slices.Clone(tree[:10]), true
	for _, size := range []int{2, 8, 20} {
		e.head(uint64(size), rootOf(tree[:size]), "lyon")
		e.head(uint64(size), rootOf(tree[:size]), "turin")
	}
	first, second := ack{fakeHash(3), 6}, ack{fakeHash(4), 8}
	e.operations = []operation{
		{car: "A", call: 0, ret: 5},
		{car: "A", write: true, hash: first.hash, call: 10, ret: 20},
		{car: "A", call: 15, ret: 25, seen: []ack{first}},
		{car: "A", write: true, hash: second.hash, call: 30, ret: 40},
		{car: "A", call: 32, ret: 36, seen: []ack{first}},
		{car: "A", call: 50, ret: 60, seen: []ack{first, second}},
		{car: "B", write: true, hash: fakeHash(5), call: 0, ret: never},
		{car: "B", call: 10, ret: 20},
	}
	return e
}

// The checker detects each kind of violation, and reports none for a correct run.
func TestCheckerFindsDoctoredHistories(t *testing.T) {
	t.Parallel()
	if v := check(validEvidence()); len(v.violations) > 0 || v.lost != 0 {
		t.Fatalf("a good run: %d lost, %q", v.lost, v.violations)
	}
	fork := func(e *evidence) []leaf {
		other := slices.Clone(e.trees["turin"])
		other[4].hash = fakeHash(77)
		return other
	}
	for name, c := range map[string]struct {
		doctor func(e *evidence)
		want   string
		lost   int
	}{
		"a lost record": {func(e *evidence) {
			for _, tree := range e.trees {
				tree[6].hash = fakeHash(99)
			}
			e.heads, e.operations = nil, nil
		}, "lost record", 1},
		"a record that one node lost": {func(e *evidence) { e.trees["leeds"][6].hash = fakeHash(99) }, "leeds has lost record", 1},
		"a truncated log": {func(e *evidence) {
			for id := range e.trees {
				e.trees[id] = e.trees[id][:10]
			}
		}, "lost record", 5},
		"a duplicate record": {func(e *evidence) {
			for _, id := range []string{"lyon", "turin", "leeds"} {
				e.trees[id] = append(e.trees[id], leaf{hash: fakeHash(4)}, leaf{hash: fakeHash(2000), seal: true})
			}
		}, "has record 00000000 at index 8 and at index 20", 1},
		"a record at another index":   {func(e *evidence) { e.acks[7].index = 15 }, "which was acknowledged at index 15", 1},
		"one record with two indices": {func(e *evidence) { e.ack(ack{fakeHash(2), 5}) }, "was acknowledged at index 4 and at index 5", 1},
		"a record acknowledged as a seal": {func(e *evidence) {
			for _, tree := range e.trees {
				tree[8].seal = true
			}
		}, "lost record", 1},
		"a fork on disk":                    {func(e *evidence) { e.trees["turin"] = fork(e) }, "turin and leeds have different leaves at index 4", 1},
		"a fork of a node that was removed": {func(e *evidence) { e.trees["gone"][3].hash = fakeHash(77) }, "gone and leeds have different leaves at index 3", 0},
		"a removed node that is ahead":      {func(e *evidence) { e.trees["gone"] = append(slices.Clone(e.trees["lyon"]), leaf{hash: fakeHash(500)}) }, "gone, which was removed, has 21 leaves", 0},
		"a node that is behind":             {func(e *evidence) { e.trees["turin"] = e.trees["turin"][:18] }, "turin has 18 leaves", 1},
		"two checkpoints of one size":       {func(e *evidence) { e.head(8, fakeHash(5), "leeds") }, "two checkpoints of size 8 differ", 0},
		"a single checkpoint of a fork": {func(e *evidence) { e.head(12, rootOf(fork(e)[:12]), "turin") },
			"the checkpoint of size 12 shown by turin does not match the final tree", 0},
		"a checkpoint beyond the tree": {func(e *evidence) { e.head(30, fakeHash(5), "leeds") }, "a checkpoint of size 30 was shown by leeds", 0},
		"a stale read":                 {func(e *evidence) { e.operations[5].seen = e.operations[5].seen[:1] }, "A are not linearizable", 0},
		"a read before the write":      {func(e *evidence) { e.operations[0].seen = e.operations[2].seen }, "A are not linearizable", 0},
		"non-monotonic reads": {func(e *evidence) {
			e.operations[4].seen = e.operations[5].seen
			e.operations = append(e.operations, operation{car: "A", call: 37, ret: 39, seen: e.operations[2].seen})
		}, "A are not linearizable", 0},
		"a read without the first record": {func(e *evidence) { e.operations[5].seen = e.operations[5].seen[1:] }, "A are not linearizable", 0},
		"a read with a wrong index":       {func(e *evidence) { e.operations[5].seen = []ack{{fakeHash(3), 7}, {fakeHash(4), 8}} }, "at index 7, which contradicts the final tree", 0},
		"a violation during the run":      {func(e *evidence) { e.addViolation("a proof file does not verify") }, "a proof file does not verify", 0},
		"no remaining node": {func(e *evidence) {
			e.partial = map[string]bool{"lyon": true, "turin": true, "leeds": true, "gone": true}
		}, "no remaining node has a tree", 0},
	} {
		e := validEvidence()
		c.doctor(e)
		v := check(e)
		if !slices.ContainsFunc(v.violations, func(w string) bool { return strings.Contains(w, c.want) }) || v.lost != c.lost {
			t.Errorf("%s: %d lost, %q", name, v.lost, v.violations)
		}
	}
}

// The schedule depends only on the seed, includes every kind of fault, and never overlaps two faults on one node.
func TestScheduleIsAFunctionOfTheSeed(t *testing.T) {
	t.Parallel()
	founders := []string{"lyon", "turin", "leeds", "mutual"}
	seen := map[string]bool{}
	for seed := range uint64(200) {
		plan := schedule(seed, time.Minute, founders)
		if !reflect.DeepEqual(plan, schedule(seed, time.Minute, founders)) {
			t.Fatalf("seed %d: the schedule is not deterministic", seed)
		}
		count := map[kind]int{}
		busy := map[string]time.Duration{}
		gone := map[string]bool{}
		text := ""
		for _, e := range plan {
			count[e.kind]++
			text += e.String()
			switch e.kind {
			case removed, replaced:
				if gone[e.who[0]] || slices.Contains(founders[:3], e.who[0]) {
					t.Errorf("seed %d: %v affects a voter or a removed node", seed, e)
				}
				gone[e.who[0]] = true
			case killed, frozen, full, jumped, oneWay, slowed, restarted:
				if id := e.who[0]; busy[id] > e.at || gone[id] {
					t.Errorf("seed %d: %v affects a busy or removed node", seed, e)
				}
				busy[e.who[0]] = e.at + e.length
			}
		}
		for _, k := range kinds {
			if count[k] == 0 {
				t.Errorf("seed %d: no fault of kind %s within a minute", seed, k)
			}
		}
		if seen[text] {
			t.Errorf("seed %d has the same schedule as another seed", seed)
		}
		seen[text] = true
	}
}
