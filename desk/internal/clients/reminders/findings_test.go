package reminders

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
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

// A service that is due by date is announced, and becomes overdue on the day after its tolerance ends.
func TestServiceRemindersFollowTheDate(t *testing.T) {
	history := &readmodel.History{Meaning: &verify.Meaning{Answers: &answers.Answers{
		AsOf: "2026-05-01",
		Plans: []answers.Plan{{Plan: "p", Intervals: []answers.Interval{
			{ToleranceDays: 10, Services: []answers.Service{{Outcome: answers.Ahead, DueDay: "2026-07-31"}}},
		}}},
	}}}
	var sent, topics []string
	for now := noon; now.Year() == noon.Year(); {
		f := &findings{now: now}
		f.addServices(history)
		for _, event := range f.events {
			if !event.Withdraw && !slices.Contains(topics, event.Topic) {
				topics, sent = append(topics, event.Topic), append(sent, now.Format(time.DateOnly)+" "+event.Message.ID)
			}
		}
		now = f.nextCheck(fleetInterval)
	}
	want := []string{"2026-07-01 reminder.service.soon", "2026-08-11 reminder.service.overdue"}
	if !slices.Equal(sent, want) {
		t.Errorf("sent %q, want %q", sent, want)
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
	worn := i18n.M("reminder.pads.front", "wear", 85)
	for _, step := range []struct {
		scan string
		want i18n.Message
	}{
		{`{"brake_pad_wear":{"fl":85,"rl":79}}`, worn},
		{`{"battery_12v_mv":12600}`, worn},
		{`{"battery_12v_mv":11800,"brake_pad_wear":{"fl":0}}`, i18n.M("reminder.starter", "volts", "11.8")},
	} {
		body, err := jcs.Read([]byte(step.scan))
		if err != nil {
			t.Fatal(err)
		}
		scans = append(scans, &record.Record{Body: body, EventTime: noon})
		f := &findings{now: noon}
		if f.addCondition(scans); f.text() != step.want.String() {
			t.Errorf("after %s: got %q, want %q", step.scan, f.text(), step.want)
		}
	}
}
