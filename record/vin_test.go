package record

import (
	"bufio"
	"os"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
)

func TestVINVectors(t *testing.T) {
	t.Parallel()
	f, err := os.Open("testdata/vin_vectors.csv")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	count := map[string]int{}
	for sc := bufio.NewScanner(f); sc.Scan(); {
		fields := strings.Split(sc.Text(), ",")
		if strings.HasPrefix(sc.Text(), "#") || fields[0] == "vin" {
			continue
		}
		if len(fields) != 3 {
			t.Fatalf("%q has %d fields", sc.Text(), len(fields))
		}
		got := "malformed"
		if v, err := ParseVIN(fields[0]); err == nil {
			got = string(v.CheckDigit())
		}
		if got != fields[1] {
			t.Errorf("%s (%s): %s, want %s", fields[0], fields[2], got, fields[1])
		}
		count[got]++
	}
	want := map[string]int{"ok": 94, "bad": 1, "not_applicable": 5, "malformed": 2}
	for k, n := range want {
		if count[k] != n {
			t.Errorf("%d vectors are %s, want %d", count[k], k, n)
		}
	}
}

// A mismatch is an error only where the check digit is compulsory.
func TestCheckDigitApplies(t *testing.T) {
	t.Parallel()
	const tail = "AAAAAAAAAAAAAAA" // 15 characters; the letter at position 9 never matches
	for _, c := range []struct {
		first string
		want  CheckDigit
	}{
		{"1A", CheckBad}, {"50", CheckBad},
		{"7A", CheckNotApplicable}, {"7E", CheckNotApplicable},
		{"7F", CheckBad}, {"7Z", CheckBad},
		{"71", CheckBad}, {"79", CheckBad}, {"70", CheckBad},
		{"6F", CheckNotApplicable}, {"8A", CheckNotApplicable},
		{"0A", CheckNotApplicable}, {"LF", CheckBad}, {"L1", CheckBad}, {"HA", CheckNotApplicable},
		{"WV", CheckNotApplicable}, {"AA", CheckNotApplicable},
	} {
		v, err := ParseVIN(c.first + tail)
		if err != nil {
			t.Fatal(err)
		}
		if got := v.CheckDigit(); got != c.want {
			t.Errorf("%s: %s, want %s", v, got, c.want)
		}
	}
}

func TestParseVINRefuses(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ in, what, hint string }{
		{"", "0 characters", ""},
		{"1HGCM82633A00435", "16 characters", ""},
		{"1HGCM82633A0043522", "18 characters", ""},
		{"1HGCM82633A00I352", "letter I", ""},
		{"1HGCM82633A00O352", "letter O", ""},
		{"1HGCM82633AQ04352", "letter Q", ""},
		{"1hgcm82633a004352", "lower-case", "write it as 1HGCM82633A004352"},
		{"1HG CM82633A004352", "spaces or dashes", "write it as 1HGCM82633A004352"},
		{"1HG-CM826-33A004352", "spaces or dashes", "write it as 1HGCM82633A004352"},
		{" 1HGCM82633A004352", "spaces or dashes", "write it as 1HGCM82633A004352"},
		{"1HGCM82633A00435\u0660", "'\\u0660'", ""},
		{"\u202e1HGCM82633A00435", "'\\u202e'", ""},
		{"1HGCM82633A00435\n", "'\\n'", ""},
		{"1HGCM82633A00435\xff", "'\\ufffd'", ""},
		{strings.Repeat("A", 1<<20), "1048576 characters", ""},
	} {
		v, err := ParseVIN(c.in)
		if err == nil {
			t.Errorf("%.40q is accepted as %s", c.in, v)
			continue
		}
		if fault.Code(err) != "vin_form" || !strings.Contains(err.Error(), c.what) || !strings.Contains(fault.Hint(err), c.hint) {
			t.Errorf("%.40q: code %s, %q, hint %q; want %q, hint %q", c.in, fault.Code(err), err, fault.Hint(err), c.what, c.hint)
		}
		if len(err.Error()) > 400 {
			t.Errorf("%.40q: the message has %d bytes", c.in, len(err.Error()))
		}
	}
}

func FuzzParseVIN(f *testing.F) {
	for _, s := range []string{"1HGCM82633A004352", "WVWZZZ1KZ6W612305", "1hgcm82633a004352", "1HGCM82633A00I352", "ABC-12345", "", "\u202e"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		if v, err := ParseVIN(s); err == nil {
			if string(v) != s || len(s) != 17 || strings.ContainsAny(s, "IOQ") {
				t.Fatalf("%q is accepted", s)
			}
			// Inserting the computed check digit makes any VIN valid.
			if w := VIN(s[:8] + string(v.expectedCheck()) + s[9:]); w.CheckDigit() != CheckOK {
				t.Fatalf("%s: %s", w, w.CheckDigit())
			}
		}
		// A malformed VIN has no check digit and causes no panic.
		if v := VIN(s); len(s) != 17 && v.CheckDigit() != CheckNotApplicable {
			t.Fatalf("%q is accepted as a VIN", s)
		}
	})
}
