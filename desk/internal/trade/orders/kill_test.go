package orders

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

var (
	kills     = flag.Int("kills", 6, "number of times that TestTradingSurvivesKills_Long kills its process")
	killSeed  = flag.Uint64("seed", 1, "seed of TestTradingSurvivesKills_Long")
	childPath = flag.String("child", "", "database of the process that TestTradingSurvivesKills_Long starts")
)

const traders = 6

func openFixture(t *testing.T, path string) fixture {
	db, err := store.Open(t.Context(), store.Config{Path: path})
	if err != nil {
		t.Fatal(err)
	}
	return attach(t, db)
}

func TestTradingSurvivesKills_Long(t *testing.T) {
	if *childPath != "" {
		openFixture(t, *childPath).trade(*killSeed)
	}
	if testing.Short() {
		t.Skip("starts processes")
	}
	path := filepath.Join(t.TempDir(), store.FileName)
	f := openFixture(t, path).populate()
	f.receive("Local", "pad1", 5)
	random := rand.New(rand.NewPCG(*killSeed, 0))
	for round := range int64(*kills) {
		f.receive("Central", "pad0", 1) // superseded, so it cannot be back-ordered
		f.must(f.DB.Close())
		acknowledged := runUntilKilled(f, path, random)
		f = openFixture(t, path)
		for key, id := range acknowledged {
			const stored = `SELECT count(*) FROM idempotency_keys JOIN part_orders ON id = result WHERE key = ? AND id = ?`
			if f.count(stored, key, id) != 1 {
				t.Errorf("the acknowledged order %d is lost", id)
			}
		}
		f.equal(fmt.Sprint(round+1), f.count(`SELECT count(*) FROM part_orders WHERE detail ->> '$.lines[0].number' = 'PAD-0'`))
		f.checkBooks()
		f.checkCatalogue()
	}
	for _, name := range []string{"invoice", "credit", "payment"} {
		if f.count(`SELECT count(*) FROM account_entries WHERE kind = ?`, name) == 0 {
			t.Errorf("the run made no %s", name)
		}
	}
	f.must(errors.Join(f.DB.Check(f.ctx), f.DB.Close()))
}

// runUntilKilled returns the orders that a trading process reported before it was killed, by key.
func runUntilKilled(f fixture, path string, random *rand.Rand) map[string]int64 {
	child := exec.CommandContext(f.ctx, os.Args[0], "-test.run=^TestTradingSurvivesKills_Long$",
		"-child="+path, fmt.Sprint("-seed=", random.Uint64()))
	child.Stderr = os.Stderr
	output, err := child.StdoutPipe()
	f.must(errors.Join(err, child.Start()))
	acknowledged, limit := map[string]int64{}, 10+random.IntN(30)
	for lines := bufio.NewScanner(output); lines.Scan(); {
		var key string
		var id int64
		if _, err := fmt.Sscanf(lines.Text(), "placed %s %d", &key, &id); err != nil {
			f.t.Fatal(lines.Text())
		}
		if acknowledged[key] = id; len(acknowledged) == limit {
			f.must(child.Process.Kill())
		}
	}
	if err := child.Wait(); len(acknowledged) < limit {
		f.t.Fatalf("the process ended early: %v", err)
	}
	return acknowledged
}

// trade runs concurrent clients and imports until the process is killed.
func (f fixture) trade(seed uint64) {
	check := func(err error) {
		if err != nil {
			panic(err)
		}
	}
	for n := range uint64(traders) {
		go func() {
			random, by := rand.New(rand.NewPCG(seed, n)), []authz.Principal{buyer, rival}[n%2]
			if err := f.try(by, draftOf("pad0", 1)); fault.Code(err) != "field" {
				check(err)
			}
			for {
				check(f.tradeOnce(random, by))
			}
		}()
	}
	for price := seed % 1000; ; price++ {
		_, err := f.catalogue.Import(f.ctx, supplier, parts.Options{Mode: parts.Update},
			fmt.Appendf(nil, "number,name,price\nA,Probe %[1]d,%[1]d\nZ,Probe %[1]d,%[1]d\n", price))
		check(err)
	}
}

func (f fixture) tradeOnce(random *rand.Rand, by authz.Principal) error {
	key, d := fmt.Sprint(random.Uint64()), draftOf("pad1", 1+random.Int64N(3))
	o, err := f.Place(f.ctx, by, key, d)
	if err != nil {
		return err
	}
	fmt.Println("placed", key, o.ID)
	if err := f.Book(f.ctx, supplier, key, delivery("Local", "pad1", random.Int64N(4))); err != nil {
		return err
	}
	again, err := f.Place(f.ctx, by, key, d)
	if err != nil || again.ID != o.ID {
		return fmt.Errorf("the retry of order %d gave %v, %v", o.ID, again, err)
	}
	reserved := again.Lines[0].Reserved()
	if reserved == 0 || random.IntN(4) == 0 {
		return f.apply(by, o, Cancel)
	}
	if err := f.apply(supplier, o, Ship, 1+random.Int64N(reserved)); err != nil {
		return err
	}
	if random.IntN(2) == 0 {
		return f.Billing.RecordPayment(f.ctx, supplier, drafts.NewID(time.Now()),
			billing.Payment{Customer: fmt.Sprint(by.Client), Date: "2026-01-05", Amount: "20", Reference: key})
	}
	id, err := f.Requests().Open(f.ctx, by, key+"/return",
		RequestDraft{Order: o.ID, Quantity: 1, Reason: "not_needed", Description: "Spare"}, nil)
	return errors.Join(err, f.Requests().Advance(f.ctx, supplier, key+"/credit", id, Step{Stage: Credited}))
}

// checkBooks compares stock and accounts with their movements and with the orders.
func (f fixture) checkBooks() {
	f.t.Helper()
	f.equal("0", f.count(`SELECT count(*) FROM (
		SELECT part, warehouse, sum(on_hand), sum(reserved) FROM stock_movements GROUP BY 1, 2
		EXCEPT SELECT part, warehouse, on_hand, reserved FROM stock_levels)`))
	f.equal("0", f.count(`SELECT count(*) FROM back_orders JOIN stock_levels USING (part) WHERE on_hand > reserved`))
	var reserved, shipped int64
	for _, by := range []authz.Principal{buyer, rival} {
		var open, charged int64
		for _, o := range f.allOrders(by) {
			for _, l := range o.Lines {
				reserved, shipped = reserved+l.Reserved(), shipped+l.Shipped
				open, charged = open+l.Outstanding()*l.Price, charged+l.Shipped*l.Price
			}
			if len(o.Shipments) > 0 {
				charged += o.Fee
			} else if o.State != Cancelled {
				open += o.Fee
			}
		}
		const entries = `SELECT coalesce(sum(amount), 0) FROM account_entries WHERE customer = ?`
		f.equal(fmt.Sprint(open, charged*120/100, f.account(by.Client).Balance.Hundredths),
			f.count(`SELECT coalesce(sum(net), 0) FROM billing_reservations WHERE customer = ?`, by.Client),
			f.count(entries+` AND kind = 'invoice'`, by.Client), f.count(entries, by.Client))
	}
	f.equal(fmt.Sprint(reserved, -shipped), f.count(`SELECT sum(reserved) FROM stock_levels`),
		f.count(`SELECT coalesce(sum(on_hand), 0) FROM stock_movements WHERE kind = 'shipped'`))
	f.equal("0", f.count(`SELECT count(*) FROM (SELECT 1 FROM invoices GROUP BY series HAVING count(*) <> max(sequence))`))
}

func (f fixture) allOrders(by authz.Principal) (all []*Order) {
	for filter := (Filter{}); ; {
		page, err := f.List(f.ctx, by, filter)
		f.must(err)
		if all, filter.After = append(all, page.Items...), page.Next; page.Next == "" {
			return all
		}
	}
}

// checkCatalogue checks that no import is half visible, and that each client sees only its own prices.
func (f fixture) checkCatalogue() {
	if probe, err := f.catalogue.Get(f.ctx, buyer, "A"); !errors.Is(err, store.ErrNotFound) {
		found, searchErr := f.catalogue.Search(f.ctx, buyer, parts.Query{Text: probe.Name})
		if err != nil || len(found.Items) != 2 || found.Items[1].Price != probe.Price {
			f.t.Errorf("the index finds %v for %v: %v, %v", found.Items, probe, err, searchErr)
		}
	}
	for price, users := range map[string][2]authz.Principal{"4500": {buyer, rival}, "3750": {rival, buyer}} {
		pads, err := f.catalogue.Get(f.ctx, users[0], "pad1")
		f.must(err)
		f.equal(price, pads.Net.Hundredths)
		for _, o := range f.allOrders(users[0]) {
			if o.Lines[0].Number == pads.Number {
				f.equal(price, o.Lines[0].Price)
			}
			_, err := f.Get(f.ctx, users[1], o.ID)
			f.refused(err, i18n.Raw("not_found"))
		}
	}
}
