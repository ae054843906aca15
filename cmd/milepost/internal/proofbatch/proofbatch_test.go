package proofbatch

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer/buyertest"
)

// folder changes to a new directory that holds the named test cases, and returns the options to verify them with.
func folder(t testing.TB, cases map[string]string) verify.Options {
	t.Chdir(t.TempDir())
	for path, name := range cases {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, buyertest.Named(name).File, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return buyertest.Named("no VIN typed").Options()
}

func TestEveryFileGetsARow(t *testing.T) {
	opt := folder(t, map[string]string{
		"=1+1.mileproof": "clean", "VAVCRV7G8HT009035.mileproof": "clean", "claims/b.MILEPROOF": "fell",
		"forged.mileproof": "changed", "wreck.mileproof": "wrecked", "photo.jpg": "photo",
	})
	if err := os.Symlink("nowhere", "missing.mileproof"); err != nil {
		t.Fatal(err)
	}
	r, err := Verify(t.Context(), ".", opt)
	if err != nil {
		t.Fatal(err)
	}
	table := r.Table()
	rows, err := csv.NewReader(bytes.NewReader(table.CSV())).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, row := range rows[1:] {
		got = append(got, strings.Join(row[:9], ","))
	}
	want := []string{
		"'=1+1.mileproof,VAVCRV7G9KT004217,true,,yes,agrees,recall_open,84210,",
		"VAVCRV7G8HT009035.mileproof,,false,subject,cant_say,other_car,,,",
		"claims/b.MILEPROOF,VAVCRV7G8HT009035,true,,no,fell,,,154350",
		"forged.mileproof,,false,index_present,cant_say,changed,,,",
		"missing.mileproof,,false,file,,,,,",
		"wreck.mileproof,VAVCRV7G1JT003301,true,,careful,total_loss,total_loss flood,92310,",
	}
	if !slices.Equal(got, want) || r.Summary() != "3 of 6 verified: 1 yes, 1 careful, 1 no" {
		t.Errorf("%s\n%s", r.Summary(), strings.Join(got, "\n"))
	}
}

func TestVehicleCountsOnce(t *testing.T) {
	opt := folder(t, map[string]string{"a.mileproof": "clean", "b.mileproof": "clean", "c.mileproof": "old"})
	r, err := Verify(t.Context(), ".", opt)
	if err != nil {
		t.Fatal(err)
	}
	if m := r.Members[0]; m.Member != "dealer.example/lyon" || m.Vehicles != 1 || m.Readings != 5 {
		t.Errorf("got %+v, want the five readings of the latest file", m)
	}
}

func TestFolderWithoutProofFiles(t *testing.T) {
	opt := folder(t, nil)
	for _, root := range []string{".", "missing"} {
		if _, err := Verify(t.Context(), root, opt); fault.Code(err) != "file" {
			t.Errorf("%s: %v", root, err)
		}
	}
}

// BenchmarkFolder verifies 100 files. Run it with -cpu 1,2 to see the gain from parallelism.
func BenchmarkFolder(b *testing.B) {
	cases := map[string]string{}
	for i := range 100 {
		cases[fmt.Sprint(i, extension)] = "clean"
	}
	opt := folder(b, cases)
	b.ResetTimer()
	for range b.N {
		if r, err := Verify(b.Context(), ".", opt); err != nil || r.Failed > 0 {
			b.Fatal(r, err)
		}
	}
}
