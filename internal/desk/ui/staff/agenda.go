package staff

import (
	"slices"

	"github.com/milepost-log/milepost/internal/desk/casework"
	"github.com/milepost-log/milepost/internal/desk/ui"
)

// agendaView is the data of the "agenda" template.
type agendaView struct {
	Lists  []caseList // the cases that await the user, then those that await others; empty lists are omitted
	Behind bool
}

// caseList is one page of cases, divided under headings.
type caseList struct {
	Groups []caseGroup
	Pager  ui.Pager
}

// Complete reports whether the page holds the whole list, so that its counts are totals.
func (l caseList) Complete() bool { return l.Pager == ui.Pager{} }

type caseGroup struct {
	Heading string // message ID
	Items   []casework.Item
}

// caseHeading returns the ID of the heading under which a case is listed.
type caseHeading func(casework.Item) string

func byUrgency(item casework.Item) string {
	if item.Overdue() {
		return "agenda.overdue"
	}
	return "agenda.mine"
}

func byKind(item casework.Item) string { return "agenda.kind." + item.Kind }

// loadAgenda returns the user's open cases. The heading applies to the cases that await the user.
func loadAgenda(r *ui.Request, service *casework.Service, heading caseHeading) (agendaView, error) {
	agenda, err := service.Agenda(r.Context(), r.Principal, r.FormValue("mine"), r.FormValue("others"))
	if err != nil {
		return agendaView{}, err
	}
	view := agendaView{Behind: agenda.Behind}
	view.add(agenda.Mine.Items, r.Pager("mine", agenda.Mine.Next), heading)
	view.add(agenda.Others.Items, r.Pager("others", agenda.Others.Next), func(casework.Item) string {
		return "agenda.others"
	})
	return view, nil
}

func (v *agendaView) add(items []casework.Item, pager ui.Pager, heading caseHeading) {
	list := caseList{Pager: pager}
	for _, item := range items {
		i := slices.IndexFunc(list.Groups, func(g caseGroup) bool { return g.Heading == heading(item) })
		if i < 0 {
			i, list.Groups = len(list.Groups), append(list.Groups, caseGroup{Heading: heading(item)})
		}
		list.Groups[i].Items = append(list.Groups[i].Items, item)
	}
	if len(items) > 0 || !list.Complete() {
		v.Lists = append(v.Lists, list)
	}
}
