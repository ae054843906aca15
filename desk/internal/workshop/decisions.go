package workshop

import (
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/scalar"
)

// verdictPrefix and a job's ID name the field for the decision about that job.
const verdictPrefix = "job."

// ReadAnswer reads a response to an estimate, from the portal's form or the staff's.
func ReadAnswer(r *ui.Request) visits.Answer {
	answer := visits.Answer{
		Estimate: r.PostFormValue("estimate"), Revision: r.Revision(), Jobs: map[string]work.Verdict{},
		All:     map[string]work.Verdict{"approve": work.Approved, "decline": work.Declined}[r.PostFormValue("decision")],
		Channel: visits.Channel(r.PostFormValue("channel")), Note: r.PostFormValue("note"),
	}
	for name := range r.PostForm {
		if job, ok := strings.CutPrefix(name, verdictPrefix); ok {
			answer.Jobs[job] = work.Verdict(r.PostForm.Get(name))
		}
	}
	return answer
}

// decisionForm is the data of the template "decision-form".
type decisionForm struct {
	Action, Estimate   string
	Next               string        // "review" to return to the review
	Open, Decided, How form.View     // the undecided jobs, the others, and the channel
	Amount             scalar.Amount // of the undecided jobs; zero while a price is missing
	Errors             form.Errors
}

// newDecisionForm returns nil if the user can record no decision.
func newDecisionForm(r *ui.Request, v *visits.Visit, problems form.Errors) *decisionForm {
	if !r.Principal.Can(visits.RecordDecisions) || v.Unpriced() && !v.Asked {
		return nil
	}
	section := form.View{Spec: form.Spec{Name: "decision"}}
	if r.PostForm.Has("estimate") {
		section.Values, section.Errors = r.PostForm, problems
	}
	f := &decisionForm{
		Action: v.Path() + "/decision", Estimate: v.EstimateKey(), Next: r.PostForm.Get("next"), Errors: section.Errors,
		Open: section, Decided: section, How: section,
	}
	for _, job := range v.Priced() {
		field := form.Field{
			Name: verdictPrefix + job.ID, Kind: form.Radio, Label: i18n.Raw(job.Work),
			Options: form.Options(v.Verdicts(job), func(verdict work.Verdict) i18n.Message {
				return i18n.M("repair.verdict." + string(verdict))
			}),
		}
		if !job.Incomplete {
			field.Label = i18n.M("repair.decision.job", "work", job.Work, "amount", job.Gross)
		}
		if len(field.Options) > 0 && job.Standing.Open() {
			f.Open.Fields = append(f.Open.Fields, field)
		} else if len(field.Options) > 0 {
			f.Decided.Fields = append(f.Decided.Fields, field)
		}
	}
	if len(f.Open.Fields)+len(f.Decided.Fields) == 0 {
		return nil
	}
	if estimate := v.Estimate(); !estimate.Incomplete {
		f.Amount = estimate.Gross
	}
	f.How.Fields = []form.Field{{
		Name: "channel", Kind: form.Radio, Label: i18n.M("repair.decision.how"),
		Options: form.Options(visits.StaffChannels, func(c visits.Channel) i18n.Message {
			return i18n.M("repair.channel." + string(c))
		}),
	}, {
		Name: "note", Kind: form.Text, Label: i18n.M("repair.decision.note"), Help: i18n.M("repair.decision.note.help"),
	}}
	return f
}

func (p visitPages) recordDecision(r *ui.Request) error {
	id := r.PathValue("id")
	err := p.Visits.Record(r.Context(), r.Principal, id, ReadAnswer(r))
	if err == nil && r.PostFormValue("next") == "review" {
		return r.Redirect("/visit/" + id + "/review")
	}
	return p.showResult(r, err)
}
