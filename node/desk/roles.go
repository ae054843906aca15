package desk

import (
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
)

// Role is what an account may do at the desk: routes.go says where, sends what it
// enters in cases. Who decides there needs a role on the log too.
type Role string

// The roles.
const (
	Administrator Role = "administrator"
	Reception     Role = "reception"
	Workshop      Role = "workshop"
	Support       Role = "support"
	Arbitrator    Role = "arbitrator"
	Financier     Role = "financier"
	Customer      Role = "customer"
	Reader        Role = "reader"
)

// Roles are the roles in the order in which they are offered.
var Roles = []Role{Reception, Workshop, Support, Arbitrator, Financier, Customer, Reader, Administrator}

// Means says what a role is for.
func (r Role) Means() string {
	return map[Role]string{
		Administrator: "does everything, and looks after accounts",
		Reception:     "takes cars in, makes claims, and sees prices",
		Workshop:      "takes cars in, and sees no prices",
		Support:       "decides corrections, claims and parts for a maker",
		Arbitrator:    "decides disputes and appeals",
		Financier:     "pays and credits",
		Customer:      "sees the cars that you name, and enters nothing",
		Reader:        "finds and reads cars, and enters nothing",
	}[r]
}

// OnTheLog is the role that an account needs on the log too, "" for none.
func (r Role) OnTheLog() string {
	if r == Support || r == Arbitrator || r == Financier {
		return string(r)
	}
	return ""
}

// papers and words may come from everybody who handles cases.
var talks = []string{"case.evidence/1", "case.message/1"}

// sends are the records that a role enters in cases. An administrator enters all.
var sends = map[Role][]string{
	Reception: append([]string{"case.withdrawn/1", "warranty.claim/1", "warranty.job_report/1", "warranty.payment_requested/1", "warranty.appealed/1",
		"correction.requested/1", "dispute.opened/1", "dispute.answered/1", "dispute.appealed/1", "part.order/1", "part.return/1"}, talks...),
	Workshop: append([]string{"warranty.job_report/1"}, talks...),
	Support: append([]string{"correction.decided/1", "record.reattributed/1", "warranty.status/1", "warranty.assessed/1", "warranty.appeal_decided/1", "part.order/1", "part.return/1",
		"dispute.answered/1"}, talks...),
	Arbitrator: append([]string{"correction.decided/1", "record.reattributed/1", "warranty.status/1", "warranty.appeal_decided/1", "dispute.decided/1",
		"dispute.appeal_decided/1"}, talks...),
	Financier: append([]string{"warranty.paid/1", "part.return/1"}, talks...),
}

// sends reports whether an account may enter a record of a type in a case.
func (a *Account) sends(typ string) bool {
	return a.Role == Administrator || slices.Contains(sends[a.Role], typ)
}

// enters reports whether an account takes cars in.
func (a *Account) enters() bool { return slices.Contains(enters, a.Role) }

// prices reports whether an account sees what things cost.
func (a *Account) prices() bool { return a.Role != Workshop && a.Role != Customer }

// sees reports whether an account may see a car, given by what stands in its address.
func (a *Account) sees(vin string) bool {
	subject, err := vehicleOf(vin)
	return a.Role != Customer || err == nil && slices.Contains(a.Cars, strings.TrimPrefix(subject, record.VehicleSubject("")))
}

// approves checks an amount against the account's limit. known is false where not all
// amounts are shown to this desk.
func (a *Account) approves(amount money, known bool) error {
	limit, ok := parseMoney(a.Limit)
	if !ok {
		return nil
	}
	if known && (amount == money{} || amount.Currency == limit.Currency && amount.Hundredths <= limit.Hundredths) {
		return nil
	}
	says := "You approve up to " + limit.String() + ", and this is " + amount.String() + "."
	if !known {
		says = "You approve up to " + limit.String() + ", and not all amounts are shown here."
	}
	return fault.New("field", "", says).WithHint("Whoever has no limit, or a higher one, decides this.")
}

// mostMoney keeps sums of amounts from running over, in hundredths.
const mostMoney = 1e15

// parseMoney reads an amount such as 312.40 EUR; ok is false if there is none.
func parseMoney(text string) (m money, ok bool) {
	text, err := importer.ParseAmount(text) // other programs write 900 EUR too
	if err != nil {
		return money{}, false
	}
	amount, currency, _ := strings.Cut(text, " ")
	n, err := strconv.ParseInt(strings.Replace(amount, ".", "", 1), 10, 64)
	return money{n, currency}, err == nil && currency != "" && -mostMoney < n && n < mostMoney
}

// priceOf reads a price as people type it, in a currency if none is named. A discount is
// below nothing.
func priceOf(text, currency string) (string, error) {
	if strings.TrimSpace(text) == "" {
		return "", nil
	}
	amount, err := importer.ParseAmount(text)
	if err != nil {
		amount, err = importer.ParseAmount(text + " " + currency)
	}
	if _, ok := parseMoney(amount); err != nil || !ok {
		return "", fault.New("field", "", "An amount such as 312.40.")
	}
	return amount, nil
}

// typedMoney is priceOf for what somebody claims, pays or approves: never below nothing.
func typedMoney(text, currency string) (string, error) {
	amount, err := priceOf(text, currency)
	if strings.HasPrefix(amount, "-") {
		return "", fault.New("field", "", "An amount such as 312.40.")
	}
	return amount, err
}

// scope reads up to what an account may approve, and which cars it sees.
func (d *Desk) scope(c *call, role Role) (limit string, cars []string, bad wrong) {
	bad = wrong{}
	limit, err := typedMoney(c.r.FormValue("limit"), d.currency(c.r.Context()))
	if err != nil {
		bad["limit"] = "An amount such as 500, or none."
	}
	for _, typed := range strings.FieldsFunc(c.r.FormValue("cars"), func(r rune) bool { return r == ',' || r == '\n' || r == ';' }) {
		if strings.TrimSpace(typed) == "" {
			continue
		}
		subject, verr := vehicleOf(typed)
		if verr != nil {
			bad["cars"] = "Whole VINs, parted by commas. " + sentence(verr.Error())
		}
		cars = append(cars, strings.TrimPrefix(subject, record.VehicleSubject("")))
	}
	if role == Customer && len(cars) == 0 {
		bad["cars"] = "The VINs of the customer’s cars."
	}
	return limit, cars, bad
}
