package importplan

import (
	"encoding/binary"
	"strings"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
)

// packedEntry is the form in which a plan holds an Entry. A million unpacked entries would take about a gigabyte.
// The encoding exists only in memory.
type packedEntry struct {
	data    string // the status, followed by the output of codec.entry
	line    int32
	vehicle int32 // index into Plan.vehicles
}

func (p packedEntry) status() Status { return Status(p.data[0]) }

// add appends an entry and returns its index.
func (p *Plan) add(e Entry, vehicle int32) int {
	p.entries = append(p.entries, packedEntry{vehicle: vehicle})
	p.store(len(p.entries)-1, e)
	return len(p.entries) - 1
}

func (p *Plan) store(i int, e Entry) {
	c := codec{dictionary: &p.dictionary, data: append(make([]byte, 0, 128), byte(e.Status))}
	c.entry(&e)
	p.entries[i].data, p.entries[i].line = string(c.data), int32(e.Lines[0])
}

func (p *Plan) load(i int) (e Entry) {
	packed := p.entries[i]
	c := codec{dictionary: &p.dictionary, data: []byte(packed.data[1:]), decoding: true}
	c.entry(&e)
	e.Status, e.Draft.VIN = packed.status(), p.vehicles[packed.vehicle]
	return e
}

func (p *Plan) update(i int, change func(*Entry)) {
	e := p.load(i)
	change(&e)
	p.store(i, e)
}

// dictionary assigns a number to each string that repeats from row to row.
type dictionary struct {
	numbers map[string]int
	words   []string
}

const maxDictionaryWords = 1 << 17

// number returns the 1-based index of a word, adding the word if necessary. It returns 0 if the dictionary is nil or
// too full to add the word.
func (d *dictionary) number(word string) int {
	if d == nil || word == "" {
		return 0
	}
	n := d.numbers[word]
	if n == 0 && len(d.words) < maxDictionaryWords {
		d.words = append(d.words, strings.Clone(word))
		n = len(d.words)
		d.numbers[d.words[n-1]] = n
	}
	return n
}

// codec encodes or decodes values, so that one list of fields serves both directions.
type codec struct {
	dictionary *dictionary
	data       []byte
	decoding   bool
}

func (c *codec) entry(e *Entry) {
	list(c, &e.Lines, func(line *int) { *line = c.number(*line) })
	c.reason(&e.Reason)
	list(c, &e.Notes, c.reason)
	if c.text(&e.Logged.Hash); e.Logged.Hash != "" {
		c.integer(&e.Logged.Value)
		c.words(&e.Logged.Unit)
	}
	d := &e.Draft
	if !c.present(d.ID != "") {
		return
	}
	c.id(&d.ID)
	c.times(&d.EventTime, &d.FrozenTime)
	c.words(&d.EventPrecision, &d.Precision, &d.Purpose, &d.Result, &d.Source, &d.Unit)
	c.integer(&d.Value)
	list(c, &d.Confirmed, c.text)
	list(c, &d.Files, c.text)
	if c.present(d.Order != nil) {
		d.Order = c.order(d.Order)
	}
}

func (c *codec) order(o *importer.Order) *importer.Order {
	if o == nil {
		o = new(importer.Order)
	}
	c.times(&o.EventTime, &o.FrozenTime, &o.OpenedAt)
	c.words(&o.EventPrecision, &o.ServiceType)
	c.text(&o.OrderNo)
	lines := o.Lines()
	list(c, &lines, func(l *importer.Line) {
		c.id(&l.ID)
		c.words(&l.WorkType, &l.Pay, &l.OpCode)
		c.text(&l.PartNo)
		c.text(&l.Cost)
		c.integer(&l.Hours100)
	})
	return o.With(lines)
}

func (c *codec) reason(r *Reason) {
	if c.present(*r != Reason{}) {
		c.words(&r.Code, &r.Hint, &r.Text)
	}
}

func list[T any](c *codec, items *[]T, item func(*T)) {
	if n := c.number(len(*items)); c.decoding && n > 0 {
		*items = make([]T, n)
	}
	for i := range *items {
		item(&(*items)[i])
	}
}

func (c *codec) integer(n *int64) {
	if !c.decoding {
		c.data = binary.AppendVarint(c.data, *n)
		return
	}
	value, size := binary.Varint(c.data)
	*n, c.data = value, c.data[size:]
}

// number writes n when encoding. When decoding, it ignores n and returns the stored number.
func (c *codec) number(n int) int {
	wide := int64(n)
	c.integer(&wide)
	return int(wide)
}

func (c *codec) present(is bool) bool {
	n := 0
	if is {
		n = 1
	}
	return c.number(n) == 1
}

func (c *codec) text(s *string) { c.bytes(s, c.number(len(*s))) }

func (c *codec) bytes(s *string, length int) {
	if c.decoding {
		*s, c.data = string(c.data[:length]), c.data[length:]
	} else {
		c.data = append(c.data, *s...)
	}
}

// words encodes or decodes strings that are likely to repeat. For a string in the dictionary, the length field holds
// the negated dictionary index.
func (c *codec) words(words ...*string) {
	for _, word := range words {
		n := len(*word)
		if known := c.dictionary.number(*word); known > 0 {
			n = -known
		}
		if n = c.number(n); n < 0 {
			*word = c.dictionary.words[-n-1]
		} else {
			c.bytes(word, n)
		}
	}
}

// times encodes or decodes each RFC 3339 time as three dictionary words: the date, hh:mm and the remainder.
func (c *codec) times(times ...*string) {
	for _, t := range times {
		if !c.present(*t != "") {
			continue
		}
		var date, clock, rest string
		if !c.decoding {
			date, clock, rest = (*t)[:10], (*t)[10:16], (*t)[16:]
		}
		if c.words(&date, &clock, &rest); c.decoding {
			*t = date + clock + rest
		}
	}
}

func (c *codec) id(id *string) {
	if c.decoding {
		*id, c.data = record.FormatUUID([16]byte(c.data)), c.data[16:]
		return
	}
	raw, _ := record.ParseUUID(*id) // the importer generates valid IDs
	c.data = append(c.data, raw[:]...)
}
