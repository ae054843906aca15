package workshop_test

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/trade/billing/billingtest"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
)

// modelJob is a job as the test believes it to be. Amounts are whole euros before VAT.
type modelJob struct {
	name, pay string
	price     int64
	limit     int64 // the approved or overridden price; 0 if there is none
	declined  bool
	waived    bool
}

func (j *modelJob) billed() bool    { return j.pay == "customer" && !j.declined }
func (j *modelJob) undecided() bool { return j.billed() && !j.waived && j.price > j.limit }

type modelOrder struct {
	path                   string
	customer               int64
	jobs                   []*modelJob
	arrived, asked, closed bool
	invoiced               int64 // net total of the invoice in force
}

func (o *modelOrder) total() (net int64) {
	for _, job := range o.jobs {
		if job.billed() {
			net += job.price
		}
	}
	return net
}

func (o *modelOrder) undecided() bool { return slices.ContainsFunc(o.jobs, (*modelJob).undecided) }

// orderMachine runs one vehicle's orders through the pages, beside an independent model.
type orderMachine struct {
	*garage
	owner    int64
	orders   []*modelOrder
	arrivals int
	names    *int
}

func (m *orderMachine) pick(t *rapid.T, suits func(*modelOrder) bool) *modelOrder {
	suitable := slices.DeleteFunc(slices.Clone(m.orders), func(o *modelOrder) bool { return !suits(o) })
	if len(suitable) == 0 {
		t.Skip("no such order")
	}
	return suitable[rapid.IntRange(0, len(suitable)-1).Draw(t, "order")]
}

func (m *orderMachine) newJob(t *rapid.T, o *modelOrder, form url.Values, row int) {
	*m.names++
	job := &modelJob{
		name: fmt.Sprintf("Task %c%c", 'a'+*m.names/26%26, 'a'+*m.names%26), price: rapid.Int64Range(1, 500).Draw(t, "price"),
		pay: rapid.SampledFrom([]string{"customer", "customer", "warranty"}).Draw(t, "payer"),
	}
	o.jobs = append(o.jobs, job)
	desktest.Set(form, fmt.Sprint("work", row), job.name, fmt.Sprint("price", row), fmt.Sprint(job.price),
		fmt.Sprint("pay", row), job.pay)
}

func (m *orderMachine) book(t *rapid.T) {
	if slices.ContainsFunc(m.orders, func(o *modelOrder) bool { return !o.arrived }) {
		t.Skip("the vehicle is booked")
	}
	o, form := &modelOrder{customer: m.owner}, m.ada.NewVisit(m.vin, "", "do", "book", "expected", "2099-03-02")
	m.newJob(t, o, form, 0)
	o.path, m.orders = m.ada.SaveVisit(form).Path, append(m.orders, o)
}

// arrive lets two people check the same booking in.
func (m *orderMachine) arrive(t *rapid.T) {
	o := m.pick(t, func(o *modelOrder) bool { return !o.arrived })
	o.arrived, m.arrivals = true, m.arrivals+1
	km := fmt.Sprint(1000 + 10*m.arrivals)
	first, second := editForm(m.ada, o.path, "km", km), editForm(m.mechanic, o.path, "km", km)
	m.ada.SaveVisit(first)
	m.mechanic.SaveVisit(second)
}

// edit changes a price on one page, while each of two pages adds a job.
func (m *orderMachine) edit(t *rapid.T) {
	o := m.pick(t, func(o *modelOrder) bool { return o.arrived && !o.closed && len(o.jobs) < 4 })
	first, second, count := editForm(m.ada, o.path), editForm(m.ada, o.path), len(o.jobs)
	row := rapid.IntRange(0, count-1).Draw(t, "job")
	o.jobs[row].price = rapid.Int64Range(1, 500).Draw(t, "price")
	first.Set(fmt.Sprint("price", row), fmt.Sprint(o.jobs[row].price))
	for _, form := range []url.Values{first, second} {
		m.newJob(t, o, form, count)
		m.ada.SaveVisit(form)
	}
}

func (m *orderMachine) decide(t *rapid.T) {
	o := m.pick(t, (*modelOrder).undecided)
	fields := []string{"channel", "phone", "note", "Agreed"}
	for row, job := range o.jobs {
		if !job.undecided() {
			continue
		}
		verdicts := []string{"approved", "overridden", "declined"}
		if o.closed {
			verdicts = verdicts[:2]
		}
		verdict := rapid.SampledFrom(verdicts).Draw(t, "verdict")
		job.limit, job.declined, o.asked = job.price, verdict == "declined", o.asked || verdict != "overridden"
		fields = append(fields, m.verdict(o.path, row), verdict)
	}
	m.record(o.path, fields...).WantStatus(http.StatusOK)
}

func (m *orderMachine) sell(*rapid.T) {
	name := fmt.Sprint("Buyer ", strings.Repeat("i", len(m.orders)+1), m.owner)
	if registered, _ := m.Customers.OfVehicle(context.Background(), m.ada.Principal, m.vin); registered.Customer.Name != name {
		desktest.Must(m.t, m.Customers.Register(context.Background(), m.ada.Principal,
			customers.CheckIn{VIN: m.vin, Name: name}, registered.Revision))
	}
	registered, err := m.Customers.OfVehicle(context.Background(), m.ada.Principal, m.vin)
	desktest.Must(m.t, err)
	m.owner = registered.Customer.ID
	billingtest.Configure(m.t, m.DB, m.owner)
}

func (m *orderMachine) close(t *rapid.T) {
	o := m.pick(t, func(o *modelOrder) bool {
		return o.arrived && !o.closed && slices.ContainsFunc(o.jobs, func(j *modelJob) bool { return !j.declined })
	})
	m.mechanic.Post(o.path+"/finish", editForm(m.mechanic, o.path))
	if o.closed = !o.asked || !o.undecided(); o.closed != (m.order(o.path).Work() != nil) {
		m.t.Fatalf("the order should be closed: %v", o.closed)
	}
	for _, job := range o.jobs {
		job.waived = o.closed && job.undecided()
	}
}

func (m *orderMachine) amendJob(t *rapid.T) {
	o := m.pick(t, func(o *modelOrder) bool { return o.closed })
	row := rapid.IntRange(0, len(o.jobs)-1).Draw(t, "job")
	job := o.jobs[row]
	if job.price = job.price%500 + rapid.Int64Range(1, 200).Draw(t, "increase"); rapid.Bool().Draw(t, "refused") {
		job.pay = "customer"
	}
	m.amend(o.path, fmt.Sprint("price", row), fmt.Sprint(job.price), fmt.Sprint("pay", row), job.pay, "notes",
		fmt.Sprint(m.order(o.path).Revision)).
		WantStatus(http.StatusOK)
}

func (m *orderMachine) bill(t *rapid.T) {
	o := m.pick(t, func(o *modelOrder) bool { return o.arrived })
	m.ada.Post(o.path+"/invoice", desktest.Set(nil, "do", "invoice", "version", fmt.Sprint(m.order(o.path).BillVersion)))
	if o.closed && !o.undecided() {
		o.invoiced = o.total()
	}
}

// checkAccounts verifies that each customer owes exactly the jobs that could be billed to that customer.
func (m *orderMachine) checkAccounts(*rapid.T) {
	owed := map[int64]int64{m.owner: 0}
	for _, o := range m.orders {
		owed[o.customer] += o.invoiced * 120
	}
	for customer, want := range owed {
		statement, err := m.Billing.Statement(context.Background(), m.ada.Principal, customer, "")
		if err != nil || statement.Balance.Hundredths != want {
			m.t.Fatalf("customer %d owes %v (%v), want %d", customer, statement.Balance, err, want)
		}
	}
}

func (m *orderMachine) checkLog() {
	var got, want []string
	for _, o := range m.orders {
		for _, job := range o.jobs {
			if o.closed && !job.declined {
				want = append(want, job.name+"/"+job.pay)
			}
		}
	}
	if m.arrivals == 0 {
		return
	}
	for _, visit := range m.inForce(m.vin, rectype.ServiceVisit) {
		for _, line := range recbody.LinesOf(visit.Body) {
			got = append(got, line.Correction+"/"+line.Pay)
		}
	}
	slices.Sort(got)
	if slices.Sort(want); !slices.Equal(got, want) {
		m.t.Fatalf("the log has the work %q, want %q", got, want)
	}
	if readings := m.inForce(m.vin, rectype.OdometerReading); len(readings) != m.arrivals {
		m.t.Fatalf("%d arrivals logged %d readings", m.arrivals, len(readings))
	}
}

func TestEachJobIsBilledOnceWithinItsApproval(t *testing.T) {
	t.Parallel()
	g, vehicles, names := openGarage(t), 1, 0
	run := rapid.Custom(func(t *rapid.T) *orderMachine {
		vehicles++
		g.Cluster.Advance(24 * time.Hour)
		g.ada.SignIn()
		g.mechanic.SignIn()
		m := &orderMachine{garage: new(*g), names: &names}
		m.vin = desktest.VIN(vehicles)
		m.sell(t)
		m.book(t)
		m.arrive(t)
		t.Repeat(map[string]func(*rapid.T){
			"book": m.book, "arrive": m.arrive, "edit": m.edit, "decide": m.decide, "sell": m.sell, "close": m.close,
			"amend": m.amendJob, "bill": m.bill, "": m.checkAccounts,
		})
		m.checkLog()
		return m
	})
	// Each seed is one vehicle's life. Shrinking is not possible, because the desk retains its state between runs.
	var invoiced int64
	for seed := range 10 {
		for _, o := range run.Example(seed).orders {
			invoiced += o.invoiced
		}
	}
	if invoiced == 0 {
		t.Error("no run reached an invoice")
	}
}
