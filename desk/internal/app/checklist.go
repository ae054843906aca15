package app

import (
	"net/http"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/branding"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// checklist holds the steps that set up a new desk. Each feature determines its own from the stored data.
type checklist []ui.SetupStep

// Done counts the completed steps.
func (c checklist) Done() int { return len(c) - len(c.Remaining()) }

// Remaining returns the steps that are still to do.
func (c checklist) Remaining() checklist {
	return slices.DeleteFunc(slices.Clone(c), func(step ui.SetupStep) bool { return step.Done })
}

func (p todayPages) checklist(r *ui.Request) (all checklist, err error) {
	for _, source := range p.staff.Setup {
		steps, err := source(r)
		if err != nil {
			return nil, err
		}
		all = append(all, steps...)
	}
	return all, nil
}

// openChecklist returns the checklist for an administrator's home page, unless it is complete or hidden.
func (p todayPages) openChecklist(r *ui.Request) (checklist, error) {
	if !r.Principal.Can(branding.Configure) {
		return nil, nil
	}
	if hidden, err := p.Branding.ChecklistHidden(r.Context()); hidden || err != nil {
		return nil, err
	}
	steps, err := p.checklist(r)
	if steps.Done() == len(steps) {
		return nil, err
	}
	return steps, err
}

func (p todayPages) showChecklist(r *ui.Request) error {
	steps, err := p.checklist(r)
	if err != nil {
		return err
	}
	return r.Render(http.StatusOK, r.Page("setup", "settings", i18n.M("setup.title")), steps)
}

func (p todayPages) hideChecklist(r *ui.Request) error {
	if err := p.Branding.HideChecklist(r.Context(), r.Principal); err != nil {
		return err
	}
	return r.Redirect("/")
}
