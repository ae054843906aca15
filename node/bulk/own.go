package bulk

import (
	"context"
	"encoding/hex"
	"fmt"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/record/jcs"
)

// ownRecords is what the importing member has on the log about the vehicles of a
// file, as far as an import must know it.
type ownRecords struct {
	node  *client.Client // nil: nobody is asked
	cars  map[record.VIN]*ownCar
	count int // records that are kept here
}

// maxOwnRecords bounds what is kept, about 200 bytes each. Beyond it vehicles are asked
// for again. That is slow for a file in the order of its days, where each comes back.
const maxOwnRecords = 2_000_000

// ownCar is a vehicle with what this member has entered.
type ownCar struct {
	ids      map[[16]byte][32]byte  // record id to leaf hash
	daily    map[int64]bool         // days that have a reading of telematics, since 1970
	at       map[int64][]ownReading // by event time
	orders   map[string][]ownOrder
	requests map[string]jcs.Value // corrections that were asked for, by target: what is right
}

// ownReading is kept small: a large file has many.
type ownReading struct {
	hash  [32]byte
	value int32
	unit  byte // K or S; 0 if the odometer was not read
}

func (r ownReading) String() string {
	if r.unit == 0 {
		return "no mileage"
	}
	return record.Thousands(int64(r.value)) + map[byte]string{'K': " km", 'S': " mi"}[r.unit]
}

func smallReading(r importer.Reading, hash [32]byte) ownReading {
	small := ownReading{hash: hash, value: int32(r.Value)}
	if r.Result == "read" && r.Unit != "" {
		small.unit = r.Unit[0]
	}
	return small
}

type ownOrder struct {
	done  string   // event time
	lines []string // see lineKey
}

func newOwnRecords(node *client.Client) *ownRecords {
	return &ownRecords{node: node, cars: map[record.VIN]*ownCar{}}
}

func (o *ownRecords) car(vin record.VIN) *ownCar {
	c := o.cars[vin]
	if c == nil {
		c = &ownCar{ids: map[[16]byte][32]byte{}, at: map[int64][]ownReading{}}
		o.cars[vin] = c
	}
	return c
}

// full reports whether it is time to forget what is kept.
func (o *ownRecords) full() bool { return o.count > maxOwnRecords }

func (o *ownRecords) forget() { o.cars, o.count = map[record.VIN]*ownCar{}, 0 }

// look asks a node for the vehicles of a batch that are not known yet.
// besides names others that matter for one.
func (o *ownRecords) look(ctx context.Context, rows []importer.Row, besides func(record.VIN) map[record.VIN]string) error {
	var ask []string
	add := func(vin record.VIN) {
		if o.cars[vin] == nil {
			o.car(vin)
			ask = append(ask, string(vin))
		}
	}
	for _, row := range rows {
		add(row.Draft.VIN)
		for vin := range besides(row.Draft.VIN) {
			add(vin)
		}
	}
	for o.node != nil && len(ask) > 0 {
		var ans *client.OwnAnswer
		err := client.Again(ctx, func() (err error) {
			ans, err = o.node.Own(ctx, ask[:min(len(ask), client.MaxOwnVehicles)]...)
			return err
		})
		if fault.Code(err) == "not_found" || fault.Code(err) == "method" {
			o.node = nil // an older node: it tells when the records are sent
			return nil
		}
		if err != nil {
			return err
		}
		for _, r := range ans.Records {
			if err := o.car(record.VIN(r.Vehicle)).take(r); err != nil {
				return fault.New("unexpected", o.node.Address, "a record that the node shows can't be read").Because(err)
			}
		}
		o.count += len(ans.Records)
		ask = ask[ans.Vehicles:]
	}
	return nil
}

// take takes a record of the log into account.
func (c *ownCar) take(r client.OwnRecord) error {
	id, err := record.ParseUUID(r.ID)
	if err != nil {
		return err
	}
	raw, err := hex.DecodeString(r.LeafHash)
	if err != nil || len(raw) != 32 {
		return fmt.Errorf("%.80q is no leaf hash", r.LeafHash)
	}
	hash := [32]byte(raw)
	c.ids[id] = hash
	b, err := jcs.Read(r.Body)
	if err != nil {
		return err
	}
	text := func(field string) string { return b.Get(field).Str }
	switch r.Type {
	case "odometer.reading/1":
		c.noteReading(r.EventTime, importer.Reading{Source: text("source"), Result: text("result"), Unit: text("unit"), Value: b.Get("value").Int}, hash)
	case "service.visit/1":
		c.noteOrder(text("order_no"), r.EventTime, b.Get("lines"))
	case "correction.requested/1":
		if c.requests == nil {
			c.requests = map[string]jcs.Value{}
		}
		c.requests[text("target")] = b.Get("claim")
	}
	return nil
}

func (c *ownCar) noteReading(eventTime string, r importer.Reading, hash [32]byte) {
	t, _ := record.ParseTime(eventTime)
	c.at[t.Unix()] = append(c.at[t.Unix()], smallReading(r, hash))
	if r.Source == "telematics" {
		if c.daily == nil {
			c.daily = map[int64]bool{}
		}
		c.daily[dayOf(t)] = true
	}
}

// dayOf is the day on which a time lies where it was taken.
func dayOf(t time.Time) int64 {
	_, offset := t.Zone()
	return (t.Unix() + int64(offset)) / (24 * 60 * 60)
}

func (c *ownCar) noteOrder(number, done string, lines jcs.Value) {
	o := ownOrder{done: done}
	for _, l := range lines.List {
		part := ""
		if parts := l.Get("parts").List; len(parts) > 0 {
			part = parts[0].Get("no").Str
		}
		o.lines = append(o.lines, lineKey(l.Get("work_type").Str, l.Get("op_code").Str, part))
	}
	c.noteVisit(number, o)
}

// lineKey is what a line of an order is known again by.
func lineKey(workType, opCode, partNo string) string {
	return workType + "\n" + opCode + "\n" + partNo
}

func (c *ownCar) noteVisit(number string, o ownOrder) {
	if c.orders == nil {
		c.orders = map[string][]ownOrder{}
	}
	c.orders[number] = append(c.orders[number], o)
}

// known returns the leaf hash of a record that is on the log, or that this run
// has signed.
func (c *ownCar) known(id string) (hash [32]byte, ok bool) {
	u, _ := record.ParseUUID(id)
	hash, ok = c.ids[u]
	return hash, ok
}

func (c *ownCar) signed(id string, hash [32]byte) {
	u, _ := record.ParseUUID(id)
	c.ids[u] = hash
}

// add notes what this run signs as if it were on the log.
func (o *ownRecords) add(c *ownCar, d importer.Draft, hash [32]byte) {
	o.count++
	c.signed(d.ID, hash)
	c.noteReading(d.EventTime, d.Reading, hash)
}

func (c *ownCar) addVisit(o *importer.Order) {
	done := ownOrder{done: o.EventTime}
	for _, l := range o.Lines() {
		done.lines = append(done.lines, lineKey(l.WorkType, l.OpCode, l.PartNo))
	}
	c.noteVisit(o.OrderNo, done)
	c.signed(o.ID, [32]byte{})
}

// sameVisit is how far apart two completions of one order number may lie:
// beyond that a workshop has begun to count anew.
const sameVisit = 180 * 24 * time.Hour

// fileName is a vehicle's part of a file's name.
func fileName(vin string) string { return strings.ReplaceAll(vin, "/", "_") }

// newLines returns the lines of an order that the log lacks. It refuses an order that
// comes back under its number with another time of completion and other lines: that
// may be another order, or the same one twice.
func (r *run) newLines(car *ownCar, d importer.Draft) (left []importer.Line, err error) {
	there := map[string]int{}
	var before *ownOrder
	for _, o := range car.orders[d.Order.OrderNo] {
		if o.done != d.Order.EventTime && (r.confirmed(confirmSameOrder) || apart(o.done, d.Order.EventTime) > sameVisit) {
			continue
		}
		before = &o
		for _, l := range o.lines {
			there[l]++
		}
	}
	for _, l := range d.Order.Lines() {
		key := lineKey(l.WorkType, l.OpCode, l.PartNo)
		_, known := car.known(l.ID)
		if there[key] > 0 {
			there[key]--
			known = true
		}
		if !known {
			left = append(left, l)
		}
	}
	if before != nil && before.done != d.Order.EventTime && len(left) > 0 {
		return nil, fault.New("import_changed", "", fmt.Sprintf("order %.40q of %s is on the log, completed on %s; this file completes it on %s, with other lines", d.Order.OrderNo, d.VIN, before.done[:10], d.Order.EventTime[:10])).
			WithHint("if these lines were done too, or it is another order, add --confirm " + confirmSameOrder)
	}
	return left, nil
}

func apart(a, b string) time.Duration {
	x, _ := record.ParseTime(a)
	y, _ := record.ParseTime(b)
	return x.Sub(y).Abs()
}

// unsent returns what an earlier run has signed for an order and the log lacks. From
// then on the lines of these notes count as known. Older programs signed a visit and a
// reading for each line.
func (r *run) unsent(car *ownCar, d importer.Draft) (notes [][]byte, err error) {
	if r.journal == nil {
		return nil, nil
	}
	lines := d.Order.Lines()
	var ids []string
	for n := range lines {
		ids = append(ids, importer.StableID(r.Member, d, n+1))
	}
	for _, l := range lines {
		ids = append(ids, l.ID)
	}
	for i, id := range ids {
		if _, known := car.known(id); known {
			continue
		}
		note, ok, err := r.journal.Note(id)
		if err != nil {
			return nil, err
		}
		if !ok {
			continue
		}
		rec, err := record.Open(note)
		if err != nil {
			return nil, err
		}
		if i >= len(lines) {
			car.noteOrder(d.Order.OrderNo, d.Order.EventTime, rec.Body.Get("lines"))
		}
		car.signed(id, rec.Hash)
		notes = append(notes, note)
	}
	return notes, nil
}
