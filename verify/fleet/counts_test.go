package fleet

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

// Marketing counts identify no vehicle, even indirectly through a rare model.
func TestCountsNameNoVehicle(t *testing.T) {
	t.Parallel()
	var all []Vehicle
	for i := range 12 {
		model := map[bool]string{true: "Leaf", false: "Rare One"}[i < 9]
		work := map[bool]string{true: "brakes", false: fmt.Sprint("odd_", i)}[i < 6]
		v := vehicle(fmt.Sprint(i),
			entry(t, "vehicle.created/1", "0", "2020-01-01T00:00:00Z", `{"make":"Nissan","model":"`+model+`"}`),
			entry(t, "vehicle.sold/1", "s", "2024-03-01T08:00:00Z", `{"kind":"resale"}`),
			entry(t, "service.visit/1", "v", "2024-03-02T08:00:00Z", `{"order_no":"A-1","service_type":"repair","lines":[{"pay":"customer","work_type":"`+work+`"}]}`))
		v.VIN = fmt.Sprintf("VF1FLEET%09d", i)
		all = append(all, v)
	}
	o := Options{AsOf: "2025-01-01"}
	c := CountsOf(all, Of(all, nil, o), o)
	var got []string
	for _, r := range c.Rows {
		got = append(got, strings.Join(strings.Fields(fmt.Sprint(r.What, " ", r.Of, " ", r.Month, " ", r.Model, " ", r.Count)), " "))
		if r.Vehicles < Least {
			t.Errorf("%+v stands for few", r)
		}
	}
	// The sale of three rare cars must not be identifiable.
	if want := "repaired brakes Nissan Leaf 6; repaired other other 6; sold resale 2024-03 Nissan Leaf 9"; strings.Join(got, "; ") != want {
		t.Errorf("%s\nwant %s", strings.Join(got, "; "), want)
	}
	text, err := json.Marshal(c)
	if err != nil || strings.Contains(string(text), "VF1") || strings.Contains(string(text), "A-1") || strings.Contains(string(text), "dealer") || strings.Contains(string(text), "Rare") {
		t.Errorf("%s %v", text, err)
	}
}
