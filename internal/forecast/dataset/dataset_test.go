package dataset

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/forecast"
)

const priceHeader = "make;model;year;price;mileage\n"

func TestPricesFindsColumnsByName(t *testing.T) {
	file := "Price;colour;Model;Make;Year;Mileage;Engine Size\n9500,50;red;C4;Citroën;2020;1000;1,2\n"
	want := forecast.Listing{
		Model: "citroen/c4", Price: 9500.5, Specification: forecast.Specification{Year: 2020, KM: 1609.344, Litres: 1.2},
	}
	if got, err := Prices(strings.NewReader(file), Miles, ""); err != nil || len(got) != 1 || got[0] != want {
		t.Errorf("Prices = %+v, %v; want %+v", got, err, want)
	}
}

func TestInvalidFilesAreRejected(t *testing.T) {
	for file, code := range map[string]string{
		"make,model\nford,ka\n":                 "import_header",
		priceHeader:                             "import_empty",
		priceHeader + "ford;ka;2020;NaN;5\n":    "import_row",
		priceHeader + "ford;ka;2020;0;5\n":      "import_row",
		priceHeader + "ford;ka;2020;12.500;5\n": "import_row",
		priceHeader + "ford;;2020;9000;5\n":     "import_row",
		priceHeader + "ford;ka;2020\n":          "import_row",
	} {
		if _, err := Prices(strings.NewReader(file), Kilometres, ""); fault.Code(err) != code {
			t.Errorf("%q: error = %v, want %s", file, err, code)
		}
	}
}

func TestJobTypesMatchWholeWordsOfRepairs(t *testing.T) {
	file := "job_type_id,job_type,repair_reason_desc\n1,REPAIR,TIRE WEAR\n2,REPAIR,RETIRED\n3,PM,NORMAL WEAR\n"
	got, err := JobTypes(strings.NewReader(file), DefaultKinds)
	if err != nil || got["1"] != "tyres" || got["2"] != "" || got["3"] != "" {
		t.Errorf("JobTypes = %v, %v", got, err)
	}
}

// Any accepted price file gives finite models, and every rejection has a code.
func FuzzFiles(f *testing.F) {
	f.Add(priceHeader + "ford;ka;2020;9000;5\n")
	f.Add("bus,month,odometer_mi,asset_id,open_date,job_type_id\n1,1983-05,537,1,20100225,2\n")
	f.Fuzz(func(t *testing.T, file string) {
		listings, prices := Prices(strings.NewReader(file), Miles, "")
		_, odometers := Odometers(strings.NewReader(file))
		_, jobTypes := JobTypes(strings.NewReader(file), DefaultKinds)
		_, orders := WorkOrders(strings.NewReader(file), map[string]string{"2": "wear"})
		for _, err := range []error{prices, odometers, jobTypes, orders} {
			if err != nil && !strings.HasPrefix(fault.Code(err), "import_") {
				t.Errorf("error without an import code: %v", err)
			}
		}
		if prices != nil {
			return
		}
		if _, err := json.Marshal(forecast.FitPrices(slices.Repeat(listings, 20))); err != nil {
			t.Error(err)
		}
	})
}

func TestPricesMayNameOnlyTheFilesCurrency(t *testing.T) {
	for price, accepted := range map[string]bool{"14500": true, "14500 EUR": true, "14500 €": true, "14500 GBP": false} {
		file := "make,model,year,price,mileage\nVW,Polo,2020," + price + ",5\n"
		got, err := Prices(strings.NewReader(file), Kilometres, "EUR")
		if (err == nil) != accepted || accepted && got[0].Price != 14500 {
			t.Errorf("%s: got %v, %v", price, got, err)
		}
	}
}
