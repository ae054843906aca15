package workshop

import (
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// Activity is an event of an order's trail, as a page shows it.
type Activity struct {
	Text, Detail i18n.Message
	Receipt      string // URL; empty if there is none
}

// DescribeEvent states what happened, with its amount, time, author and channel.
func DescribeEvent(e visits.Event) Activity {
	subject, amount := i18n.Raw(e.Work), i18n.Message{}
	if day, clock, _ := strings.Cut(e.Work, " "); e.Job == "" && len(day) == len(time.DateOnly) && day[4] == '-' {
		if subject = i18n.Value(i18n.Day(day)); clock != "" {
			subject = i18n.M("repair.day_and_time", "day", subject, "time", clock)
		}
	}
	if !e.Amount.IsZero() {
		if amount = i18n.Value(e.Amount); !e.Previous.IsZero() && e.Previous != e.Amount {
			amount = i18n.M("repair.event.from_to", "previous", e.Previous, "amount", e.Amount)
		}
	}
	kind := visits.Stage(e.Kind).Label()
	if id := "repair.event." + e.Kind; i18n.Has(id) {
		kind = i18n.M(id)
	}
	var when, channel i18n.Message
	if !e.At.IsZero() {
		when = i18n.Value(e.At)
	}
	if e.Channel != "" {
		channel = i18n.M("repair.channel." + string(e.Channel))
	}
	author := i18n.Raw(e.Author)
	if e.Author != "" && slices.Contains(visits.StaffChannels, e.Channel) {
		author = i18n.M("repair.event.recorded_by", "name", e.Author)
	}
	activity := Activity{Text: i18n.Join(kind, subject, amount), Detail: i18n.Join(when, channel, i18n.Raw(e.Note), author)}
	if e.Receipt != 0 {
		activity.Receipt = receipts.Path(e.Receipt)
	}
	return activity
}
