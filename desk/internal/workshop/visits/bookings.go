package visits

import (
	"context"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/workshop/diary"
	"github.com/milepost-log/milepost/desk/internal/workshop/setup"
)

// inDiary is the condition of the index visits_by_appointment.
const inDiary = `stage NOT IN ('', 'cancelled')`

// checkAppointment rejects a date in the past. A date counts as past only once it has ended in every time zone.
func checkAppointment(day string, now time.Time) i18n.Message {
	if day < now.UTC().Add(-12*time.Hour).Format(time.DateOnly) {
		return i18n.M("repair.error.appointment")
	}
	return checkDay(day)
}

// countBooked counts a day's vehicles, other than the given order's.
func countBooked(tx *store.Tx, id, day string) (int, error) {
	return store.Value[int](tx, `SELECT count(*) FROM visits INDEXED BY visits_by_appointment
		WHERE `+inDiary+` AND appointment >= ? AND appointment < ? AND id <> ?`, day, diary.AddDays(day, 1), id)
}

// checkDiary explains why the workshop does not accept an order at a valid day and time, or returns the zero message.
// If the whole day is unavailable, it names the next one that is free.
func checkDiary(tx *store.Tx, id, day, clock string) (i18n.Message, error) {
	settings, err := setup.Load(tx)
	if err != nil {
		return i18n.Message{}, err
	}
	booked, err := countBooked(tx, id, day)
	calendar := settings.Calendar
	obstacle := calendar.Obstacle(day, clock, booked)
	if err != nil || calendar.Obstacle(day, "", booked).IsZero() {
		return obstacle, err
	}
	const daysSearched = 90
	for ahead := 1; ahead <= daysSearched; ahead++ {
		next := diary.AddDays(day, ahead)
		if booked, err = countBooked(tx, id, next); err != nil || calendar.Obstacle(next, "", booked).IsZero() {
			return i18n.M("diary.error.next", "problem", obstacle, "day", i18n.Day(next)), err
		}
	}
	return obstacle, nil
}

// forBooking adapts the review to a booking, which requires an appointment instead of a mileage. Staff may overbook
// after a warning.
func (r *Review) forBooking(tx *store.Tx) error {
	delete(r.Errors, "km")
	if r.Warnings = nil; r.Stage != "" {
		return nil
	}
	if problem := checkAppointment(r.Day, r.now); !problem.IsZero() {
		r.Errors["expected"] = problem
		return nil
	}
	obstacle, err := checkDiary(tx, r.ID, r.Day, r.Clock)
	if !obstacle.IsZero() {
		r.Warnings = []Warning{{Field: "expected", Message: obstacle, Token: "diary " + r.Day + " " + r.Clock}}
	}
	return err
}

// checkMove checks a booking's new appointment.
func checkMove(tx *store.Tx, v *Visit, next Progress, overbook bool) error {
	if problem := checkAppointment(next.Expected, tx.Now()); !problem.IsZero() {
		return form.Errors{"expected": problem}
	}
	obstacle, err := checkDiary(tx, v.ID, next.Expected, next.Time)
	if err != nil || obstacle.IsZero() || overbook {
		return err
	}
	return form.Errors{"overbook": obstacle}
}

// Day is one day of the diary.
type Day struct {
	Date   string
	Hours  []diary.Period
	Closed bool
	Booked int // all vehicles, including those outside the user's scope
	Full   bool
	Orders store.Page[Row] // by time of day
}

// maxPerDay limits the orders that the diary shows for one day.
const maxPerDay = 200

// Diary returns some days, and the workshop's daily capacity. It lists each order on the day of its appointment or
// arrival.
func (s *Service) Diary(ctx context.Context, by authz.Principal, first string, count int) (days []Day, capacity int, err error) {
	err = s.DB.View(ctx, func(tx *store.Tx) error {
		settings, err := setup.Load(tx)
		if capacity = settings.Calendar.Capacity; err != nil {
			return err
		}
		for i := range count {
			day := Day{Date: diary.AddDays(first, i)}
			day.Hours, day.Closed = settings.Calendar.HoursOn(day.Date), settings.Calendar.Closed(day.Date)
			query, _, err := rowQuery(by, "visits o INDEXED BY visits_by_appointment",
				inDiary+" AND appointment >= ? AND appointment < ?", day.Date, diary.AddDays(day.Date, 1))
			if err != nil {
				return err
			}
			query.Key, query.Descending, query.Limit = []string{"appointment", "o.id"}, false, maxPerDay
			if day.Orders, err = store.List(tx, scanRow, query); err != nil {
				return err
			}
			if day.Booked, err = countBooked(tx, "", day.Date); err != nil {
				return err
			}
			day.Full = settings.Calendar.Full(day.Booked)
			days = append(days, day)
		}
		return nil
	})
	return days, capacity, err
}
