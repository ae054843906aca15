package cases

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/cases/casework"
	"github.com/milepost-log/milepost/desk/internal/cases/evidence"
	"github.com/milepost-log/milepost/desk/internal/cases/investigation"
	"github.com/milepost-log/milepost/desk/internal/cases/oversight"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/verify/buyer"
)

// findingPage shows one vehicle of an investigation.
type findingPage investigationPages

// findingView is the data of finding.html.
type findingView struct {
	investigation.Finding
	Title          string
	References     i18n.Message
	Path           string // of the vehicle's card
	Self, ListPath string
	NextPath       string // empty if no other finding is open
	DisputePath    string // empty unless the user may open a dispute
	OpenFindings   int

	Summary  []form.Fact // the first is the main finding
	Verdict  ui.Cell
	Evidence *evidence.Sheet // nil if the vehicle could not be checked
	Disputes []ui.Cell
	Patterns []holderPattern
	Remarks  []noteView
	Form     *form.View // dismisses or reopens the finding
}

type noteView struct {
	investigation.Note
	Label  i18n.Message
	Author string
}

// holderPattern compares a member that held the vehicle during a decrease with its peers.
type holderPattern struct {
	oversight.Comparison
	Name, URL  string
	Assessment ui.Cell
}

type findingLoader func(ctx context.Context, by authz.Principal, id int64, vin string) (investigation.Finding, error)

func (p findingPage) load(r *ui.Request, load findingLoader) (*findingView, error) {
	vin, err := authz.VehicleID(r.PathValue("vin"))
	if err != nil {
		return nil, ui.ErrNotFound
	}
	f, err := load(r.Context(), r.Principal, r.PathID("investigation"), vin)
	if err != nil {
		return nil, err
	}
	view := &findingView{
		Finding: f, Title: cmp.Or(f.Result.Name, vin), References: references(f.Item), Path: vehicles.Path(vin),
		Self: findingPath(f.List.ID, vin), ListPath: investigationPath(f.List.ID),
		OpenFindings: f.List.Counts[investigation.Open], Summary: summarise(f, r.Printer.Language), Verdict: verdictCell(f.Result),
	}
	if f.NextVIN != "" {
		view.NextPath = findingPath(f.List.ID, f.NextVIN)
	}
	for _, note := range f.Notes {
		shown := noteView{Note: note, Label: i18n.M("investigation.note." + string(note.Kind))}
		if note.Account != 0 {
			if shown.Author, err = p.Auth.Name(r.Context(), note.Account); err != nil {
				return nil, err
			}
		}
		view.Remarks = append(view.Remarks, shown)
	}
	if f.History != nil {
		view.addEvidence(r)
	}
	return view, nil
}

func summarise(f investigation.Finding, lang i18n.Language) (facts []form.Fact) {
	tone := "warn"
	switch {
	case f.State == investigation.Clear, f.State == investigation.Unchecked:
		tone = "none"
	case f.Result.Verdict == buyer.No:
		tone = "bad"
	}
	for _, sentence := range describeItem(f.Item, lang) {
		facts = append(facts, form.Fact{Tone: tone, Text: sentence})
	}
	if f.History != nil && f.History.Verdict.CoveredAtLeastKM != nil {
		facts[0].Detail = i18n.M("investigation.covered", "distance", i18n.Distance(*f.History.Verdict.CoveredAtLeastKM, "KMT"))
	}
	return facts
}

func (v *findingView) addEvidence(r *ui.Request) {
	var focus evidence.Focus
	for _, c := range v.Result.Comparisons {
		if c.Conflicts() {
			focus.Days = append(focus.Days, c.ReadingDay)
		}
	}
	v.Evidence = evidence.Of(r.Principal, v.History, r.Printer.Language, focus)
	for _, c := range v.History.Meaning.Cases {
		if c.Kind == "dispute" {
			v.Disputes = append(v.Disputes, ui.Cell{
				Text: vehicles.CodeLabel("dispute.ground", c.Says), Detail: vehicles.CodeLabel("case.state", c.State),
				URL: casework.CasePath(v.VIN, c.Case),
			})
		}
	}
	if r.Principal.Can(authz.OpenCases) {
		ground := "reading_wrong"
		if v.Evidence.Rollback {
			ground = "rolled_back"
		}
		v.DisputePath = casework.DisputePath(v.VIN, ground, v.Evidence.Suspects...)
	}
}

// addPatterns compares the holders with other members, if the desk's member is an auditor and has counted them.
func (p findingPage) addPatterns(r *ui.Request, view *findingView) error {
	if view.Evidence == nil || !view.Evidence.Rollback {
		return nil
	}
	_, ranking, err := p.Oversight.Compare(r.Context(), r.Principal, oversight.Decrease)
	if errors.Is(err, oversight.ErrNotAuditor) {
		return nil
	}
	for _, c := range ranking {
		i := slices.IndexFunc(view.Evidence.Holders, func(h evidence.Holder) bool { return h.Decrease && h.Member == c.Member })
		if i >= 0 {
			view.Patterns = append(view.Patterns,
				holderPattern{c, view.Evidence.Holders[i].Name, figurePath(c.Member, oversight.Decrease), assessmentCell(c)})
		}
	}
	return err
}

func (p findingPage) Render(r *ui.Request, errs form.Errors) error {
	view, err := p.load(r, p.Investigations.Finding)
	if err != nil {
		return err
	}
	if err := p.addPatterns(r, view); err != nil {
		return err
	}
	// A rejected form is shown again with its text, even if a colleague has changed the finding's state.
	dismiss := r.Posted("dismiss") || view.State == investigation.Open && !r.Posted("reopen")
	if r.Principal.Can(investigation.Conduct) && (dismiss || view.State == investigation.Dismissed || r.Posted("reopen")) {
		r.PostForm.Del("evidence") // the user now sees the current evidence
		view.Form = new(r.Present(noteForm(dismiss, view.Result.Evidence), errs))
	}
	return r.Render(ui.FormStatus(errs), r.Page("finding", "investigations", i18n.Raw(view.Title)), view)
}

func noteForm(dismiss bool, evidence string) form.Spec {
	note := form.Field{Name: "note", Kind: form.TextArea, Label: i18n.M("investigation.note"), Required: true}
	if !dismiss {
		title := i18n.M("investigation.reopen")
		return form.Spec{Name: "reopen", Title: title, Submit: title, Fields: []form.Field{note}}
	}
	title := i18n.M("investigation.dismiss")
	return form.Spec{
		Name: "dismiss", Title: title, Submit: title, Footnote: i18n.M("investigation.dismiss.effect"),
		Fields: []form.Field{note, {Name: "evidence", Kind: form.Hidden, Value: evidence}},
	}
}

func (p findingPage) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	vin, err := authz.VehicleID(r.PathValue("vin"))
	switch id, note := r.PathID("investigation"), r.PostFormValue("note"); {
	case err != nil:
		return "", ui.ErrNotFound
	case r.Posted("dismiss"):
		return findingPath(id, vin), p.Investigations.Dismiss(r.Context(), r.Principal, id, vin, r.PostFormValue("evidence"), note)
	case r.Posted("reopen"):
		return findingPath(id, vin), p.Investigations.Reopen(r.Context(), r.Principal, id, vin, note)
	}
	return "", errUnknownForm
}
