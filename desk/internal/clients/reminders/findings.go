package reminders

import (
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/answers"
)

// leadDays is the number of days of notice before a service or inspection.
const leadDays = answers.NoticeDays

// date is an entry in the calendar feed.
type date struct {
	Kind      notify.Kind `json:"kind"`
	Topic     string      `json:"topic"`
	Day       string      `json:"day"` // in the form 2026-01-02
	Estimated bool        `json:"estimated,omitempty"`
	Distance  int64       `json:"distance,omitempty"` // a service's limit, in Unit
	Unit      string      `json:"unit,omitempty"`
}

// findings is the state of one vehicle on one day.
type findings struct {
	now    time.Time
	events []notify.Event // the client, vehicle and path are filled in later
	dates  []date

	lastDays []string // the days after which services become overdue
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

// addServices reports each open service. A service that stays overdue therefore does not hide the later ones.
func (f *findings) addServices(history *readmodel.History) {
	today := f.now.UTC().Format(time.DateOnly)
	for _, service := range history.Meaning.Answers.Outstanding(0).On(today) {
		topic := fmt.Sprintf("%s/%d", service.Day, service.KM)
		entry := date{Kind: notify.ServiceDue, Topic: topic, Day: service.Date(today), Estimated: service.Expected != ""}
		if history.Last != nil && service.KM > 0 {
			entry.Unit = history.OdometerUnit()
			entry.Distance = scalar.Distance{Value: service.OdometerKM, Unit: "KMT"}.In(entry.Unit)
		}
		if entry.Day == "" && service.Reached() && history.Last != nil {
			entry.Day = history.Last.At.Format(time.DateOnly) // the day on which the distance was seen to be reached
		}
		if entry.Day != "" && !slices.Contains(f.dates, entry) {
			f.dates = append(f.dates, entry)
		}
		f.lastDays = append(f.lastDays, service.LastDay)
		// Use a separate notification topic for each stage. A reminder is then sent only once, even if the estimated
		// date moves back and forth between stages.
		limit := vehicles.ServiceLimit(history, service)
		overdue := notify.Event{
			Kind: notify.ServiceDue, Topic: topic + "/overdue", State: "reached",
			Message:  i18n.M("reminder.service.overdue", "limit", limit),
			Withdraw: service.State != answers.Overdue, // a mileage may have been corrected
		}
		// Of several services with the same limit, the most urgent comes first and decides.
		if !slices.ContainsFunc(f.events, func(e notify.Event) bool { return e.Topic == overdue.Topic }) {
			f.events = append(f.events, overdue)
		}
		switch {
		case service.State == answers.Overdue:
		case service.State == answers.Due:
			f.add(notify.ServiceDue, topic+"/soon", "reached", i18n.M("reminder.service.due", "limit", limit))
		case service.Soon:
			f.add(notify.ServiceDue, topic+"/soon", "reached", i18n.M("reminder.service.soon", "limit", limit))
		}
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
// client is notified again if the recall is reopened. A removed remedy opens the recall, and the manufacturer's
// confirmation of that removal does not open it again.
func (f *findings) addRecalls(history *readmodel.History) {
	for _, campaign := range history.Recalls {
		state, day, afterRemoval := "open", f.now, false
		for _, result := range history.Results {
			r, hash := result.Record, verify.Hex(result.Hash)
			if r == nil || !slices.Contains(r.Subjects, record.CampaignSubject(campaign)) {
				continue
			}
			removed := history.Meaning.Effective.Version(hash, r) == nil
			switch {
			case r.Type == rectype.RecallRemedied:
				state, afterRemoval = hash, removed
			case r.Type == rectype.RecallAffects && !removed && !afterRemoval:
				state, day = hash, r.EventTime
			}
		}
		f.add(notify.Recall, campaign, state, i18n.M("reminder.recall", "campaign", campaign))
		f.dates = append(f.dates, date{Kind: notify.Recall, Topic: campaign, Day: day.Format(time.DateOnly)})
	}
}

func evaluate(history *readmodel.History, now time.Time) *findings {
	f := &findings{now: now}
	f.addServices(history)
	if inspection := history.Meaning.Answers.Inspection; inspection != nil {
		f.addInspection(*inspection)
	}
	f.addRecalls(history)
	if scans := history.RecordsOf(rectype.DiagnosticScan); len(scans) > 0 {
		f.addCondition(scans)
	}
	return f
}

// nextCheck returns when a reminder next changes state, or the end of the interval if that is sooner.
func (f *findings) nextCheck(interval time.Duration) time.Time {
	next := f.now.Add(interval)
	days := slices.Clone(f.lastDays)
	for _, entry := range f.dates {
		days = append(days, entry.Day)
	}
	for _, text := range days {
		day, _ := time.Parse(time.DateOnly, text) // an invalid day yields the zero time, which is in the past
		for _, change := range []time.Time{day.AddDate(0, 0, -leadDays), day.AddDate(0, 0, 1)} {
			if change.After(f.now) && change.Before(next) {
				next = change
			}
		}
	}
	return next
}
