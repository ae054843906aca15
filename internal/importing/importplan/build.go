package importplan

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
)

// Log is the part of a node's API that planning needs. *client.Client implements it.
type Log interface {
	Own(ctx context.Context, vehicles ...string) (*client.OwnAnswer, error)
	Check(ctx context.Context, notes ...[]byte) (*client.CheckAnswer, error)
	Openings(ctx context.Context, subject, field string) ([]record.Opening, error)
}

// Author is the identity under which records are signed.
type Author struct {
	Member string // must equal importer.Options.Author
	Actor  string // "" unless the key is bound to an actor
	Origin string
	Key    certs.Signer
}

// Config configures Build. Only Now is required.
type Config struct {
	// Log is the node against which the file is checked. If Log is nil, the rows are only checked against each
	// other. If Author.Key is nil, the comparison with the log covers only the member's own records.
	Log     Log
	Author  Author
	Now     func() time.Time
	Confirm []string // checks that the user overrides; see Confirms

	// Directory contains the attachment files. If Directory is "", rows that refer to an attachment are rejected.
	Directory string
	// Advise limits how many new readings are sent to the node to obtain advisory warnings, for example about late
	// entry.
	Advise int
	// Openings returns the locally stored openings (values and salts) of a vehicle's commitments. Costs that are not
	// stored locally are requested from Log.
	Openings func(record.VIN) ([]record.Opening, error)
	// Predecessors maps each vehicle to the other vehicles that had the same label in earlier imports.
	Predecessors map[record.VIN][]Predecessor
}

// Predecessor is a vehicle whose label, such as a registration plate, has since been transferred to another vehicle.
type Predecessor struct {
	VIN   record.VIN
	Label string
}

// Checks that Config.Confirm can override.
const (
	confirmSameTime   = "same_time"   // accept different readings that have the same time
	confirmSameOrder  = "same_order"  // accept further work under an order number that is already logged
	confirmMoved      = "moved"       // assign the rows to the vehicle that has the label now
	confirmDate       = "date"        // accept a date that looks like a placeholder
	confirmKeepLogged = "keep_logged" // skip rows that differ from their logged records
)

// Confirms reports whether a word belongs in Config.Confirm. Other words belong in importer.Options.Confirm.
func Confirms(word string) bool {
	return slices.Contains([]string{confirmSameTime, confirmSameOrder, confirmMoved, confirmDate, confirmKeepLogged}, word)
}

// builder holds the state of one Build call.
type builder struct {
	Config
	plan *Plan
	now  time.Time

	histories    historyReader
	predecessors map[record.VIN]*history
	sizes        sizer
	checks       []nodeCheck // readings that the node has yet to check
}

// Build reads all rows and decides what to do with each. An invalid row is reported in the plan. Build returns an
// error only if it cannot produce a plan at all.
func Build(ctx context.Context, rows *importer.Reader, c Config) (*Plan, error) {
	p := &Plan{
		config: c, vehicles: []record.VIN{""}, sharedReadings: map[string]bool{},
		dictionary: dictionary{numbers: map[string]int{}},
	}
	b := &builder{Config: c, plan: p, now: c.Now(), histories: historyReader{log: c.Log, member: c.Author.Member}}
	if err := b.read(ctx, rows); err != nil {
		return nil, err
	}
	p.sortByLine()
	for _, step := range []func(context.Context) error{b.readPredecessors, b.decide, b.flushChecks, b.checkAuthority} {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	p.sortByLine() // restore file order, because splitOrder appends entries
	for e := range p.Entries(0) {
		p.Counts[e.Status] += len(e.Lines)
	}
	if b.histories.unsupported {
		p.Notes = append(p.Notes, "the node is too old to list this member's records, so logged rows are planned as new")
	}
	return p, nil
}

func (p *Plan) sortByLine() {
	slices.SortFunc(p.entries, func(a, b packedEntry) int { return cmp.Compare(a.line, b.line) })
}

// read adds every row to the plan. Valid rows start as New.
func (b *builder) read(ctx context.Context, rows *importer.Reader) error {
	p, numbers := b.plan, map[record.VIN]int32{"": 0}
	for row, err := range rows.All() {
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		e := Entry{Lines: append([]int{row.Line}, row.More...), Draft: row.Draft}
		if row.Err != nil {
			e.Status, e.Reason = Rejected, ReasonOf(row.Err)
		} else {
			for _, text := range row.Notes {
				e.note(text)
			}
		}
		if _, known := numbers[e.Draft.VIN]; !known {
			vin := record.VIN(strings.Clone(string(e.Draft.VIN))) // copy, so that the rest of the line can be freed
			numbers[vin], p.vehicles = int32(len(p.vehicles)), append(p.vehicles, vin)
		}
		p.add(e, numbers[e.Draft.VIN])
	}
	for line, reason := range rows.Skipped() {
		p.add(Entry{Lines: []int{line}, Status: Skipped, Reason: Reason{Code: "no_data", Text: reason}}, 0)
	}
	p.Notes = rows.Notes()
	for _, label := range rows.Unused() {
		p.Notes = append(p.Notes, fmt.Sprintf("no row names the vehicle %q", label))
	}
	return nil
}

func (b *builder) readPredecessors(ctx context.Context) error {
	var vins []record.VIN
	for _, vin := range b.plan.vehicles {
		for _, other := range b.Predecessors[vin] {
			vins = append(vins, other.VIN)
		}
	}
	slices.Sort(vins)
	b.predecessors = map[record.VIN]*history{}
	return b.histories.each(ctx, slices.Compact(vins), func(h *history) error {
		b.predecessors[h.vin] = h
		return nil
	})
}

// decide assigns a status to every row. It processes one vehicle at a time, so that each history is fetched only
// once, regardless of the order of the rows.
func (b *builder) decide(ctx context.Context) error {
	p := b.plan
	rows := make([][]int, len(p.vehicles))
	for i, e := range p.entries {
		rows[e.vehicle] = append(rows[e.vehicle], i)
	}
	return b.histories.each(ctx, p.vehicles[1:], func(h *history) error {
		rows[0], rows = nil, rows[1:]
		return b.planVehicle(ctx, h, rows[0])
	})
}

func (b *builder) confirmed(check string) bool { return slices.Contains(b.Confirm, check) }
