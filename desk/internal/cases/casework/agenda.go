package casework

import (
	"context"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/verify/cases"
)

// Agenda holds two pages of open cases: cases waiting for the user, and cases waiting for others. Each page lists
// the earliest deadline first.
type Agenda struct {
	Mine, Others store.Page[Item]
	Behind       bool // true if the lists may not yet reflect recent changes on the log
}

// Item is a case in a list.
type Item struct {
	*NextStep
	URL     string
	Kind    string // as in cases.Status
	Vehicle string // make and model; may be empty
	VIN     string
	Opener  string       // legal name of the member that opened the case
	Own     bool         // the host member opened the case
	Subject i18n.Message // the order number and the matter, as far as the case states them
	Money   i18n.Message // the amounts of a warranty claim; empty unless the user may see prices
	Facts   []form.Fact  // evidence for cases that await the user, and any warning about a claim's amounts

	State           i18n.Message
	Plate, Customer string // empty unless the user may see customers
}

// Cursor selects the order and the page of a list.
type Cursor struct {
	Sort  store.Sort
	After string
}

// Agenda lists the open cases from the read model, so it works while the log is unavailable.
func (s *Service) Agenda(ctx context.Context, by authz.Principal, mineAt, othersAt Cursor) (Agenda, error) {
	scope, err := by.Scope(authz.ViewCases)
	if err != nil {
		return Agenda{}, err
	}
	s.catchUp(ctx)
	actor := s.actor(ctx, by)
	query := readmodel.CaseQuery{Scope: scope, Actor: actor.Actor, Roles: actor.Roles, Viewer: by}
	for recordType := range actionBuilders {
		if by.CanSubmit(recordType) {
			query.Types = append(query.Types, recordType)
		}
	}
	var mine, others store.Page[readmodel.Case]
	err = s.cfg.DB.View(ctx, func(tx *store.Tx) (err error) {
		query.Mine, query.Sort, query.After = true, mineAt.Sort, mineAt.After
		if mine, err = readmodel.ListCases(tx, query); err != nil {
			return err
		}
		query.Mine, query.Sort, query.After = false, othersAt.Sort, othersAt.After
		others, err = readmodel.ListCases(tx, query)
		return err
	})
	if err != nil {
		return Agenda{}, err
	}
	return Agenda{
		Mine: s.items(ctx, by, actor, mine), Others: s.items(ctx, by, actor, others), Behind: s.cfg.Model.Behind(),
	}, nil
}

func (s *Service) items(
	ctx context.Context, by authz.Principal, actor *cases.Actor, listed store.Page[readmodel.Case],
) store.Page[Item] {
	items := store.Page[Item]{Next: listed.Next}
	for _, c := range listed.Items {
		p := position{status: &c.Status, makers: c.Makers, parties: c.Parties, now: s.cfg.DB.Now(), accepted: c.Accepted}
		item := Item{
			NextStep: s.nextStep(ctx, p, p.turn(by, actor)),
			URL:      CasePath(c.VIN, c.Status.Case), Kind: c.Status.Kind, Vehicle: c.VehicleName, VIN: c.VIN,
			Opener:  s.cfg.Log.Member(ctx, c.Status.By.Member).LegalName,
			Subject: subject(&c.Status), Own: actor != nil && c.Status.By.Member == actor.Member,
			State: vehicles.CodeLabel("case.state", c.Status.State), Plate: c.Plate, Customer: c.Customer,
			Money: Summary(c.Figures),
		}
		if item.NextStep == nil { // the appeal window has just expired, which closed the case
			continue
		}
		if item.Mine {
			item.Facts = []form.Fact{vehicles.ShortVerdict(c.Assessment.Verdict)}
		}
		if item.Mine && item.Kind == "warranty" {
			item.Facts = append(item.Facts, warrantyFacts(c.Assessment)...)
		}
		if warning := Warning(c.Figures); !warning.IsZero() {
			item.Facts = append(item.Facts, form.Fact{Tone: "warn", Text: warning})
		}
		items.Items = append(items.Items, item)
	}
	return items
}

func subject(c *cases.Status) (text i18n.Message) {
	if c.Order != "" {
		text = i18n.M("agenda.order", "number", c.Order)
	}
	if c.Kind == "dispute" && c.Says != "" { // its Matter is the requested remedy, which can be long
		return i18n.Join(text, vehicles.CodeLabel("dispute.ground", c.Says))
	}
	if c.Kind == "warranty" && c.Matter != "" { // its Matter lists component codes; other text is left as it is
		codes := strings.Split(c.Matter, ", ")
		for i, code := range codes {
			codes[i] = strings.ReplaceAll(code, " ", "_")
		}
		return i18n.Join(text, i18n.Value(vehicles.CodeLabels("component", slices.Compact(codes))))
	}
	return i18n.Join(text, i18n.Raw(c.Matter))
}

// Warnings returns the facts that need attention.
func (i Item) Warnings() []form.Fact {
	return slices.DeleteFunc(slices.Clone(i.Facts), func(f form.Fact) bool { return !isWarning(f) })
}

// Checks returns the other facts as one line.
func (i Item) Checks() (line i18n.Message) {
	for _, fact := range i.Facts {
		if !isWarning(fact) {
			line = i18n.Join(line, fact.Text)
		}
	}
	return line
}

func isWarning(f form.Fact) bool { return f.Tone == "warn" || f.Tone == "bad" }

// Closed returns a page of the cases that have ended, most recently opened first.
func (s *Service) Closed(ctx context.Context, by authz.Principal, after string) (store.Page[readmodel.ListedCase], error) {
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (store.Page[readmodel.ListedCase], error) {
		return readmodel.ListClosedCases(tx, by, after)
	})
}

// Matching returns a page of the cases that a search finds; see readmodel.MatchingCases.
func (s *Service) Matching(
	ctx context.Context, by authz.Principal, vins []string, text, after string,
) (store.Page[readmodel.ListedCase], error) {
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (store.Page[readmodel.ListedCase], error) {
		return readmodel.MatchingCases(tx, by, vins, text, after)
	})
}
