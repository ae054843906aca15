package reminders

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/answers"
)

// Thresholds for reminders.
const (
	leadDays = 30   // days of notice before a service or inspection
	leadKM   = 1000 // kilometres of notice before a service that is due by mileage
)

// date is an entry in the calendar feed.
type date struct {
	Kind      notify.Kind `json:"kind"`
	Topic     string      `json:"topic"`
	Day       string      `json:"day"` // in the form 2026-01-02
	Estimated bool        `json:"estimated,omitempty"`
}

// findings is the state of one vehicle on one day.
type findings struct {
	now    time.Time
	events []notify.Event // the client, vehicle and path are filled in later
	dates  []date
}

// add records the state of a topic. An empty state means that nothing needs attention, and produces no message.
func (f *findings) add(kind notify.Kind, topic, state string, message i18n.Message) {
	if state == "" {
		message = i18n.Message{}
	}
	f.events = append(f.events, notify.Event{Kind: kind, Topic: topic, State: state, Message: message})
}

// within reports whether a date is at most the given number of days in the future. The date may be empty.
func (f *findings) within(day string, days int) bool {
	return day != "" && day <= f.now.UTC().AddDate(0, 0, days).Format(time.DateOnly)
}

// outstandingServices returns the next service as scheduled by the workshop. If that is missing or superseded, it
// returns the next services in the manufacturer's plans.
func outstandingServices(a *answers.Answers) (services []answers.Next) {
	if a.Next != nil && a.Next.Since == "" {
		return []answers.Next{*a.Next}
	}
	for _, plan := range a.Plans {
		for _, interval := range plan.Intervals {
			for _, service := range interval.Services {
				if service.Day != "" {
					continue
				}
				next := answers.Next{Day: service.DueDay, Outcome: service.Outcome, Expected: service.Expected}
				if service.DueKM != nil {
					next.KM = *service.DueKM
				}
				services = append(services, next)
			}
		}
	}
	return services
}

func (f *findings) addService(service answers.Next, odometerKM int64) {
	topic := fmt.Sprintf("%s/%d", service.Day, service.KM)
	limit := vehicles.DayOrDistance(service.Day, service.KM)
	day := cmp.Or(service.Expected, service.Day)
	entry := date{Kind: notify.ServiceDue, Topic: topic, Day: day, Estimated: service.Expected != ""}
	if day != "" && !slices.Contains(f.dates, entry) {
		f.dates = append(f.dates, entry)
	}
	// Use a separate notification topic for each stage. A reminder is then sent only once, even if the estimated
	// date moves back and forth between stages.
	switch {
	case service.Outcome == answers.Overdue || f.within(service.Day, -1):
		f.add(notify.ServiceDue, topic+"/overdue", "reached", i18n.M("reminder.service.overdue", "limit", limit))
	case f.within(day, leadDays) || service.KM > 0 && odometerKM+leadKM >= service.KM:
		f.add(notify.ServiceDue, topic+"/soon", "reached", i18n.M("reminder.service.soon", "limit", limit))
	}
}

func (f *findings) addInspection(inspection answers.Inspection) {
	if inspection.Until != "" {
		f.dates = append(f.dates, date{Kind: notify.Inspection, Day: inspection.Until})
	}
	switch failed, until := inspection.Failed, inspection.Until; {
	case failed != "":
		f.add(notify.Inspection, "", "failed "+failed, i18n.M("reminder.inspection.failed", "day", i18n.Day(failed)))
	case f.within(until, -1):
		f.add(notify.Inspection, "", "expired "+until, i18n.M("reminder.inspection.expired", "day", i18n.Day(until)))
	case f.within(until, leadDays):
		f.add(notify.Inspection, "", "soon "+until, i18n.M("reminder.inspection.soon", "day", i18n.Day(until)))
	}
}

// addRecalls reports each open recall. The notification's state identifies the record that opened the recall, so the
// client is notified again if the recall is reopened.
func (f *findings) addRecalls(history *readmodel.History) {
	for _, campaign := range history.Recalls {
		state, day := "open", f.now
		for _, r := range recordsOf(history, "recall.affects/1") {
			if slices.Contains(r.Subjects, record.CampaignSubject(campaign)) {
				state, day = verify.Hex(r.Hash), r.EventTime
			}
		}
		f.add(notify.Recall, campaign, state, i18n.M("reminder.recall", "campaign", campaign))
		f.dates = append(f.dates, date{Kind: notify.Recall, Topic: campaign, Day: day.Format(time.DateOnly)})
	}
}

// recordsOf returns the disclosed records of a type in order of event time.
func recordsOf(history *readmodel.History, recordType string) (records []*record.Record) {
	for _, result := range history.Results {
		if r := result.Record; r != nil && r.Type == recordType {
			records = append(records, r)
		}
	}
	slices.SortStableFunc(records, func(a, b *record.Record) int { return a.EventTime.Compare(b.EventTime) })
	return records
}

func evaluate(history *readmodel.History, now time.Time) *findings {
	f := &findings{now: now}
	var odometerKM int64
	if last := history.Last; last != nil {
		if odometerKM = last.Value; last.Unit == "SMI" {
			odometerKM = last.Value * 1_609_344 / 1_000_000
		}
	}
	for _, service := range outstandingServices(history.Meaning.Answers) {
		f.addService(service, odometerKM)
	}
	if inspection := history.Meaning.Answers.Inspection; inspection != nil {
		f.addInspection(*inspection)
	}
	f.addRecalls(history)
	if scans := recordsOf(history, "diagnostic.scan/1"); len(scans) > 0 {
		f.addCondition(scans)
	}
	return f
}

// nextCheck returns when a reminder next changes state, or the end of the interval if that is sooner.
func (f *findings) nextCheck(interval time.Duration) time.Time {
	next := f.now.Add(interval)
	for _, entry := range f.dates {
		day, _ := time.Parse(time.DateOnly, entry.Day) // an invalid day yields the zero time, which is in the past
		for _, change := range []time.Time{day.AddDate(0, 0, -leadDays), day.AddDate(0, 0, 1)} {
			if change.After(f.now) && change.Before(next) {
				next = change
			}
		}
	}
	return next
}
