package table

import (
	"encoding/csv"
	"io"
	"slices"
	"strings"
	"testing"
)

// Split agrees with encoding/csv on every single-line record.
func FuzzSplitRow(f *testing.F) {
	for _, s := range []string{`a,b`, `"a,b",c`, `"a""b"`, `a"b`, `"a"b`, `"a`, ``, `,`, `"",""`} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		if strings.ContainsAny(s, "\r\n") {
			return // encoding/csv drops carriage returns and blank lines
		}
		got, err := Split(s, ',')
		want, wantErr := csv.NewReader(strings.NewReader(s)).Read()
		if wantErr == io.EOF {
			want, wantErr = []string{""}, nil
		}
		if (err == nil) != (wantErr == nil) && len(want) < MaxColumns || err == nil && !slices.Equal(got, want) {
			t.Fatalf("%q: %q, %v; encoding/csv: %q, %v", s, got, err, want, wantErr)
		}
	})
}
