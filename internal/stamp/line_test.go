package stamp

import (
	"bytes"
	"os"
	"testing"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rfc3161"
)

func example() *Line {
	return &Line{
		Authority: "tsa.example", Size: 3, Root: [32]byte{1}, Token: []byte("token"),
		Leaves: []Leaf{{0, [][32]byte{{2}, {3}}}, {2, [][32]byte{{4}}}},
	}
}

func TestLineFormat(t *testing.T) {
	want, err := os.ReadFile("testdata/line.txt")
	if err != nil {
		t.Fatal(err)
	}
	if got := example().Sig().Line(); got != string(want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestLineLimits(t *testing.T) {
	leaves := func(l *Line, count int) {
		l.Size, l.Leaves = 1000, make([]Leaf, count)
		for i := range l.Leaves {
			l.Leaves[i].Index = uint64(i)
		}
	}
	for name, c := range map[string]struct {
		change func(*Line)
		valid  bool
	}{
		"largest token":      {func(l *Line) { l.Token = make([]byte, rfc3161.MaxToken) }, true},
		"token too large":    {func(l *Line) { l.Token = make([]byte, rfc3161.MaxToken+1) }, false},
		"most leaves":        {func(l *Line) { leaves(l, MaxLeaves) }, true},
		"too many leaves":    {func(l *Line) { leaves(l, MaxLeaves+1) }, false},
		"no leaves":          {func(l *Line) { leaves(l, 0) }, false},
		"too many hashes":    {func(l *Line) { l.Leaves[0].Hashes = make([][32]byte, maxHashes+1) }, false},
		"repeated leaf":      {func(l *Line) { l.Leaves[1].Index = 0 }, false},
		"leaf outside tree":  {func(l *Line) { l.Leaves[1].Index = 3 }, false},
		"name with capitals": {func(l *Line) { l.Authority = "TSA" }, false},
	} {
		line := example()
		c.change(line)
		if _, err := ParseLine(line.Sig()); c.valid && err != nil || !c.valid && fault.Code(err) != "timestamp_form" {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Every accepted line has exactly one encoding.
func FuzzParseLine(f *testing.F) {
	seed := example().Sig()
	f.Add(seed.Bytes)
	f.Add(seed.Bytes[:len(seed.Bytes)-1])
	f.Fuzz(func(t *testing.T, data []byte) {
		line, err := ParseLine(certs.Sig{Name: seed.Name, ID: seed.ID, Bytes: data})
		if err == nil && !bytes.Equal(line.Sig().Bytes, data) {
			t.Errorf("%+v is encoded differently", line)
		}
	})
}
