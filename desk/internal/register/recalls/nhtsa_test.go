package recalls

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record/jcs"
)

func row(width int, kind, year string) string {
	fields := make([]string, 29)
	fields[fieldNumber], fields[fieldMake], fields[fieldModel], fields[fieldYear] = "26V001000", "EXAMPLE", "ONE", year
	fields[fieldType], fields[fieldDefect], fields[fieldParkOutside] = kind, "\"The driver\x92s  seat\x1a", "Yes"
	return strings.Join(fields[:width], "\t") + "\r\n"
}

func TestReadCombinesRowsOfBothLayouts(t *testing.T) {
	text := row(27, "V", "2024") + row(29, "V", "9999") + row(29, "V", "2024") + row(29, "E", "1999")
	var zipped, gzipped bytes.Buffer
	archive, stream := zip.NewWriter(&zipped), gzip.NewWriter(&gzipped)
	file, _ := archive.Create("FLAT_RCL.txt")
	io.WriteString(io.MultiWriter(file, stream), text)
	archive.Close()
	stream.Close()
	for _, data := range [][]byte{[]byte(text), zipped.Bytes(), gzipped.Bytes()} {
		recalls, err := readNHTSA(data, []string{"Other", " example"})
		if err != nil || len(recalls) != 1 {
			t.Fatalf("%d recalls: %v", len(recalls), err)
		}
		r := recalls["26V001000"]
		if fmt.Sprint(r.Models) != "[EXAMPLE ONE 2024 EXAMPLE ONE]" || r.Defect != `"The driver’s seat` || !r.ParkOutside {
			t.Errorf("the recall is %+v", r)
		}
	}
}

func TestMalformedFilesAreRejected(t *testing.T) {
	for text, code := range map[string]string{
		row(27, "V", "2024") + row(28, "V", "2024"): "import_row",
		row(27, "V", "soon"):                        "import_row",
		strings.Repeat("x", maxRowBytes+1):          "import_encoding",
		"PK\x03\x04":                                "import_encoding",
	} {
		if _, err := readNHTSA([]byte(text), []string{"Example"}); fault.Code(err) != code {
			t.Errorf("%.30q: %v, want %s", text, err, code)
		}
	}
}

func TestNissanRecalls(t *testing.T) {
	data, err := os.ReadFile("../../../../../shared/data/portal/nhtsa_recalls_nissan_2015_2022.txt")
	if err != nil {
		t.Skip("the sample of NHTSA's file is not available:", err)
	}
	recalls, err := readNHTSA(data, []string{"Nissan", "Infiniti"})
	if err != nil || len(recalls) != 101 {
		t.Fatalf("%d recalls: %v", len(recalls), err)
	}
	checkShortened(t, recalls)
	if got := LastSentences(recalls["15V033000"].Defect, 500); !strings.HasPrefix(got, "In the affected vehicles the hood") {
		t.Errorf("the defect is shortened to %q", got)
	}
}

func checkShortened(t *testing.T, recalls map[string]*Recall) {
	for _, r := range recalls {
		for _, limit := range []int{14, 500} {
			for _, short := range []string{LastSentences(r.Defect, limit), FirstSentences(r.Defect, limit)} {
				if len(short) > limit || jcs.CheckText(short) != nil || short == "" && r.Defect != "" {
					t.Errorf("%s is shortened to %q", r.Number, short)
				}
			}
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(row(29, "V", "2024")))
	f.Fuzz(func(t *testing.T, data []byte) {
		recalls, _ := readNHTSA(data, []string{"Example"})
		checkShortened(t, recalls)
	})
}
