package billing

import (
	"errors"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl"
	"github.com/milepost-log/milepost/internal/scalar"
)

const (
	defaultPaymentDays = 30
	warningPercent     = 80 // share of the spending limit at which a client is warned
)

// Account is the state of a customer's account.
type Account struct {
	Customer   int64
	Erased     bool // the customer has been erased, and only the accounting records remain
	Seller     Seller
	Terms      Terms
	Balance    scalar.Amount // owed by the customer; negative if in credit
	OpenOrders scalar.Amount // value of the orders not yet invoiced, including VAT
}

// Available returns the amount that the customer may still order, or the zero value if there is no limit.
func (a Account) Available() scalar.Amount {
	if a.Terms.Limit == nil {
		return scalar.Amount{}
	}
	return a.Seller.Amount(max(*a.Terms.Limit-a.committed(), 0))
}

// NearLimit reports whether the customer should be warned about the spending limit.
func (a Account) NearLimit() bool {
	return a.Terms.Limit != nil && a.committed()*100 >= *a.Terms.Limit*warningPercent
}

func (a Account) committed() int64 { return a.Balance.Hundredths + a.OpenOrders.Hundredths }

func (a Account) rate() int64 {
	if a.Terms.Category != ubl.StandardRate {
		return 0
	}
	return a.Seller.Rate
}

// AccountOf returns a customer's account, or store.ErrNotFound.
func AccountOf(tx *store.Tx, customer int64) (Account, error) {
	seller, err := loadSeller(tx)
	if err != nil {
		return Account{}, err
	}
	a := Account{Customer: customer, Seller: seller}
	a.Terms.Category, a.Terms.PaymentDays, a.Terms.Country = ubl.StandardRate, defaultPaymentDays, seller.Country
	err = tx.Get(`SELECT name, terms FROM customers LEFT JOIN billing_terms ON customer = id WHERE id = ?`, customer).
		Scan(&a.Terms.Name, store.JSON(&a.Terms))
	if a.Erased = errors.Is(err, store.ErrNotFound); err != nil && !a.Erased {
		return Account{}, err
	}
	balance, err := store.Value[int64](tx, selectBalance, customer)
	if err != nil && (a.Erased || !errors.Is(err, store.ErrNotFound)) {
		return Account{}, err
	}
	net, err := store.Value[int64](tx,
		`SELECT coalesce(sum(net), 0) FROM billing_reservations WHERE customer = ?`, customer)
	a.Balance, a.OpenOrders = seller.Amount(balance), seller.Amount(net+vatOn(net, a.rate()))
	return a, err
}

// Parties returns the seller and the buyer for a customer's UBL documents.
func Parties(tx *store.Tx, customer int64) (seller, buyer ubl.Party, err error) {
	a, err := AccountOf(tx, customer)
	if err == nil && a.Seller.Revision == 0 {
		err = errNoSeller
	}
	return a.Seller.Party, a.Terms.Party, err
}

// Reserve counts the uninvoiced part of an order against the customer's spending limit. The amount excludes VAT and
// replaces the order's previous reservation. An amount of zero releases the reservation. An increase that would
// exceed the limit is refused.
func (s *Service) Reserve(tx *store.Tx, customer int64, source string, net scalar.Amount) error {
	if !inRange(net.Hundredths) {
		return errTooLarge
	}
	before, err := AccountOf(tx, customer)
	if err != nil {
		return err
	}
	if net.Hundredths > 0 && before.Seller.Revision > 0 && net.Currency != before.Seller.Currency {
		return refusal(i18n.M("billing.wrong_currency", "currency", before.Seller.Currency))
	}
	if err := setReservation(tx, customer, source, net.Hundredths); err != nil {
		return err
	}
	after, err := AccountOf(tx, customer)
	if err != nil {
		return err
	}
	if limit := after.Terms.Limit; limit != nil && after.committed() > max(*limit, before.committed()) {
		return refusal(i18n.M("billing.over_limit", "available", before.Available()))
	}
	if !inRange(after.OpenOrders.Hundredths) {
		return errTooLarge
	}
	return s.warnOfLimit(tx, customer)
}

func setReservation(tx *store.Tx, customer int64, source string, net int64) error {
	if net <= 0 {
		return tx.Exec(`DELETE FROM billing_reservations WHERE customer = ? AND source = ?`, customer, source)
	}
	return tx.Exec(`INSERT INTO billing_reservations (customer, source, net) VALUES (?, ?, ?)
		ON CONFLICT (customer, source) DO UPDATE SET net = excluded.net`, customer, source, net)
}

// warnOfLimit notifies a client each time the account rises to warningPercent of its spending limit.
func (s *Service) warnOfLimit(tx *store.Tx, customer int64) error {
	a, err := AccountOf(tx, customer)
	if err != nil {
		return err
	}
	event := notify.Event{
		Client: customer, Kind: notify.Business, Topic: "spending limit", State: strconv.FormatBool(a.NearLimit()),
		Path: "/billing", Permission: authz.ViewInvoices,
	}
	if a.NearLimit() {
		event.Message = i18n.M("billing.near_limit", "available", a.Available())
	}
	return s.Notify(tx, event)
}
