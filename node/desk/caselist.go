package desk

import (
	"cmp"
	"context"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify/cases"
)

// caseRow is an open case in a list.
type caseRow struct {
	Todo   string // what is to be done
	Car    string
	Asks   string // the firm that opened it
	Who    string // who is to act, if it is another
	Kind   string
	Href   string
	Due    *deadline
	Appeal *deadline // until when this account may appeal instead
	Facts  []fact
	Mine   bool

	id      string
	vehicle string
	due     int64
}

// agenda are the open cases of an account: what waits for it, and what others must do.
type agenda struct {
	Late, Mine, Others []caseRow
	Queue              []queue // of who decides for a maker: all that waits, by kind

	who *cases.Actor // whose it is; nil if the log couldn't be asked
}

// queue are the cases of one kind.
type queue struct {
	Name string
	Rows []caseRow
}

// agenda asks for the cases in which the member takes part, what is due first at the top.
func (d *Desk) agenda(ctx context.Context, a *Account) (g agenda, err error) {
	var ans *client.CasesAnswer
	err = d.line.ask(ctx, func(ctx context.Context, c *client.Client) (err error) { ans, err = c.Cases(ctx); return err })
	if err != nil {
		return g, err
	}
	who, now := d.actor(ctx, a), d.cfg.Now()
	g.who = who
	var mine []caseRow
	for i := range ans.Cases {
		s := &ans.Cases[i]
		class, vin, _ := strings.Cut(s.Subject, "/")
		if class == "campaign" {
			continue
		}
		row := caseRow{Asks: d.member(ctx, s.By.Member).LegalName, Kind: s.Kind, Href: "/cases/" + url.PathEscape(vin) + "/" + s.Case, Car: vin, id: s.Case, vehicle: "vehicle/" + vin, due: math.MaxInt64}
		t := awaitedIn(s, a.turn(who, s, ans.Makers[s.Subject], now), ans.Makers[s.Subject], now)
		if t.step == nil {
			continue
		}
		row.Mine, row.Todo = t.mine, s.Todo(t.step)
		if t.due != 0 {
			row.due = t.due
			row.Due = &deadline{At: d.local(ctx, time.UnixMilli(t.due)), Late: now.UnixMilli() > t.due}
		}
		if t.appeal != 0 {
			row.due, row.Appeal = min(row.due, t.appeal), &deadline{At: d.local(ctx, time.UnixMilli(t.appeal))}
		}
		if t.mine {
			mine = append(mine, row)
		} else {
			row.Who = d.whom(ctx, s, t.step, ans.Makers[s.Subject])
			g.Others = append(g.Others, row)
		}
	}
	slices.SortStableFunc(mine, func(x, y caseRow) int { return cmp.Compare(x.due, y.due) })
	if err := d.lookInto(ctx, mine); err != nil {
		return g, err
	}
	for _, row := range mine {
		if row.Due != nil && row.Due.Late {
			g.Late = append(g.Late, row)
		} else {
			g.Mine = append(g.Mine, row)
		}
	}
	if a.Role == Support {
		for _, kind := range []string{"correction", "warranty", "order", "return", "dispute"} {
			q := queue{Name: map[string]string{"correction": "Corrections", "warranty": "Claims", "order": "Parts", "return": "Returned parts", "dispute": "Disputes"}[kind]}
			for _, row := range mine {
				if row.Kind == kind {
					q.Rows = append(q.Rows, row)
				}
			}
			g.Queue = append(g.Queue, q)
		}
	}
	return g, nil
}

// lookedInto is for how many cases of a list the nodes are asked about the car.
const lookedInto = 20

// lookInto names the cars, and says what the log has on them, as far as the member may
// read it.
func (d *Desk) lookInto(ctx context.Context, rows []caseRow) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(4)
	for i := range rows {
		if i >= lookedInto {
			rows[i].Facts = []fact{{Sign: "none", Text: "Open it to see mileage, cover and services"}}
			continue
		}
		g.Go(func() error {
			v, err := d.car(ctx, rows[i].vehicle, "workshop")
			if mayNot(err) {
				return nil
			}
			if err == nil {
				rows[i].Car, rows[i].Facts = v.Title(), v.facts(rows[i].id)
			}
			return err
		})
	}
	return g.Wait()
}

// listCases are the cases of a car but its recalls, the newest first.
func (v *car) listCases(local func(time.Time) time.Time) (all []option) {
	for _, s := range slices.Backward(v.meaning.Cases) {
		if name := kindNames[s.Kind]; s.Kind != "recall" && name != "" {
			all = append(all, option{"/cases/" + v.Link() + "/" + s.Case, name + ", " + local(time.UnixMilli(s.Opened)).Format("2 January 2006") + ": " + s.Words})
		}
	}
	return all
}

func (d *Desk) getCases(c *call) error {
	g, err := d.agenda(c.r.Context(), c.account)
	if err != nil {
		return err
	}
	d.show(c, http.StatusOK, "cases", frame{Title: "Cases", Place: "cases"}, g)
	return nil
}
