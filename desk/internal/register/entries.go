package register

import (
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/recording"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/verify/buyer"
)

// entryPages shows the entries about a vehicle in all their versions, and leads to their correction.
type entryPages struct{ *Area }

func (p entryPages) routes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /cars/{vin}/entries", recording.RecordReadings, ui.WithVIN(p.list)),
		ui.Handle("GET /cars/{vin}/entries/{leaf}", recording.RecordReadings, ui.WithVIN(p.show)),
	}
}

// entriesView is the data of entries.html and entry.html.
type entriesView struct {
	Vehicle  vehicles.Summary
	Path     string
	Readable bool // the member may read the history, and not only its own entries
	Entries  []entryView
	Pager    ui.Pager
}

// entryView is one entry.
type entryView struct {
	URL, Author       string
	Day               time.Time
	Title, Latest     i18n.Message
	Original          i18n.Message // zero unless the entry was amended
	Status            form.Fact    // zero for an entry that nobody has tried to change
	Trail             []form.Fact  // corrections and decisions, oldest first
	Actions           []ui.Link
	NoCorrectionCause i18n.Message
}

func (p entryPages) load(r *ui.Request, vin string) (entries recording.Entries, view entriesView, err error) {
	if entries, err = p.Records.Entries(r.Context(), r.Principal, vin); err != nil {
		return entries, view, err
	}
	view = entriesView{Path: vehicles.Path(vin), Readable: entries.History != nil && !entries.History.Partial}
	view.Vehicle, err = p.Vehicles.Identify(r.Context(), r.Principal, vin)
	return entries, view, err
}

func (p entryPages) list(r *ui.Request, vin string) error {
	entries, view, err := p.load(r, vin)
	if err != nil {
		return err
	}
	listed := slices.DeleteFunc(slices.Clone(entries.All), func(e recording.Entry) bool {
		return effective.ObstacleOf(e.Original.Type) != "" || e.Original.Type == rectype.ServiceProgress
	})
	listed = listed[slices.IndexFunc(listed, func(e recording.Entry) bool { return e.Hash == r.FormValue("after") })+1:]
	next := ""
	if len(listed) > store.PageSize {
		listed, next = listed[:store.PageSize], listed[store.PageSize-1].Hash
	}
	for _, entry := range listed {
		view.Entries = append(view.Entries, describeEntry(r, entries, entry))
	}
	view.Pager = r.Pager("after", next)
	return r.Render(http.StatusOK, r.Page("entries", "cars", i18n.M("entry.list")), view)
}

// show shows an entry together with the other records of the same event, such as a visit with its mileage.
func (p entryPages) show(r *ui.Request, vin string) error {
	entries, view, err := p.load(r, vin)
	if err != nil {
		return err
	}
	main, found := entries.Find(r.PathValue("leaf"))
	if !found {
		return ui.ErrNotFound
	}
	shown := append([]recording.Entry{main}, entries.Readings(main)...)
	if entries.History != nil {
		for _, leaf := range vehicles.SameEvent(entries.History, r.Printer.Language, main.Hash) {
			other, found := entries.Find(leaf)
			if found && !slices.ContainsFunc(shown, func(e recording.Entry) bool { return e.Hash == other.Hash }) {
				shown = append(shown, other)
			}
		}
	}
	for _, entry := range shown {
		view.Entries = append(view.Entries, describeEntry(r, entries, entry))
	}
	return r.Render(http.StatusOK, r.Page("entry", "cars", view.Entries[0].Title), view)
}

func describeEntry(r *ui.Request, entries recording.Entries, e recording.Entry) entryView {
	view := entryView{
		URL: vehicles.EntryPath(entries.VIN, e.Hash), Author: e.Author, Day: e.Latest().EventTime,
		Title: vehicles.Title(e.Latest()), Latest: vehicles.Version(e.Latest()), Status: vehicles.EntryStatus(e.Entry),
	}
	if e.Latest() != e.Original && e.State != effective.Unchanged {
		view.Original = vehicles.Version(e.Original)
	}
	for _, c := range e.Corrections {
		view.Trail = append(view.Trail, describeCorrection(c, e.Partial))
	}
	if e.Partial && vehicles.PendingCorrection(e.Entry) != nil {
		view.Status = form.Fact{Tone: "none", Text: i18n.M("entry.state.sent")}
	}
	if e.Visit != nil {
		view.Trail = append(view.Trail, form.Fact{Tone: "warn", Text: i18n.M("entry.removed_with_visit")})
	}
	if e.Finding != nil {
		view.Trail = append(view.Trail, vehicles.FindingOn(e.Finding))
	}
	if obstacle := effective.ObstacleOf(e.Original.Type); obstacle != "" {
		view.NoCorrectionCause = i18n.M("entry.obstacle." + string(obstacle))
	} else if e.Own && !e.CanCorrect {
		view.NoCorrectionCause = i18n.M("entry.obstacle.role")
	}
	view.Actions = entryActions(r, entries, e)
	return view
}

func describeCorrection(c *effective.Correction, partial bool) form.Fact {
	day, reason := i18n.Date(time.UnixMilli(c.Time)), vehicles.CodeLabel("code", c.Record.Body.Get("reason").Str)
	fact := form.Fact{
		Tone: "good", Text: i18n.M("entry.withdrawal", "day", day, "reason", reason),
		Detail: i18n.M("entry.outcome." + string(c.Outcome)),
	}
	if c.Version != nil {
		fact.Text = i18n.M("entry.amendment", "day", day, "version", vehicles.Version(c.Version))
	}
	if !c.Outcome.TakesEffect() {
		fact.Tone = "warn"
	}
	if partial && c.Outcome == effective.NeedsDecision {
		fact.Detail = i18n.M("entry.outcome.uncertain")
	}
	return fact
}

// entryActions lists the ways in which the user can change an entry. The member corrects its own entries, disputes those
// of others, and asks an arbitrator to confirm a correction that needs a decision.
func entryActions(r *ui.Request, entries recording.Entries, e recording.Entry) (actions []ui.Link) {
	path := vehicles.Path(entries.VIN)
	add := func(label, page, target string) {
		actions = append(actions, ui.Link{Label: i18n.M(label), URL: path + page + "target=" + url.QueryEscape(target)})
	}
	switch {
	case e.CanCorrect && e.Current != nil:
		add("entry.amend", "/record/amend?", e.Hash)
		add("entry.withdraw", "/record/withdraw?", e.Hash)
	case e.CanCorrect && e.State == effective.Withdrawn && e.Visit == nil:
		add("entry.restore", "/record/amend?", e.Hash)
	}
	if !r.Principal.Can(authz.OpenCases) || entries.History == nil || !entries.History.Complete() {
		return actions
	}
	if pending := undecided(entries, e); pending != nil && e.Own {
		add("entry.request_decision", "/open/dispute?claim=other&", pending.Hash)
	} else if !e.Own && e.Current != nil {
		add("entry.dispute", "/open/dispute?", e.Hash)
	} else if n := len(e.Corrections); !e.Own && n > 0 && e.State == effective.Withdrawn {
		add("entry.dispute_withdrawal", "/open/dispute?", e.Corrections[n-1].Hash)
	}
	return actions
}

// undecided returns the latest correction if a decision could change its effect: it has not taken effect, or it concerns
// a reading of a vehicle whose mileage is in doubt.
func undecided(entries recording.Entries, e recording.Entry) *effective.Correction {
	n, verdict := len(e.Corrections), entries.History.Verdict
	doubted := verdict != nil && verdict.State != buyer.Yes && rectype.IsReading(e.Original.Type)
	if n > 0 && doubted && e.Finding == nil && e.Corrections[n-1].Finding == nil {
		return e.Corrections[n-1]
	}
	return vehicles.PendingCorrection(e.Entry)
}
