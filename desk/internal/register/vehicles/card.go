package vehicles

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/judge"
)

// Card is the overview of a vehicle, limited to what one user may see.
type Card struct {
	VIN       string
	Name      string
	Plate     string // set only for a portal user; staff get it with the customer
	Mileage   Tile   // the latest reading; zero if there is none
	Verdict   form.Fact
	Status    form.Fact   // the verdict in a few words
	Doubt     string      // the reason for a verdict other than Yes, in the user's language
	Evidence  string      // extent of the evidence for the verdict, in the user's language
	Notes     []string    // old findings that no longer affect the verdict, in the user's language
	Alerts    []form.Fact // theft, write-offs, damage and doubts about the latest reading
	Advice    []string    // what a buyer should do about a doubtful mileage, in the user's language
	Chart     *Chart      // nil if there is too little to draw
	Due       []Tile      // the inspection, services and software updates, most urgent first
	Covers    []Tile      // the warranties that are in force
	Terms     []form.Fact // every warranty, with the reason if it is not in force
	Recalls   []readmodel.Recall
	Campaigns Tile // the number of open recalls
	Software  []form.Fact
	Scan      []Tile // the latest diagnostic values
	Cases     []CaseLink
	Readers   Readers
	CanShare  bool
	Timeline  Timeline
}

// Title returns the make and model, or the VIN if they are unknown.
func (c *Card) Title() string { return cmp.Or(c.Name, c.VIN) }

// Tile is one key figure of a vehicle.
type Tile struct {
	Label, Value, Detail i18n.Message
	Tone                 string // warn or bad if it needs attention
}

// Urgency returns a word for the tile's tone, or nothing if the tile needs no attention.
func (t Tile) Urgency() i18n.Message {
	switch t.Tone {
	case "bad":
		return i18n.M("vehicle.due.now")
	case "warn":
		return i18n.M("vehicle.due.soon")
	}
	return i18n.Message{}
}

// CaseLink refers to an open or closed case about the vehicle.
type CaseLink struct {
	ID          string
	Kind, State i18n.Message
	Opened      time.Time
}

// Card returns a vehicle's overview with one page of its history.
func (s *Service) Card(
	ctx context.Context, by authz.Principal, vin string, lang i18n.Language, filter Filter,
) (*Card, error) {
	history, err := s.open(ctx, by, vin, s.cfg.Model.History)
	if err != nil {
		return nil, err
	}
	card := &Card{
		VIN: vin, Name: history.Name, Mileage: lastMileage(history), Chart: NewChart(history.In(lang).Plot),
		Verdict: Verdict(history, lang), Status: ShortVerdict(""), Alerts: alertsBesideVerdict(history, lang),
		Due: agenda(history), Covers: covers(history), Terms: Warranties(history, 0), Campaigns: openRecalls(history),
		Readers: s.readers(ctx, by, history), CanShare: by.Can(authz.ShareVehicles) && s.shareable(vin),
		Software: Software(history),
		Scan:     diagnostics(history),
		Recalls:  s.cfg.Model.DescribeRecalls(ctx, history),
	}
	if verdict := history.In(lang).Verdict; verdict != nil {
		card.addFindings(verdict)
	}
	if history.Stolen() && history.Verdict.State != buyer.No {
		card.Status = form.Fact{Tone: "bad", Text: i18n.M("vehicle.stolen")}
	}
	if inspection := history.Meaning.Answers.Inspection; inspection != nil && inspection.Failed != "" {
		failed := form.Fact{Tone: "bad", Text: i18n.M("alert.inspection_failed", "day", day(inspection.Failed))}
		failed.Detail = defects(history, inspection.Failed)
		card.Alerts = append([]form.Fact{failed}, card.Alerts...)
	}
	if len(card.Covers) > 0 && len(history.Assess("").Missed) > 0 {
		card.Terms = append(card.Terms, form.Fact{Tone: "warn", Text: i18n.M("vehicle.missed_service")})
	}
	if card.Plate, err = s.OwnPlate(ctx, by, vin); err != nil {
		return nil, err
	}
	for _, status := range slices.Backward(history.Meaning.Cases) {
		if by.Can(authz.ViewCases) && status.Kind != "recall" {
			card.Cases = append(card.Cases, CaseLink{
				ID: status.Case, Opened: time.UnixMilli(status.Opened),
				Kind: CodeLabel("case.kind", status.Kind), State: CodeLabel("case.state", status.State),
			})
		}
	}
	card.Timeline, err = s.timeline(ctx, by, history, lang, filter)
	return card, err
}

// defects lists the defects that the latest inspection on a day found.
func defects(history *readmodel.History, day string) i18n.Message {
	var found []i18n.Message
	for _, r := range history.RecordsOf(rectype.InspectionResult) {
		if r.EventTime.Format(time.DateOnly) != day {
			continue
		}
		found = nil
		for _, defect := range r.Body.Get("defects").List {
			found = append(found, i18n.Raw(cmp.Or(defect.Get("text").Str, defect.Get("code").Str)))
		}
	}
	return i18n.Join(found...)
}

func (c *Card) addFindings(verdict *buyer.Answer) {
	c.Status = ShortVerdict(verdict.State)
	if verdict.State != buyer.Yes {
		c.Doubt, c.Advice = verdict.Rest(), verdict.Do
	}
	for _, note := range verdict.Notes {
		c.Notes = append(c.Notes, note.Sentence)
	}
	if verdict.Evidence != nil {
		c.Evidence = verdict.Evidence.Sentence
	}
}

// ShortVerdict states the verdict on a vehicle's mileage in a few words.
func ShortVerdict(state buyer.State) form.Fact {
	switch state {
	case buyer.Yes:
		return form.Fact{Tone: "good", Text: i18n.M("vehicle.verdict.yes")}
	case buyer.Careful:
		return form.Fact{Tone: "warn", Text: i18n.M("vehicle.verdict.careful")}
	case buyer.No:
		return form.Fact{Tone: "bad", Text: i18n.M("vehicle.verdict.no")}
	case buyer.CantSay:
		return form.Fact{Tone: "none", Text: i18n.M("vehicle.verdict.unknown")}
	}
	return form.Fact{Tone: "none", Text: i18n.M("vehicle.incomplete")}
}

// Verdict states the verdict on a vehicle's mileage, with the reason for any doubt.
func Verdict(history *readmodel.History, lang i18n.Language) form.Fact {
	if history.Verdict == nil {
		return ShortVerdict("")
	}
	fact := ShortVerdict(history.Verdict.State)
	if history.Verdict.State != buyer.Yes {
		verdict := history.In(lang).Verdict
		fact.Text, fact.Detail = i18n.Raw(verdict.Lead()), i18n.Raw(verdict.Rest())
	}
	if history.Stolen() {
		fact.Tone = "bad"
	}
	return fact
}

// lastMileage gives the total distance too if the odometer has been replaced.
func lastMileage(history *readmodel.History) Tile {
	last := history.Last
	if last == nil {
		return Tile{}
	}
	date := day(last.At.Format(time.DateOnly))
	tile := Tile{Label: i18n.M("vehicle.last_mileage"), Value: i18n.Distance(last.Value, last.Unit), Detail: date}
	if earlier := earlierDistance(history); earlier > 0 {
		total := i18n.Distance(last.Value+judge.In(last.Unit, earlier), last.Unit)
		tile.Detail = i18n.M("vehicle.mileage.total", "day", date, "total", total)
	}
	return tile
}

// earlierDistance returns the distance in millimetres that the current odometer does not show.
func earlierDistance(history *readmodel.History) int64 {
	for _, r := range slices.Backward(history.Readings()) {
		if r.Status == judge.Judged {
			return r.Offset()
		}
	}
	return 0
}

// agenda lists what is due, most urgent first. The next service is listed even if it is far off.
func agenda(history *readmodel.History) (items []Tile) {
	for _, service := range history.Meaning.Answers.Outstanding(0) {
		if fact, listed := describeService(history, service); listed {
			item := Tile{Label: fact.Text, Detail: fact.Detail, Tone: fact.Tone}
			if service.Reached() {
				item.Tone = "bad"
			}
			items = append(items, item)
		}
	}
	if len(items) == 0 {
		items = nextService(history, 0)
	}
	items = append(items, inspectionStatus(history)...)
	for _, update := range Software(history) {
		if update.Tone == "warn" {
			items = append(items, Tile{Label: update.Text, Tone: "warn"})
		}
	}
	urgency := map[string]int{"bad": 2, "warn": 1}
	slices.SortStableFunc(items, func(a, b Tile) int { return urgency[b.Tone] - urgency[a.Tone] })
	return items
}

func covers(history *readmodel.History) (tiles []Tile) {
	for _, cover := range history.Covers() {
		tiles = append(tiles, Tile{Label: Capitalised(CodeLabel("component", cover.Coverage)), Value: CoverLimit(cover)})
	}
	return tiles
}

func openRecalls(history *readmodel.History) Tile {
	recalls := Tile{Label: i18n.M("vehicle.recalls"), Value: i18n.M("vehicle.recalls.none")}
	if count := len(history.Recalls); count > 0 {
		recalls.Value, recalls.Detail, recalls.Tone = i18n.Value(count), i18n.Value(history.Recalls), "warn"
	} else if !history.Complete() {
		recalls.Value = i18n.M("vehicle.recalls.unknown")
	}
	return recalls
}

// CoverLimit states when a warranty ends.
func CoverLimit(cover answers.Cover) i18n.Message {
	return i18n.M("vehicle.until", "limit", DayOrDistance(cover.Ends, cover.LimitKM))
}

// DayOrDistance describes a limit that is a calendar day, a mileage in kilometres, or whichever comes first.
func DayOrDistance(date string, km int64) i18n.Message { return dayOr(date, km, "KMT") }

func dayOr(date string, distance int64, unit string) i18n.Message {
	var limits []i18n.Message
	if date != "" {
		limits = append(limits, day(date))
	}
	if distance > 0 {
		limits = append(limits, i18n.Distance(distance, unit))
	}
	return i18n.Or(limits...)
}

func day(date string) i18n.Message { return i18n.Value(i18n.Day(date)) }

// Due returns tiles for the next service and the inspection status. A tile is omitted if the history has no data for
// it. The argument km has the same meaning as for DueServices.
func Due(history *readmodel.History, km int64) []Tile {
	return append(nextService(history, km), inspectionStatus(history)...)
}

func nextService(history *readmodel.History, km int64) (due []Tile) {
	if services := history.Meaning.Answers.Outstanding(km); len(services) > 0 {
		tile := Tile{Label: i18n.M("vehicle.next_service"), Value: ServiceLimit(history, services[0])}
		if services[0].Soon {
			tile.Tone = "warn"
		}
		due = append(due, tile)
	}
	return due
}

func inspectionStatus(history *readmodel.History) (due []Tile) {
	switch inspection := history.Meaning.Answers.Inspection; {
	case inspection == nil:
	case inspection.Failed != "":
		due = append(due, Tile{Label: i18n.M("vehicle.inspection.failed"), Value: day(inspection.Failed), Tone: "bad"})
	case inspection.Over:
		due = append(due, Tile{Label: i18n.M("vehicle.inspection.expired"), Value: day(inspection.Until), Tone: "bad"})
	case inspection.Until != "":
		due = append(due, Tile{Label: i18n.M("vehicle.inspection.valid"), Value: day(inspection.Until)})
	default:
		due = append(due, Tile{Label: i18n.M("vehicle.inspection.passed"), Value: day(inspection.Passed)})
	}
	return due
}
