//go:build unix

package torture

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"fmt"
	mathrand "math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

const dealer = "dealer.example/lyon"

// clients submits records, reads histories and fetches proofs until stopped. Each submission is retried until it is
// acknowledged.
type clients struct {
	w        *world
	signer   certs.Signer
	cars     [followed]atomic.Int64 // number of records written in each slot, which selects the slot's current vehicle
	stop     context.Context        // once cancelled, clients start no new operations
	retryCtx context.Context        // once cancelled, clients abandon their retries
	running  sync.WaitGroup

	mu            sync.Mutex
	some          []ack // sample of records for receipt requests
	resubmissions int   // submissions sent more than once
	reads         int
	errors        map[string]int // error counts by code
}

const (
	followed = 6  // number of vehicles whose full histories are tracked at a time
	perCar   = 40 // records per tracked vehicle before it is replaced
	inBulk   = 20
)

func (w *world) startClients(stop, retryCtx context.Context, seed uint64) *clients {
	k, err := keyfile.ReadKeyFile(w.cluster.KeyPath(dealer, keyfile.UseRecord), nil)
	w.must(err)
	signer, err := k.Signer()
	w.must(err)
	c := &clients{w: w, signer: signer, stop: stop, retryCtx: retryCtx, errors: map[string]int{}}
	for i, do := range []func(r *mathrand.Rand, who int){c.bulk, c.bulk, c.follow, c.follow, c.follow, c.follow, c.prove, c.receipt, c.upload} {
		r := mathrand.New(mathrand.NewPCG(seed, uint64(i)))
		c.running.Go(func() {
			for stop.Err() == nil {
				do(r, i)
				pause(stop, time.Duration(5+r.IntN(30))*time.Millisecond)
			}
		})
	}
	return c
}

// any returns a client of a node that was not removed.
func (c *clients) any(r *mathrand.Rand) (*client.Client, string) {
	ids := c.w.ids()
	id := ids[r.IntN(len(ids))]
	return c.w.client(id), id
}

func (c *clients) countError(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.errors[fault.Code(err)]++
}

// bulk sends readings of many cars in one request.
func (c *clients) bulk(r *mathrand.Rand, who int) {
	notes := make([][]byte, inBulk)
	for i := range notes {
		notes[i] = c.reading(vin(who, r.IntN(300)))
	}
	c.deliver(r, notes)
}

// follow writes a record for a tracked vehicle, or reads its history.
func (c *clients) follow(r *mathrand.Rand, who int) {
	n := r.IntN(followed)
	g := c.cars[n].Load()
	car := vin(100+n, int(g/perCar))
	if r.IntN(2) == 0 {
		c.read(r, car)
		return
	}
	c.cars[n].Add(1)
	note := c.reading(car)
	o := operation{car: car, write: true, hash: verify.LeafHash(note), call: c.w.seen.now(), ret: never}
	if c.deliver(r, [][]byte{note}) {
		o.ret = c.w.seen.now()
	}
	c.w.seen.operation(o)
}

// read performs a strict read. Failed reads are not recorded.
func (c *clients) read(r *mathrand.Rand, car string) {
	cl, id := c.any(r)
	ctx, cancel := context.WithTimeout(c.retryCtx, 8*time.Second)
	defer cancel()
	o := operation{car: car, call: c.w.seen.now()}
	data, err := cl.Get(ctx, client.HistoryPath(record.VehicleSubject(car))+"?consistency=strict")
	o.ret = c.w.seen.now()
	if err != nil {
		c.countError(err)
		return
	}
	var h client.HistoryAnswer
	if err := json.Unmarshal(data, &h); err != nil {
		c.w.seen.addViolation(fmt.Sprintf("%s responded to a read with %.200q", id, data))
		return
	}
	for _, e := range h.Entries {
		raw, _ := hex.DecodeString(e.LeafHash)
		o.seen = append(o.seen, ack{hash: hash(raw), index: e.Index})
	}
	c.mu.Lock()
	c.reads++
	c.mu.Unlock()
	c.w.seen.operation(o)
}

// deliver retries notes until they are acknowledged. It reports false if it had to give up.
func (c *clients) deliver(r *mathrand.Rand, notes [][]byte) bool {
	for try := 0; c.retryCtx.Err() == nil; try++ {
		client, id := c.any(r)
		ctx, cancel := context.WithTimeout(c.retryCtx, 8*time.Second)
		ans, err := client.Submit(ctx, notes...)
		cancel()
		if err == nil && c.recordAcks(id, notes, ans) {
			if try > 0 {
				c.mu.Lock()
				c.resubmissions++
				c.mu.Unlock()
			}
			return true
		}
		if err != nil {
			c.countError(err)
		}
		pause(c.retryCtx, time.Duration(20+r.IntN(100))*time.Millisecond)
	}
	c.w.seen.addViolation("a client could not deliver a record although all faults had ended")
	return false
}

// recordAcks records the acknowledgements in a response. A node with a skewed clock may reject a record's timestamp,
// in which case the record is retried.
func (c *clients) recordAcks(id string, notes [][]byte, ans *client.SubmitAnswer) (all bool) {
	all = true
	for i, a := range ans.Records {
		h := verify.LeafHash(notes[i])
		switch {
		case a.Status == "refused" && a.Error != nil:
			c.countError(fault.New("refused: "+a.Error.Code, "", ""))
			all = false
		case a.Index == nil || a.LeafHash != verify.Hex(h) || *a.Index >= ans.Size:
			c.w.seen.addViolation(fmt.Sprintf("%s acknowledged record %x with %+v at tree size %d", id, h[:4], a, ans.Size))
		default:
			got := ack{h, *a.Index}
			c.w.seen.ack(got)
			c.mu.Lock()
			if len(c.some) < 1000 {
				c.some = append(c.some, got)
			} else {
				c.some[mathrand.IntN(len(c.some))] = got
			}
			c.mu.Unlock()
		}
	}
	if ans.Size > 0 {
		c.w.checkpoint(ans.Checkpoint, id+", in a response")
	}
	return all
}

// checkpoint records an observed three-line checkpoint body.
func (w *world) checkpoint(text, from string) {
	c, err := verify.ParseCheckpointText(text)
	if err != nil {
		w.seen.addViolation(fmt.Sprintf("%s returned an invalid checkpoint: %v: %.300q", from, err, text))
		return
	}
	w.seen.head(c.Size, c.Root, from)
}

// signedHead records an observed signed checkpoint.
func (w *world) signedHead(note []byte, from string) {
	text, _, _ := strings.Cut(string(note), "\n\n")
	w.checkpoint(text+"\n", from)
}

// prove fetches a proof file and verifies it under the genesis policy, at a time later than any node's clock.
func (c *clients) prove(r *mathrand.Rand, who int) {
	pause(c.stop, 100*time.Millisecond)
	client, id := c.any(r)
	car := vin(r.IntN(2), r.IntN(300))
	if n := r.IntN(followed); r.IntN(2) == 0 {
		car = vin(100+n, int(c.cars[n].Load()/perCar))
	}
	subject := record.VehicleSubject(car)
	ctx, cancel := context.WithTimeout(c.retryCtx, 8*time.Second)
	defer cancel()
	data, err := client.Proof(ctx, subject)
	if err != nil {
		c.countError(err)
		return
	}
	rep := verify.Verify(data, verify.Options{Policy: c.w.policy, Now: time.Now().Add(2 * longest), Subject: subject})
	if !rep.Verified {
		c.w.seen.addViolation(fmt.Sprintf("a proof file of %s does not verify: %v", id, rep.Failure))
		return
	}
	f, err := verify.ParseFile(data)
	if err != nil {
		c.w.seen.addViolation(fmt.Sprintf("a proof file of %s: %v", id, err))
		return
	}
	if p, err := verify.ParseTLogProof(f.TLogProof); err == nil {
		c.w.signedHead(p.Checkpoint, id+", in a proof file")
	}
	c.w.seen.verified()
}

// receipt fetches the receipt of an acknowledged record.
func (c *clients) receipt(r *mathrand.Rand, who int) {
	pause(c.stop, 50*time.Millisecond)
	c.mu.Lock()
	if len(c.some) == 0 {
		c.mu.Unlock()
		return
	}
	a := c.some[r.IntN(len(c.some))]
	c.mu.Unlock()
	client, id := c.any(r)
	ctx, cancel := context.WithTimeout(c.retryCtx, 8*time.Second)
	defer cancel()
	data, err := client.Receipt(ctx, verify.Hex(a.hash))
	if err != nil {
		c.countError(err)
		return
	}
	p, err := verify.ParseTLogProof(data)
	if err == nil {
		_, err = p.CheckInclusion(a.hash)
	}
	if err == nil && p.Index != a.index {
		err = fmt.Errorf("the receipt is for index %d", p.Index)
	}
	if err != nil {
		c.w.seen.addViolation(fmt.Sprintf("the receipt of record %x, acknowledged at index %d, from %s: %v", a.hash[:4], a.index, id, err))
		return
	}
	c.w.signedHead(p.Checkpoint, id+", in a receipt")
	c.w.seen.verified()
}

// vin returns a European VIN, which needs no check digit.
func vin(group, n int) string { return fmt.Sprintf("VF1AAA%03d%08d", group, n) }

// reading returns a signed odometer reading.
func (c *clients) reading(car string, attachments ...record.Attachment) []byte {
	body := jcs.Make(
		jcs.Field{Name: "precision", Value: jcs.Text("exact")}, jcs.Field{Name: "purpose", Value: jcs.Text("service_in")},
		jcs.Field{Name: "result", Value: jcs.Text("read")}, jcs.Field{Name: "source", Value: jcs.Text("visual")},
		jcs.Field{Name: "unit", Value: jcs.Text("KMT")}, jcs.Field{Name: "value", Value: jcs.Number(50_000)})
	return c.sign("odometer.reading/1", car, body, attachments...)
}

// sign returns a record by the dealer. It is backdated, so that a node accepts it even after its clock has jumped back.
func (c *clients) sign(typ, car string, body jcs.Value, attachments ...record.Attachment) []byte {
	at := time.Now().Add(-2 * longest)
	text := orPanic(record.Draft{
		Author: dealer, Origin: c.w.origin, ID: orPanic(record.NewUUIDv7(at, rand.Reader)), Type: typ,
		Subjects: []string{record.VehicleSubject(car)}, Body: body,
		Captured: record.FormatUTC(at), EventTime: record.FormatUTC(at), Precision: "second",
	}.Text())
	for _, a := range attachments {
		text = orPanic(record.Attach(text, a))
	}
	return orPanic(record.Sign(text, c.signer))
}

// orPanic handles errors that can only be bugs in this test.
func orPanic[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
