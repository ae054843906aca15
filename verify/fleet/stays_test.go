package fleet

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/judge"
)

func TestStays(t *testing.T) {
	now := time.Date(2026, 5, 20, 8, 0, 0, 0, time.UTC)
	entry := func(daysAgo int, recordType, body string) judge.Entry {
		value, err := jcs.Read([]byte(body))
		if err != nil {
			t.Fatal(err)
		}
		at := now.AddDate(0, 0, -daysAgo)
		return judge.Entry{Hash: body, Time: at.UnixMilli(), Record: &record.Record{
			Author: "dealer.example", Type: recordType, Body: value, EventTime: at, Precision: "minute",
		}}
	}
	reading := func(daysAgo int, purpose, source string, km int) judge.Entry {
		const body = `{"precision":"exact","purpose":%q,"result":"read","source":%q,"unit":"KMT","value":%d}`
		return entry(daysAgo, "odometer.reading/1", fmt.Sprintf(body, purpose, source, km))
	}
	progress := func(daysAgo int, order, state string) judge.Entry {
		return entry(daysAgo, "service.progress/1", fmt.Sprintf(`{"order":%q,"state":%q}`, order, state))
	}
	type entries = []judge.Entry
	arrival, begun := reading(10, "service_in", "visual", 5000), progress(10, "a", "diagnosing")
	visit := entry(8, "service.visit/1", `{"opened_at":"2026-05-10T08:00:00Z"}`)
	parked, driven := reading(1, "periodic", "telematics", 5010), reading(1, "periodic", "telematics", 5900)
	for name, test := range map[string]struct {
		vehicle, workshop entries
		days              time.Duration
		present           bool
	}{
		"checked in":      {entries{arrival, parked}, nil, 10, true},
		"old check-in":    {entries{reading(31, "service_in", "visual", 5000)}, nil, 0, false},
		"driven away":     {entries{arrival, driven}, nil, 0, false},
		"completed":       {entries{arrival, visit}, nil, 2, false},
		"only booked":     {nil, entries{progress(5, "a", "booked"), progress(2, "a", "cancelled")}, 0, false},
		"two orders":      {entries{arrival}, entries{begun, progress(4, "b", "awaiting_parts")}, 10, true},
		"collected later": {entries{arrival, visit}, entries{begun, progress(7, "a", "collected")}, 3, false},
		"never closed":    {entries{arrival, driven}, entries{begun, progress(6, "a", "ready")}, 4, false},
	} {
		judged := judge.Judge(&judge.History{Entries: test.vehicle}, judge.ParamsOf(nil), now.UnixMilli())
		stays := Stays(test.vehicle, test.workshop, judged.Readings)
		present := slices.ContainsFunc(stays, func(s Stay) bool { return s.InProgress(now) })
		if total := Downtime(stays, time.Time{}, now, now); total != test.days*24*time.Hour || present != test.present {
			t.Errorf("%s: downtime %v, present %t; want %d days, %t", name, total, present, test.days, test.present)
		}
	}
}
