package desk

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/currency"
	"golang.org/x/text/language"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/judge"
)

// Visit is a car that came in: what was typed about it, and what became of that.
type Visit struct {
	ID      string
	Account int
	By      string // the account's name
	Began   time.Time

	VIN, KM, Unit string // as typed; Unit is that of the field, KMT or SMI
	Order         string // its number
	Lines         []Line
	Confirmed     []string // warnings that were seen and kept

	Vehicle string           // once signed, as the log names it
	Car     string           // its name, if that is known
	Reading *Signed          // on arrival
	Work    *Signed          // once it is done
	Costs   []record.Opening `json:"-"` // open the commitments to prices; kept apart
	Right   string           // the mileage that counts since it was put right
	Queued  bool             // what was signed is in the outbox
	papers  []*Paper         // that were signed just now; kept apart
}

// notes are the records that were signed, in the order of the log.
func (v *Visit) notes() (notes [][]byte) {
	for _, s := range []*Signed{v.Reading, v.Work} {
		if s != nil {
			notes = append(notes, s.Note)
		}
	}
	return notes
}

// Plain is the VIN as the log has it or, before it is signed, as it was typed.
func (v *Visit) Plain() string { return cmp.Or(strings.TrimPrefix(v.Vehicle, "vehicle/"), v.VIN) }

// Link is the car in an address: an old-timer's number has a slash.
func (v *Visit) Link() string { return url.PathEscape(v.Plain()) }

// Shown is the mileage; "" if it can't be read.
func (v *Visit) Shown() string {
	value, unit, err := v.mileage()
	if err != nil {
		return ""
	}
	return judge.Mileage(unit, judge.Length(unit)*value)
}

// worked reports whether there is a line of work.
func (v *Visit) worked() bool {
	return slices.ContainsFunc(v.Lines, func(l Line) bool { return !l.empty() })
}

// Line is one thing that was done.
type Line struct{ Work, Part, Price, Pay, Campaign string }

func (l Line) empty() bool { return l.Work+l.Part+l.Price+l.Campaign == "" }

// Signed is a record that was signed once, for ever.
type Signed struct {
	Note []byte
	Hash string
	At   time.Time
}

// payers are who pays for a line, as the log has it, and as people say it.
var payers = []struct{ Code, Text string }{{"customer", "Customer"}, {"warranty", "Warranty"}, {"campaign", "Recall"}, {"internal", "Ourselves"}}

// works are offered while typing. Each has the code of its kind on the log, and
// the kind of visit that it makes; anything else may be typed.
var works = []struct{ Text, Code, Visit string }{
	{"Yearly service", "service", "maintenance"}, {"Oil change", "oil", "maintenance"}, {"Brakes", "brakes", "repair"}, {"Tyres", "tyres", "tyres"},
	{"Battery", "battery", "repair"}, {"Diagnosis", "diagnosis", "inspection"}, {"Body repair", "body", "body"},
}

// kindOf finds the code of a kind of work in what was typed.
func kindOf(work string) (code, visit string) {
	low := strings.ToLower(work)
	for _, w := range works {
		if low == strings.ToLower(w.Text) || strings.Contains(low, w.Code) {
			return w.Code, w.Visit
		}
	}
	if code, ok := record.TypedCode(work); ok && !strings.Contains(code, "_") { // a code of its own for each sentence would group nothing
		return code, "repair"
	}
	return "other", "repair"
}

// wrong says what is the matter, by the field that it belongs to.
type wrong map[string]string

// status is that of the page which shows it.
func (w wrong) status() int {
	if len(w) > 0 {
		return http.StatusUnprocessableEntity
	}
	return http.StatusOK
}

// mileage reads the typed mileage; unit is that of the field unless one is typed.
func (v *Visit) mileage() (value int64, unit string, err error) {
	body := record.Lookup("odometer.reading/1").Typed(jcs.Make(jcs.Field{Name: "value", Value: jcs.Text(strings.TrimSpace(v.KM))}))
	if unit = body.Get("unit").Str; unit == "" {
		unit = v.Unit
	}
	if n := body.Get("value"); n.Kind == jcs.Int && n.Int >= 0 && n.Int <= record.MaxOdometer {
		return n.Int, unit, nil
	}
	return 0, unit, fault.New("field", "km", "A number such as 84,210, as the dashboard shows it.")
}

// sign drafts and signs a record in the name of an account.
func (d *Desk) sign(a *Account, typ, vehicle string, when time.Time, id string, body jcs.Value, papers []*Paper) (*Signed, error) {
	return d.signAt(a, typ, vehicle, "", when, id, body, papers, nil)
}

// signAt is sign for a record that names others, and may stand in the history of its
// case instead of the vehicle's own.
func (d *Desk) signAt(a *Account, typ, vehicle, place string, when time.Time, id string, body jcs.Value, papers []*Paper, refs []string) (*Signed, error) {
	signer, err := a.key(d.cfg.Member).Signer()
	if err != nil {
		return nil, err
	}
	now := d.cfg.Now()
	def := record.Lookup(typ)
	subjects, err := def.SubjectsOf(body, d.cfg.Member, vehicle, "")
	if err != nil {
		return nil, err
	}
	if class, _, _ := strings.Cut(place, "/"); class != "" && class != def.Subjects[0] && slices.ContainsFunc(def.Or, func(or []string) bool { return slices.Equal(or, []string{class}) }) {
		subjects = []string{place}
	}
	var more []jcs.Field
	if len(refs) > 0 {
		more = []jcs.Field{{Name: "refs", Value: jcs.Texts(refs)}}
	}
	text, err := record.Draft{
		Actor: a.Actor(), Author: d.cfg.Member, Body: body, Captured: record.FormatUTC(now), EventTime: record.FormatTime(when), ID: id,
		Origin: d.origin, Precision: "second", Subjects: subjects, Type: typ, More: more,
	}.Text()
	if err != nil {
		return nil, err
	}
	if len(papers) > 0 {
		if text, err = d.attach(text, id, papers); err != nil {
			return nil, err
		}
	}
	note, err := record.Sign(text, signer)
	if err != nil {
		return nil, err
	}
	r, err := record.Open(note)
	if err != nil {
		return nil, err
	}
	for _, p := range papers {
		p.Leaf = verify.Hex(r.Hash)
	}
	return &Signed{note, verify.Hex(r.Hash), now}, nil
}

// signReading signs the mileage on arrival.
func (d *Desk) signReading(ctx context.Context, a *Account, v *Visit, vehicle string, papers ...*Paper) (*Signed, error) {
	value, unit, err := v.mileage()
	if err != nil {
		return nil, err
	}
	now := d.cfg.Now()
	id, err := record.NewUUIDv7(now, rand.Reader)
	if err != nil {
		return nil, err
	}
	body := jcs.Make(
		jcs.Field{Name: "precision", Value: jcs.Text("exact")}, jcs.Field{Name: "purpose", Value: jcs.Text("service_in")},
		jcs.Field{Name: "result", Value: jcs.Text("read")}, jcs.Field{Name: "source", Value: jcs.Text("visual")},
		jcs.Field{Name: "unit", Value: jcs.Text(unit)}, jcs.Field{Name: "value", Value: jcs.Number(value)})
	if len(v.Confirmed) > 0 {
		body = body.With("confirmed", jcs.Texts(v.Confirmed))
	}
	return d.sign(a, "odometer.reading/1", vehicle, d.local(ctx, now), id, body, papers)
}

// signWork signs what was done, and commits to the prices.
func (d *Desk) signWork(ctx context.Context, a *Account, v *Visit, papers []*Paper) (signed *Signed, costs []record.Opening, bad wrong, err error) {
	now := d.cfg.Now()
	id, err := record.NewUUIDv7(now, rand.Reader)
	if err != nil {
		return nil, nil, nil, err
	}
	bad = wrong{}
	var lines []jcs.Value
	visit := ""
	for i, l := range v.Lines {
		if l.empty() {
			continue
		}
		line, kind, cost := d.lineOf(ctx, id, l, func(field, what string) { bad[fmt.Sprintf("%s%d", field, i)] = what })
		lines = append(lines, line)
		if cost != nil {
			costs = append(costs, *cost)
		}
		if visit == "" {
			visit = kind
		}
	}
	if len(bad) > 0 {
		return nil, nil, bad, nil
	}
	body := jcs.Make(
		jcs.Field{Name: "lines", Value: jcs.Array(lines...)}, jcs.Field{Name: "odometer_work", Value: jcs.Boolean(false)},
		jcs.Field{Name: "opened_at", Value: jcs.Text(record.FormatTime(d.local(ctx, v.Reading.At)))}, jcs.Field{Name: "order_no", Value: jcs.Text(v.Order)},
		jcs.Field{Name: "reading_in", Value: jcs.Text(v.Reading.Hash)}, jcs.Field{Name: "service_type", Value: jcs.Text(visit)})
	signed, err = d.sign(a, "service.visit/1", v.Vehicle, d.local(ctx, now), id, body, papers)
	return signed, costs, nil, err
}

// lineOf writes one line of the work as the log has it, and says what is wrong with
// its fields.
func (d *Desk) lineOf(ctx context.Context, id string, l Line, say func(field, what string)) (line jcs.Value, visit string, cost *record.Opening) {
	code, visit := kindOf(l.Work)
	line = jcs.Make(jcs.Field{Name: "pay", Value: jcs.Text(l.Pay)}, jcs.Field{Name: "work_type", Value: jcs.Text(code)})
	switch work := strings.TrimSpace(l.Work); {
	case work == "":
		say("work", "What was done?")
	case len(work) > 120:
		say("work", "Shorter, please: 120 characters at most.")
	default:
		line = line.With("correction", jcs.Text(work))
	}
	if l.Campaign != "" {
		line, visit = line.With("campaign", jcs.Text(l.Campaign)), "recall"
	}
	if parts, what := partsOf(l.Part); what != "" {
		say("part", what)
	} else if len(parts) > 0 {
		line = line.With("parts", jcs.Array(parts...))
	}
	amount, err := priceOf(l.Price, d.currency(ctx))
	if err != nil {
		say("price", err.Error())
	}
	if amount == "" {
		return line, visit, nil
	}
	key, err := record.NewCommitmentKey(rand.Reader)
	if err != nil {
		say("price", "It can’t be kept now. Save again.")
		return line, visit, nil
	}
	o := record.NewOpening(key, id, importer.CostField, amount)
	return line.With(importer.CostField, jcs.Text(o.Commitment)), visit, &o
}

// pieces is a quantity before a part: 4.5 l oil, 2 x 41060-3NA0A. Numbers of parts
// have blanks too, so a figure alone is none.
var pieces = regexp.MustCompile(`^(\d{1,5})(?:[.,](\d{1,2}))?\s*(?:x|×|l|pcs)\s+(.+)$`)

// partsOf reads parts, parted by commas.
func partsOf(text string) (parts []jcs.Value, wrong string) {
	for p := range strings.SplitSeq(text, ", ") {
		p = strings.Trim(strings.TrimSpace(p), ",")
		if p == "" {
			continue
		}
		quantity := int64(100)
		if m := pieces.FindStringSubmatch(p); m != nil {
			whole, _ := strconv.ParseInt(m[1], 10, 64) // at most five digits
			rest, _ := strconv.ParseInt((m[2] + "00")[:2], 10, 64)
			if whole+rest > 0 {
				quantity, p = whole*100+rest, m[3]
			}
		}
		if len(p) > 32 {
			return nil, "A part’s number or name has at most 32 characters. Put a comma between two parts."
		}
		parts = append(parts, jcs.Make(jcs.Field{Name: "no", Value: jcs.Text(p)}, jcs.Field{Name: "quantity_100", Value: jcs.Number(quantity)}))
	}
	if len(parts) > 20 {
		return nil, "At most 20 parts in one line: put the others into another one."
	}
	return parts, ""
}

// currency is that of the member's country.
func (d *Desk) currency(ctx context.Context) string {
	if region, err := language.ParseRegion(d.firm(ctx).Country); err == nil {
		if unit, ok := currency.FromRegion(region); ok {
			return unit.String()
		}
	}
	return currency.EUR.String()
}

// unit is what odometers count in the member's country.
func (d *Desk) unit(ctx context.Context) string {
	switch d.firm(ctx).Country {
	case "GB", "US":
		return "SMI"
	}
	return "KMT"
}
