package importplan

import (
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
)

const listedVIN = "VF1SAMPLE9E000829"

// In these lists, @ stands for a VIN.
var lists = []struct{ in, labelColumn, want string }{
	{"# plate,vin\nvan=@ # sold\n@\n", "", "van=@ @"},
	{"#vin\nvan=@ # sold\n", "", "van=@"},
	{"van;@\n@\tbus\tred\n", "", "van=@ bus=@"},
	{"VIN\n@\n", "", "@"},
	{"Fleet 2024\n\nMake,VIN,Licence plate,Note\nFord,@,AB-1,\"two\nlines\"\nFiat,@,AB-2\n", "", "AB-1=@ AB-2=@"},
	{"#;Kennzeichen;Fahrgestellnummer\n1;B-X 1;@\n", "", "B-X 1=@"},
	{"Unit,Plate,VIN\nVan #7,AB-1,@\n#8,AB-2,@\n", "unit", "Van #7=@ #8=@"},
	{"Rekisteri,Valmistenumero\nAB-1,@\n", "", "AB-1=@"},
	{"AB-1,VF1SAMPLE9E00082\nAB-2,@\n", "", "AB-1,VF1SAMPLE9E00082 AB-2=@"}, // a typo is not a header
	{"Plate,VIN\nAB-1,\n", "", "AB-1="},
}

func TestReadList(t *testing.T) {
	for _, c := range lists {
		items, err := readList(strings.NewReader(strings.ReplaceAll(c.in, "@", listedVIN)), c.labelColumn)
		var texts []string
		for _, item := range items {
			texts = append(texts, strings.ReplaceAll(item.Text, listedVIN, "@"))
		}
		if got := strings.Join(texts, " "); got != c.want || err != nil {
			t.Errorf("%q: got %q, %v; want %q", c.in, got, err, c.want)
		}
	}
}

func TestReadListWorkbook(t *testing.T) {
	book := excelize.NewFile()
	book.SetSheetRow("Sheet1", "B2", &[]string{"VIN", "Plate"})
	book.SetSheetRow("Sheet1", "B3", &[]string{listedVIN, "AB-1"})
	data, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	if items, err := readList(data, ""); len(items) != 1 || items[0] != (ListedVehicle{"AB-1=" + listedVIN, 3}) {
		t.Errorf("got %v, %v", items, err)
	}
}

func FuzzReadList(f *testing.F) {
	for _, c := range lists {
		f.Add(strings.ReplaceAll(c.in, "@", listedVIN))
	}
	f.Fuzz(func(t *testing.T, in string) {
		items, _ := readList(strings.NewReader(in), "")
		for i := 1; i < len(items); i++ {
			if items[i].Line <= items[i-1].Line {
				t.Fatalf("lines out of order: %v", items)
			}
		}
	})
}
