package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/internal/words"
)

// Brief holds the reader and the context for a short list of cases.
type Brief struct {
	Reader   cases.Actor
	Makers   func(subject string) []string // members acting as manufacturer for a vehicle
	AsOf     int64
	Zone     *time.Location // the reader's time zone
	Results  []verify.Result
	Openings []record.Opening // openings that reveal the committed amounts
	Unit     Unit
}

// List summarises each case: its vehicle, subject, state, next step and amounts. Cases that await the reader come
// first, and closed cases come last. If oneCar is true, the VIN is omitted.
func (b *Brief) List(list []cases.Status, oneCar bool) string {
	order := func(c *cases.Status) int {
		switch {
		case !c.Open:
			return 2
		case len(c.Turn(&b.Reader, b.Makers(c.Subject), b.AsOf).Next) > 0:
			return 0
		}
		return 1
	}
	list = slices.Clone(list)
	slices.SortStableFunc(list, func(x, y cases.Status) int { return order(&x) - order(&y) })
	l := caseList{inference: inference{unit: b.Unit, results: map[string]*verify.Result{}}}
	for i := range b.Results {
		l.results[verify.Hex(b.Results[i].Hash)] = &b.Results[i]
	}
	for i := range list {
		b.one(&l, &list[i], oneCar)
	}
	return l.b.String()
}

func (b *Brief) one(l *caseList, c *cases.Status, oneCar bool) {
	if l.b.Len() > 0 {
		l.b.WriteByte('\n')
	}
	fmt.Fprintf(&l.b, "%s %s: %s\n", c.Kind, words.ShortHash(c.Case), c.Words)
	switch {
	case c.Kind == "campaign":
		l.row("recall", "%s", vinOf(c))
	case !oneCar:
		l.row("car", "%s", vinOf(c))
	}
	l.row("about", "%s", l.matter(c))
	l.documents(c)
	b.next(l, c)
	if amounts := b.amounts(c); amounts != "" {
		l.row("amounts", "%s", amounts)
	}
}

// matter describes the subject of a case in one line.
func (l *caseList) matter(c *cases.Status) string {
	var parts []string
	for _, h := range c.Targets {
		if e := l.results[h]; e != nil && e.Record != nil {
			parts = append(parts, l.record(e.Record))
		}
	}
	if len(parts) > 2 {
		parts = []string{counted(len(parts), "record")}
	}
	switch {
	case c.Claim != nil:
		parts = append(parts, l.claim(c))
	case c.Says != "":
		parts = append(parts, plainWords(c.Says))
	}
	if c.Kind == "recall" {
		parts = append(parts, "recall "+strings.TrimPrefix(c.Campaign, "campaign/"))
	}
	if c.Order != "" {
		parts = append(parts, "order "+c.Order)
	}
	if c.Matter != "" {
		parts = append(parts, c.Matter)
	}
	if len(c.Missing) > 0 {
		parts = append(parts, "missing: "+plainWords(strings.Join(c.Missing, ", ")))
	}
	return strings.TrimPrefix(strings.Join(parts, "; ")+"; opened "+words.LogDay(c.Opened)+" by "+c.By.Member+behalf(c), "; ")
}

// documents lists the attachments of a case's visible records.
func (l *caseList) documents(c *cases.Status) {
	var own []*verify.Result
	for hash, e := range l.results {
		if e.Record != nil && (hash == c.Case || e.Record.Body.Get("case").Str == c.Case) {
			own = append(own, e)
		}
	}
	slices.SortFunc(own, func(a, b *verify.Result) int { return cmp.Compare(a.Index, b.Index) })
	records := make([]*record.Record, len(own))
	for i, e := range own {
		records[i] = e.Record
	}
	if s := Documents(records...); s != "" {
		l.row("documents", "%s", s)
	}
}

// next writes the reader's next step and its deadline. If the reader has nothing to do, it names the party that the
// case is waiting for.
func (b *Brief) next(l *caseList, c *cases.Status) {
	makers := b.Makers(c.Subject)
	own, all := c.Turn(&b.Reader, makers, b.AsOf), c.Turn(nil, makers, b.AsOf)
	do := func(p *cases.Possible) string { return strings.ToLower(c.Todo(p)[:1]) + c.Todo(p)[1:] }
	appeal := func(t *cases.Turn) int {
		return slices.IndexFunc(t.Also, func(p cases.Possible) bool { return p.Until != 0 })
	}
	switch {
	case c.Unclear:
		l.row("next", "not known: records of the case are withheld")
	case len(own.Next) > 0:
		l.row("you", "%s%s", do(&own.Next[0]), b.due(own.Due))
	case len(all.Next) > 0:
		last := &all.Next[len(all.Next)-1]
		l.row("waits for", "%s: %s%s", c.Whom(last, makers), do(last), b.due(all.Due))
	case appeal(&own) >= 0:
		l.row("you may", "appeal, until %s", b.moment(own.Also[appeal(&own)].Until))
	case appeal(&all) >= 0:
		p := &all.Also[appeal(&all)]
		l.row("next", "nothing, unless %s appeals by %s", c.Whom(p, makers), b.moment(p.Until))
	default:
		l.row("next", "nothing more")
	}
}

func (b *Brief) due(at int64) string {
	switch {
	case at == 0:
		return ""
	case at < b.AsOf:
		return "; OVERDUE since " + b.moment(at)
	}
	return ", by " + b.moment(at)
}

func (b *Brief) moment(ms int64) string {
	return time.UnixMilli(ms).In(b.Zone).Format("Mon 2006-01-02 15:04")
}

// amounts lists a case's disclosed amounts and counts those that have no opening.
func (b *Brief) amounts(c *cases.Status) string {
	var shown []string
	sealed := 0
	for _, e := range b.Results {
		r := e.Record
		if r == nil || verify.Hex(r.Hash) != c.Case && r.Body.Get("case").Str != c.Case {
			continue
		}
		for _, m := range r.Commitments() {
			if !record.IsAmount(m.Field) {
				continue
			}
			i := slices.IndexFunc(b.Openings, func(o record.Opening) bool {
				return o.Record == r.ID && o.Commitment == m.Commitment && o.Field == m.Field && o.Fits()
			})
			if i < 0 {
				sealed++
				continue
			}
			what := map[string]string{
				rectype.WarrantyClaim: "claimed", rectype.WarrantyPaymentRequested: "asked for",
				rectype.WarrantyStatus: "approved", rectype.WarrantyAppealDecided: "approved on appeal",
				rectype.WarrantyPaid: "paid", rectype.PartReturn: "credited",
			}[r.Type]
			shown = append(shown, strings.TrimSpace(b.Openings[i].Value+" "+what))
		}
	}
	if sealed > 0 {
		shown = append(shown, fmt.Sprintf("%d sealed (--key FILE opens them)", sealed))
	}
	return strings.Join(shown, ", ")
}
