package workshop

import (
	"net/http"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/workshop/diary"
	"github.com/milepost-log/milepost/desk/internal/workshop/setup"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/scalar"
)

const daysInWeek = 7

// diaryView is the data of diary.html.
type diaryView struct {
	First, Last, Previous, Next string
	Days                        []diaryDay
	CanConfigure                bool
}

type diaryDay struct {
	Date, Title, Hours    string
	Load                  ui.Cell
	Cards                 []ui.BoardCard
	Today, Bookable, More bool
}

// diary shows the week that contains the day "week", or the present one. It omits a closed day without vehicles at the
// weekend.
func (p visitPages) diary(r *ui.Request) error {
	today, chosen := p.today(r), scalar.NormaliseDay(r.FormValue("week"))
	if date, err := time.Parse(time.DateOnly, chosen); err != nil || date.Year()/100 != 20 {
		chosen = today
	}
	first := diary.Monday(chosen)
	days, capacity, err := p.Visits.Diary(r.Context(), r.Principal, first, daysInWeek)
	if err != nil {
		return err
	}
	view := diaryView{
		First: first, Last: diary.AddDays(first, daysInWeek-1), CanConfigure: r.Principal.Can(setup.Configure),
		Previous: diary.AddDays(first, -daysInWeek), Next: diary.AddDays(first, daysInWeek),
	}
	const weekdays = 5
	for i, day := range days {
		if i >= weekdays && day.Closed && day.Booked == 0 {
			continue
		}
		date, _ := time.ParseInLocation(time.DateOnly, day.Date, r.Printer.Zone)
		shown := diaryDay{
			Date: day.Date, Title: r.Printer.Weekday(date), Load: loadBadge(day, capacity), More: day.Orders.Next != "",
			Today: day.Date == today, Bookable: day.Date >= today && !day.Closed,
		}
		if !day.Closed {
			shown.Hours = diary.FormatHours(day.Hours)
		}
		for _, order := range day.Orders.Items {
			_, clock, _ := strings.Cut(order.Appointment, " ")
			card := p.card(order, stageBadge(order.Stage))
			card.Title = i18n.Join(i18n.Raw(clock), card.Title)
			shown.Cards = append(shown.Cards, card)
		}
		view.Days = append(view.Days, shown)
	}
	return r.Render(http.StatusOK, r.Page("diary", "diary", i18n.M("diary.title")), view)
}

func loadBadge(day visits.Day, capacity int) ui.Cell {
	switch {
	case day.Closed && day.Booked > 0:
		return ui.Cell{Tone: "bad", Text: i18n.M("diary.closed_but_booked")}
	case day.Closed:
		return ui.Cell{Tone: "none", Text: i18n.M("diary.closed")}
	case capacity == 0:
		return ui.Cell{Tone: "none", Text: i18n.M("diary.booked", "count", day.Booked)}
	case day.Full:
		return ui.Cell{Tone: "warn", Text: i18n.M("diary.full", "booked", day.Booked, "capacity", capacity)}
	}
	return ui.Cell{Tone: "good", Text: i18n.M("diary.load", "booked", day.Booked, "capacity", capacity)}
}
