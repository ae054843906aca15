package proofbatch

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record/importer"
)

const (
	cleanVIN   = "VAVCRV7G9KT004217"
	clockedVIN = "VAVCRV7G8HT009035"
)

var today = time.Date(2026, 12, 18, 0, 0, 0, 0, time.UTC)

// columns returns the named cells of each row of the CSV output.
func columns(t *testing.T, r *Result, names ...string) (rows []string) {
	table := r.Table()
	all, err := csv.NewReader(bytes.NewReader(table.CSV())).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range all[1:] {
		var cells []string
		for _, name := range names {
			cells = append(cells, row[slices.Index(all[0], name)])
		}
		rows = append(rows, strings.Join(cells, ","))
	}
	return rows
}

func TestTableHasTheFigures(t *testing.T) {
	r, err := Verify(t.Context(), ".", folder(t, map[string]string{"a.mileproof": "clean", "b.mileproof": "fell", "c.mileproof": "wrecked"}))
	if err != nil {
		t.Fatal(err)
	}
	got := columns(t, r, "last_reading_km", "total_km", "in_doubt_km", "decrease_km", "decrease_date", "damage", "damage_date")
	want := []string{"84210,84210,,,,,", "96820,154350,57530,57530,2025-03-20,,", "92310,92310,,,,total_loss,2022-11-21"}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s", strings.Join(got, "\n"))
	}
}

func TestEveryClaimGetsARow(t *testing.T) {
	opt := folder(t, map[string]string{"a.mileproof": "old", "b.mileproof": "clean", "c.mileproof": "fell", "d.mileproof": "wrecked"})
	claims, err := ReadClaims([]byte(`Claim no,VIN,Loss date,Mileage (km)
=C1,`+cleanVIN+`,2026-12-17,84900
C2,`+cleanVIN+`,2026-12-17,61000
C3,`+cleanVIN+`,2021-01-01,84000
C4,`+clockedVIN+`,2026-12-01,97000
C5,VF1AAAA0000000001,2026-12-01,97000
C6,`+cleanVIN+`,2026-12-17,
C7,no VIN,2026-12-17,84900
C8,`+cleanVIN+`,2027-12-17,99000
C9,`+cleanVIN+`,2026-12-17,0
C10,`+cleanVIN+`,2026-12-17,"84,900"
C11,`+cleanVIN+`,2026-12-17,84.900
`), nil, today)
	if err != nil {
		t.Fatal(err)
	}
	r, err := Verify(t.Context(), ".", opt, claims...)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{
		"'=C1,b.mileproof,consistent", "C2,b.mileproof,lower", "C3,b.mileproof,higher", "C4,c.mileproof,lower",
		"C5,,no_file", "C6,b.mileproof,invalid", "C7,,invalid", "C8,b.mileproof,invalid", "C9,b.mileproof,invalid",
		"C10,b.mileproof,consistent", "C11,b.mileproof,invalid", ",a.mileproof,", ",d.mileproof,",
	}
	if got := columns(t, r, "claim", "file", "claim_result"); !slices.Equal(got, want) {
		t.Errorf("got\n%s", strings.Join(got, "\n"))
	}
	if got := *r.Claims[1].DifferenceKM; got != 84_210-61_000 {
		t.Errorf("the second claim is %d km too low", got)
	}
}

// One claim of 52,300 miles on 31 January 2026, saved in different ways. @ stands for the VIN.
var claimTables = []struct{ text, mapping string }{
	{"vin,date,miles\n@,2026-01-31,52300\n", ""},
	{"\ufeffSchadennummer;FIN;Schadendatum;Kilometerstand;Einheit\r\nS-1;@;31.01.2026;52.300;mi\r\n", ""},
	{"Claims in January\n\nVIN,Date of loss,Odometer\n@,01/31/2026,\"52,300\"\n", "unit=mi"},
	{"Car,Reported,Happened,Shown\n@,2026-02-02,2026-01-31,52300\n", "vehicle=Car,event_time=Happened,value=Shown,unit=mi"},
}

func TestClaimsAreReadHoweverTheyWereSaved(t *testing.T) {
	check := func(data []byte, mapping *importer.Mapping) {
		claims, err := ReadClaims(data, mapping, today)
		if err != nil || len(claims) != 1 || claims[0].KM == nil {
			t.Fatalf("%.60q: got %+v, %v", data, claims, err)
		}
		if got := fmt.Sprint(claims[0].VIN, " ", claims[0].Date, " ", *claims[0].KM); got != cleanVIN+" 2026-01-31 84169" {
			t.Errorf("%.60q: got %s", data, got)
		}
	}
	for _, c := range claimTables {
		mapping, _ := importer.ParseMapping(c.mapping)
		check([]byte(strings.ReplaceAll(c.text, "@", cleanVIN)), mapping)
	}
	book := excelize.NewFile()
	book.SetSheetRow("Sheet1", "B2", &[]string{"VIN", "Date", "Mileage (mi)"})
	book.SetSheetRow("Sheet1", "B3", &[]string{cleanVIN, "2026-01-31", "52300"})
	data, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	check(data.Bytes(), nil)
}

func TestUnclearClaimTablesAreRefused(t *testing.T) {
	for text, code := range map[string]string{
		"vin,date,mileage\n@,2026-01-31,52300\n":                          "import_mapping",
		"vin,loss date,reported date,km\n@,2026-01-31,2026-02-02,52300\n": "import_header",
		"vin,date,km\n": "import_header",
	} {
		if _, err := ReadClaims([]byte(strings.ReplaceAll(text, "@", cleanVIN)), nil, today); fault.Code(err) != code {
			t.Errorf("%q: got %v, want %s", text, err, code)
		}
	}
}

func FuzzReadClaims(f *testing.F) {
	for _, c := range claimTables {
		f.Add([]byte(strings.ReplaceAll(c.text, "@", cleanVIN)))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		claims, _ := ReadClaims(data, nil, today)
		for _, c := range claims {
			if (c.Result == claimInvalid) != (c.KM == nil) {
				t.Errorf("%+v", c)
			}
		}
	})
}
