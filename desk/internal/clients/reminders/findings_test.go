package reminders

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/answers"
)

var noon = time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)

func (f *findings) text() string {
	var text strings.Builder
	for _, event := range f.events {
		text.WriteString(event.Message.String())
	}
	return text.String()
}

func TestServiceThresholds(t *testing.T) {
	for service, want := range map[answers.Next]string{
		{Day: "2026-06-01"}:                    "",
		{Day: "2026-05-31"}:                    "due soon",
		{Day: "2026-05-01"}:                    "due soon",
		{Day: "2026-04-30"}:                    "overdue",
		{KM: 51_001}:                           "",
		{KM: 51_000}:                           "due soon",
		{KM: 49_000, Outcome: answers.Overdue}: "overdue",
		{KM: 60_000, Expected: "2026-04-01"}:   "due soon", // an estimate never makes a service overdue
	} {
		f := &findings{now: noon}
		f.addService(service, 50_000)
		if got := f.text(); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("%+v: got %q, want %q", service, got, want)
		}
	}
}

func TestPlanReplacesASupersededDate(t *testing.T) {
	services := []answers.Service{{DueDay: "2025-01-01", Day: "2024-12-01"}, {DueDay: "2026-12-01"}}
	got := outstandingServices(&answers.Answers{
		Next:  &answers.Next{Day: "2025-01-01", Since: "2024-12-01"},
		Plans: []answers.Plan{{Intervals: []answers.Interval{{Services: services}}}},
	})
	if len(got) != 1 || got[0].Day != "2026-12-01" {
		t.Errorf("outstanding services: %+v", got)
	}
}

func TestChecksFallOnTheDaysOfChange(t *testing.T) {
	var changes []string
	for now, previous := noon, ""; now.Year() == noon.Year(); {
		f := &findings{now: now}
		f.addInspection(answers.Inspection{Until: "2026-07-31"})
		if f.text() != previous {
			changes = append(changes, now.Format(time.DateOnly))
		}
		now, previous = f.nextCheck(fleetInterval), f.text()
	}
	if want := []string{"2026-07-01", "2026-08-01"}; !slices.Equal(changes, want) {
		t.Errorf("the reminder changed on %v, want %v", changes, want)
	}
}

func TestWearOutlastsAScanWithoutIt(t *testing.T) {
	var scans []*record.Record
	for _, step := range []struct{ scan, want string }{
		{`{"brake_pad_wear":{"fl":85,"rl":79}}`, "The front brake pads are 85% worn."},
		{`{"battery_12v_mv":12600}`, "The front brake pads are 85% worn."},
		{`{"battery_12v_mv":11800,"brake_pad_wear":{"fl":0}}`, "The starter battery is weak (11.8 V)."},
	} {
		body, err := jcs.Read([]byte(step.scan))
		if err != nil {
			t.Fatal(err)
		}
		scans = append(scans, &record.Record{Body: body, EventTime: noon})
		f := &findings{now: noon}
		if f.addCondition(scans); f.text() != step.want {
			t.Errorf("after %s: got %q, want %q", step.scan, f.text(), step.want)
		}
	}
}
