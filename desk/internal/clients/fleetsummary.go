package clients

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// tile is one of the headline figures above the tables.
type tile struct {
	Label, Value, Detail i18n.Message
	Late                 bool
	URL                  string // leads to the table behind the figure
}

func (l layout) headline() i18n.Message { return i18n.M("fleet.headline", "count", len(l.Vehicles)) }

func (l layout) tiles() []tile {
	present := tile{Label: i18n.M("fleet.table.stays"), Value: i18n.Value(l.Present), URL: l.tableLink("stays")}
	if len(l.InWorkshop) > 0 {
		present.Detail = i18n.M("fleet.tile.longest", "day", i18n.Date(l.InWorkshop[0].From))
	}
	down := tile{
		Label: i18n.M("fleet.column.downtime"), Value: i18n.Value(tenths(l.Total.DowntimeDays)),
		URL: l.tableLink("workshops"),
	}
	if !l.DailyCost.IsZero() {
		down.Detail = i18n.M("fleet.tile.downtime", "amount", l.DowntimeCost(l.Total.DowntimeDays))
	}
	tiles := []tile{
		present,
		{
			Label: i18n.M("fleet.overdue"), Value: i18n.Value(l.Overdue), Late: l.Overdue > 0,
			Detail: i18n.M("fleet.tile.upcoming", "count", len(l.Due)-l.Overdue), URL: l.tableLink("due"),
		},
		{Label: i18n.M("fleet.table.cover"), Value: i18n.Value(len(l.Cover)), URL: l.tableLink("cover")},
		{Label: i18n.M("fleet.table.verdicts"), Value: i18n.Value(len(l.Doubtful)), URL: l.tableLink("verdicts")},
		down,
	}
	for _, sum := range l.Total.Cost {
		cost := tile{Label: i18n.M("fleet.tile.cost"), Value: i18n.Value(sum), URL: l.tableLink("components")}
		if rate, ok := l.Total.PerKM(sum.Currency); ok {
			cost.Detail = i18n.M("fleet.tile.rate", "rate", l.printer.Decimal(rate, 3), "currency", sum.Currency)
		}
		tiles = append(tiles, cost)
	}
	return tiles
}

// notes explains which data the report's figures include and which data is missing.
func (l layout) notes() []i18n.Message {
	notes := []i18n.Message{i18n.M("fleet.note.period", "from", i18n.Date(l.From), "to", i18n.Date(l.lastDay()))}
	selection := []i18n.Message{i18n.Raw(l.Model), i18n.Raw(l.Depot), l.memberName(l.Workshop)}
	if selection = slices.DeleteFunc(selection, i18n.Message.IsZero); len(selection) > 0 {
		notes = append(notes, i18n.M("fleet.note.filter", "selection", selection))
	}
	if unpriced := l.unpriced(); !unpriced.IsZero() {
		notes = append(notes, unpriced)
	}
	if l.Unclear > 0 {
		notes = append(notes, i18n.M("fleet.note.unclear", "count", l.Unclear))
	}
	if l.Unread > 0 {
		notes = append(notes, i18n.M("fleet.note.unread", "count", l.Unread))
	}
	if l.behind {
		notes = append(notes, i18n.M("fleet.note.behind"))
	}
	return notes
}

// unpriced warns that costs are incomplete. It is zero if every job has a price.
func (l layout) unpriced() i18n.Message {
	if l.Total.Unpriced == 0 {
		return i18n.Message{}
	}
	return i18n.M("fleet.note.unpriced", "count", l.Total.Unpriced)
}

func (l layout) lastDay() time.Time { return l.To.AddDate(0, 0, -1) }

// summary returns the headline figures and the notes as a table, for exported files.
func (l layout) summary() table {
	rows := l.tiles()
	for _, note := range l.notes() {
		rows = append(rows, tile{Detail: note})
	}
	columns := append([]ui.Column{{Label: l.headline()}, {Label: i18n.Value(i18n.Date(l.Now))}}, headings("note")...)
	return newTable("summary", columns, rows, func(t tile) []cell {
		return []cell{textCell(t.Label), textCell(t.Value), textCell(t.Detail)}
	})
}
