package importer

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"errors"
	"io"
	"regexp"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/table"
)

// dvsaHeader lists the columns that dvsaTable produces from DVSA's MOT history JSON.
var dvsaHeader = []string{"registration", "completedDate", "odometerValue", "odometerUnit", "odometerResultType"}

// dvsaVehicle is a vehicle in an API response or a bulk file.
type dvsaVehicle struct {
	Registration string     `json:"registration"`
	VIN          string     `json:"vin"`
	Tests        []dvsaTest `json:"motTests"`
}

type dvsaTest struct {
	Completed string `json:"completedDate"`
	Value     any    `json:"odometerValue"` // text, a number or null
	Unit      string `json:"odometerUnit"`
	Result    string `json:"odometerResultType"`
}

// jsonStart matches the start of a JSON object or a list of objects, but not a header such as [Date],[Odometer].
var jsonStart = regexp.MustCompile(`^\s*(\{\s*["}]|\[\s*[{\]])`)

// fromJSON converts DVSA's JSON to a table. It returns any other file unchanged.
func fromJSON(file *table.File) (*table.File, error) {
	in, err := file.Reader()
	if err != nil {
		return nil, err
	}
	b := bufio.NewReader(transform.NewReader(in, unicode.BOMOverride(transform.Nop)))
	head, _ := b.Peek(b.Size()) // safe to ignore: the error recurs when the table is read
	if !jsonStart.Match(head) {
		return file, nil
	}
	converted, err := dvsaTable(b, bytes.TrimSpace(head)[0] == '[')
	if err != nil {
		return nil, err
	}
	return table.Open(bytes.NewReader(converted))
}

// maxVehicleJSON limits the size of one vehicle, in bytes.
const maxVehicleJSON = 8 << 20

// dvsaTable converts JSON to CSV with one row per MOT test. The input is one vehicle, an array of vehicles or a
// stream of vehicle objects.
func dvsaTable(in io.Reader, list bool) ([]byte, error) {
	bad := func(err error) ([]byte, error) {
		if errors.As(err, new(*fault.Error)) {
			return nil, err
		}
		return nil, fault.New("import_header", "",
			"the file is JSON, but not in the format of DVSA's MOT history API").Because(err).
			WithHint("convert it to CSV, or submit JSON records through the watched folder: docs/guides/integrator/outbox.md")
	}
	limited := &io.LimitedReader{R: in, N: maxVehicleJSON}
	d := json.NewDecoder(limited)
	d.UseNumber()
	if list {
		if _, err := d.Token(); err != nil {
			return bad(err)
		}
	}
	var out bytes.Buffer
	w := csv.NewWriter(&out)
	w.Write(dvsaHeader)
	recognised, vehicles := false, 0
	for ; d.More(); vehicles++ {
		var v dvsaVehicle
		if err := d.Decode(&v); err != nil {
			return bad(err)
		}
		limited.N = maxVehicleJSON
		recognised = recognised || v.Registration != "" || v.Tests != nil
		for _, t := range v.Tests {
			value := ""
			switch x := t.Value.(type) {
			case string:
				value = x
			case json.Number:
				value = x.String()
			}
			w.Write([]string{cmp.Or(v.Registration, v.VIN), t.Completed, value, t.Unit, t.Result})
			if out.Len() > table.MaxBuffered {
				return nil, fault.New("import_too_long", "", "the file has too many MOT tests").
					WithHint("split it and import the parts")
			}
		}
	}
	// An array must end with a closing bracket. A stream of objects must run to the end of the file.
	if _, err := d.Token(); list && err != nil || !list && err != io.EOF || limited.N == 0 {
		return bad(err)
	}
	if !recognised && (!list || vehicles > 0) {
		return bad(nil)
	}
	w.Flush()
	return out.Bytes(), w.Error()
}
