package record_test

import (
	"fmt"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// A workshop signs an odometer reading.
func ExampleSign() {
	key, err := certs.NewEd25519Signer("dealer.example/lyon", make([]byte, 32)) // use a random seed in real code
	if err != nil {
		panic(err)
	}
	text, err := record.Draft{
		Author: "dealer.example/lyon", Origin: "milepost.example/demo/0123456789abcdef0123456789abcdef01234567",
		ID: "019693d0-8a00-7000-8000-000000000001", Type: "odometer.reading/1", Subjects: []string{"vehicle/VF1AAAA0000000001"},
		Captured: "2026-05-04T08:00:00Z", EventTime: "2026-05-04T10:00:00+02:00", Precision: "minute",
		Body: jcs.Make(jcs.Field{Name: "precision", Value: jcs.Text("exact")}, jcs.Field{Name: "purpose", Value: jcs.Text("service_in")},
			jcs.Field{Name: "result", Value: jcs.Text("read")}, jcs.Field{Name: "source", Value: jcs.Text("visual")},
			jcs.Field{Name: "unit", Value: jcs.Text("KMT")}, jcs.Field{Name: "value", Value: jcs.Number(84_120)}),
	}.Text()
	if err != nil {
		panic(err)
	}
	note, err := record.Sign(text, key)
	if err != nil {
		panic(err)
	}
	r, err := record.Open(note)
	if err != nil {
		panic(err)
	}
	fmt.Println(r.Type, r.Vehicle(), r.Body.Get("value").Int, "km")
	// Output: odometer.reading/1 vehicle/VF1AAAA0000000001 84120 km
}
