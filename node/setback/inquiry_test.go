package setback

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
)

// said returns a peer response with the given term and applied index.
func said(id string, term, index uint64) Node {
	at := Place{term, index}
	return Node{ID: id, Votes: id != "mutual", Cosigns: true, Tried: true, Reach: &Reach{Term: term, Applied: at, Stored: at}}
}

func back(n Node, had uint64) Node {
	n.Reach.SetBack, n.Reach.Had = true, Place{n.Reach.Term, had}
	return n
}

func silent(id string) Node { return Node{ID: id, Votes: id != "mutual", Cosigns: true, Tried: true} }

func TestJudge(t *testing.T) {
	untried, older := silent("leeds"), said("leeds", 0, 0)
	untried.Tried, older.Older = false, true
	own, lost := said("lyon", 3, 7), back(said("lyon", 3, 6), 8)
	for _, s := range []struct {
		name      string
		own       Node
		others    []Node
		n, k      int
		ok        bool
		term, end uint64 // expected floor
		bar       uint64
	}{
		{"a single node has no peers to survey", own, nil, 1, 1, true, 3, 7, 3},
		{"a single restored node", lost, nil, 1, 1, false, 0, 0, 0},
		{"one of two voters alone", own, []Node{silent("turin")}, 2, 2, false, 0, 0, 0},
		{"one of three responds, and may lack the record", own, []Node{said("turin", 3, 5), silent("leeds"), silent("mutual")}, 4, 3, false, 0, 0, 0},
		{"two of three respond, so one has the record", own, []Node{said("turin", 3, 5), said("mutual", 3, 8), silent("leeds")}, 4, 3, true, 3, 8, 3},
		{"all respond, so two have the record", own, []Node{said("turin", 2, 5), said("mutual", 3, 8), said("leeds", 4, 6)}, 4, 3, true, 3, 8, 3},
		{"all respond, and one is dishonest", own, []Node{said("turin", 3, 7), said("mutual", 99, 999), said("leeds", 3, 8)}, 4, 3, true, 3, 8, 3},
		{"a restored peer does not count", own, []Node{back(said("turin", 3, 5), 8), said("mutual", 3, 8), silent("leeds")}, 4, 3, false, 0, 0, 0},
		{"two peers were restored, and all have responded", own, []Node{back(said("turin", 3, 5), 8), said("mutual", 3, 8), back(said("leeds", 3, 5), 8)}, 4, 3, true, 3, 8, 3},
		{"three peers were restored", own, []Node{back(said("turin", 3, 5), 8), back(said("mutual", 3, 5), 8), back(said("leeds", 3, 5), 8)}, 4, 3, false, 0, 0, 0},
		{"restored, and a voter is silent", lost, []Node{said("turin", 3, 5), said("mutual", 3, 8), silent("leeds")}, 4, 3, false, 0, 0, 0},
		{"restored, and a voter's version cannot report progress", lost, []Node{said("turin", 3, 5), said("mutual", 3, 8), older}, 4, 3, false, 0, 0, 0},
		{"an older version counts, with no floor", own, []Node{said("turin", 3, 5), older}, 4, 3, true, 3, 5, 3},
		{"a bare majority: one of two responds, the other was tried", own, []Node{said("turin", 3, 5), silent("leeds")}, 3, 2, true, 3, 7, 3},
		{"a bare majority: the other was not tried yet", own, []Node{said("turin", 3, 5), untried}, 3, 2, false, 0, 0, 0},
	} {
		b, ok := (&Inquiry{Own: s.own, Others: s.others, Cosigners: s.n, Quorum: s.k}).Judge()
		b.Final = Place{}
		if want := (Bounds{Floor: Place{s.term, s.end}, Bar: s.bar}); ok != s.ok || b != want {
			t.Errorf("%s: %v %+v, want %v %+v", s.name, ok, b, s.ok, want)
		}
	}
}

// To preserve every final entry, a node restored from stale data also considers entries that a voter has stored but
// not applied.
func TestRestoredNodeUsesStoredPositions(t *testing.T) {
	turin := said("turin", 3, 8)
	turin.Reach.Stored.Index = 9
	mutual := said("mutual", 3, 8)
	mutual.Reach.Stored.Index = 10 // an entry stored on a non-voter does not count towards a commit
	q := &Inquiry{Own: said("lyon", 3, 6), Others: []Node{turin, mutual, said("leeds", 3, 8)}, Cosigners: 4, Quorum: 3}
	if b, ok := q.Judge(); !ok || b.Floor.Index != 8 {
		t.Errorf("after a normal start: %v %+v", ok, b)
	}
	q.Own = back(q.Own, 9)
	if b, ok := q.Judge(); !ok || b.Floor.Index != 9 {
		t.Errorf("after a restore: %v %+v", ok, b)
	}
}

// If one node reports an unacknowledged entry as committed and a voter has that entry, the floor is raised
// temporarily. It is not raised permanently, because the reporting node may be dishonest.
func TestFinalOnOneNode(t *testing.T) {
	q := &Inquiry{Own: said("lyon", 3, 6), Others: []Node{said("turin", 3, 9), said("mutual", 3, 12), said("leeds", 3, 6)}, Cosigners: 4, Quorum: 3}
	b, ok := q.Judge()
	if !ok || b.Floor.Index != 9 {
		t.Errorf("%v %+v", ok, b)
	}
	q.Others[1] = said("mutual", 3, 7)
	if b, ok = q.Judge(); !ok || b.Floor.Index != 7 || b.Patient().Floor.Index != 9 {
		t.Errorf("%v %+v, during the grace period %+v", ok, b, b.Patient())
	}
	q.Others[0].Reach.Applied.Index, q.Others[1] = 6, said("mutual", 3, 9) // turin has stored it
	if b, ok = q.Judge(); !ok || b.Floor.Index != 6 || b.Patient().Floor.Index != 9 {
		t.Errorf("%v %+v, during the grace period %+v", ok, b, b.Patient())
	}
	q.Others[1] = said("mutual", 3, 999) // no other node has the entry
	if b, ok = q.Judge(); !ok || b.Patient().Floor.Index != 6 {
		t.Errorf("%v %+v, during the grace period %+v", ok, b, b.Patient())
	}
}

func TestMark(t *testing.T) {
	m := Mark{Term: 4, Reached: Place{3, 90}}
	for _, s := range []struct{ to, want Mark }{
		{Mark{Term: 3, Reached: Place{2, 100}}, m},
		{Mark{Term: 5}, Mark{Term: 5, Reached: Place{3, 90}}},
		{Mark{Reached: Place{3, 91}}, Mark{Term: 4, Reached: Place{3, 91}}},
		{Mark{Reached: Place{4, 89}}, Mark{Term: 4, Reached: Place{4, 89}}},
	} {
		if got := m.Raise(s.to); got != s.want {
			t.Errorf("%+v raised to %+v is %+v", m, s.to, got)
		}
	}
	path := filepath.Join(t.TempDir(), "reached")
	const origin = "milepost.example/demo/1"
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := ReadMark(path, origin); err != nil || got != (Mark{}) {
		t.Errorf("without a marker file: %+v, %v", got, err)
	}
	for _, m.SetBack = range []bool{false, true} {
		write(string(m.Text(origin)))
		if got, err := ReadMark(path, origin); err != nil || got != m {
			t.Errorf("%+v, %v", got, err)
		}
	}
	whole := string(m.Text(origin))
	for _, bad := range []string{"", "x", whole + "x", whole[1:20], strings.Replace(whole, "term 4", "term 04", 1), strings.Replace(whole, "90", "-90", 1)} {
		write(bad)
		if got, err := ReadMark(path, origin); fault.Code(err) != "file" || got != (Mark{}) {
			t.Errorf("%q: %+v, %v", bad, got, err)
		}
	}
}
