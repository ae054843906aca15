package api

import (
	"fmt"
	"testing"
)

// Each tile has exactly one valid path (C2SP tlog-tiles).
func FuzzTilePath(f *testing.F) {
	for _, s := range []string{"000", "067", "x001/x234/067", "x001/000.p/255", "000.p/1", "x000/001", "1234", "x999/x999/x999/x999/x999/999", "-01", "000.p/0", "000.p/1/2", ""} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, path string) {
		number, width, ok := parseTilePath(path)
		if !ok {
			return
		}
		want := fmt.Sprintf("%03d", number%1000)
		for n := number / 1000; n > 0; n /= 1000 {
			want = fmt.Sprintf("x%03d/", n%1000) + want
		}
		if width < 256 {
			want += fmt.Sprintf(".p/%d", width)
		}
		if path != want || width < 1 || width > 256 {
			t.Errorf("%q is read as tile %d of width %d, whose path is %q", path, number, width, want)
		}
	})
}
