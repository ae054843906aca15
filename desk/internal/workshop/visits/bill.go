package visits

import (
	"cmp"
	"errors"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/scalar"
)

// These limits are in hundredths. They also prevent the calculations from overflowing 64 bits.
const (
	maxHours   = 1000_00
	maxVATRate = 100_00
	maxPrice   = 1_000_000_000_00
)

// Bill is the part of a repair order that the customer pays for. It is empty if nothing is priced, or if a price is
// invalid, erased or hidden from the user.
type Bill struct {
	Items           []BillItem
	Net, VAT, Gross scalar.Amount
	VATRate         int64 // hundredths of a percent
}

// BillItem is a priced line that the customer pays for.
type BillItem struct {
	Description string
	Net         scalar.Amount // parts and labour
}

// Bill adds up the lines that the customer pays for. VAT is calculated on the sum, so it is rounded only once.
func (in Input) Bill() (bill Bill) {
	if len(in.validatePrices()) > 0 {
		return Bill{}
	}
	for _, line := range in.PricedLines() {
		if line.PriceErased {
			return Bill{}
		}
		if line.Price == "" || cmp.Or(line.Pay, Payers[0]) != Payers[0] {
			continue
		}
		sum, ok := bill.Net.Add(line.Amount())
		if !ok {
			return Bill{}
		}
		bill.Net, bill.Items = sum, append(bill.Items, BillItem{Description: line.Work, Net: line.Amount()})
	}
	bill.VATRate, _ = parseHundredths(in.VAT, maxVATRate)
	bill.VAT = scale(bill.Net, bill.VATRate, 100_00)
	bill.Gross, _ = bill.Net.Add(bill.VAT)
	return bill
}

// Percent returns the VAT rate as a message argument.
func (b Bill) Percent() i18n.Hundredths { return i18n.Hundredths(b.VATRate) }

// Total adds up the lines of all payers, before VAT. It is zero if a price is erased or the currencies differ.
func (in Input) Total() (total scalar.Amount) {
	for _, line := range in.PricedLines() {
		sum, ok := total.Add(line.Amount())
		if !ok || line.PriceErased {
			return scalar.Amount{}
		}
		total = sum
	}
	return total
}

// PricedLines returns the lines that are not empty. It adds the cost of labour to each valid price, and converts the
// price to canonical form.
func (in Input) PricedLines() []Line {
	lines := in.FilledLines()
	for i, line := range lines {
		if price, ok := in.priceOf(line); ok && !price.IsZero() {
			lines[i].Price = price.String()
		}
	}
	return lines
}

// priceOf returns the price entered for a line, plus the cost of its labour at the order's hourly rate.
func (in Input) priceOf(line Line) (scalar.Amount, bool) {
	price, ok := in.parsePrice(line.Price)
	hours, _ := parseHundredths(line.Hours, maxHours)
	if !ok || hours == 0 {
		return price, ok
	}
	rate, _ := in.parsePrice(in.Rate)
	return price.Add(scale(rate, hours, 100))
}

// parsePrice reads an optional amount.
func (in Input) parsePrice(typed string) (scalar.Amount, bool) {
	price, ok := scalar.ParseAmount(typed, in.Currency)
	if !ok || max(price.Hundredths, -price.Hundredths) > maxPrice {
		return scalar.Amount{}, typed == ""
	}
	return price, true
}

func (in Input) validatePrices() form.Errors {
	problems := form.Errors{}
	if rate, ok := in.parsePrice(in.Rate); !ok || rate.Hundredths < 0 {
		problems["rate"] = i18n.M("form.invalid_amount")
	}
	if _, ok := parseHundredths(in.VAT, maxVATRate); !ok {
		problems["vat"] = i18n.M("repair.error.vat")
	}
	for i, line := range in.Lines {
		if _, ok := parseHundredths(line.Hours, maxHours); !ok {
			problems["hours"+strconv.Itoa(i)] = i18n.M("repair.error.hours")
		}
		if price, ok := in.priceOf(line); !ok || price.Hundredths > maxPrice {
			problems["price"+strconv.Itoa(i)] = i18n.M("form.invalid_amount")
		}
	}
	return problems
}

// scale multiplies an amount by a fraction, and rounds halves away from zero.
func scale(amount scalar.Amount, numerator, denominator int64) scalar.Amount {
	product, half := amount.Hundredths*numerator, denominator/2
	if product < 0 {
		half = -half
	}
	amount.Hundredths = (product + half) / denominator
	return amount
}

// parseHundredths reads an optional number such as "1,5 h" or "20%".
func parseHundredths(typed string, limit int64) (int64, bool) {
	value, ok := scalar.ParseDecimal(cmp.Or(strings.TrimRight(typed, "h%"), "0"), 2)
	if !ok || value < 0 || value > limit {
		return 0, false
	}
	return value, true
}

// These settings store the rates of the last saved order, which are the defaults for the next order.
const (
	rateSetting = "visits.hourly_rate"
	vatSetting  = "visits.vat_rate"
)

func (d *Details) loadDefaultRates(tx *store.Tx) (err error) {
	if d.Rate, err = tx.Setting(rateSetting); err != nil {
		return err
	}
	d.VAT, err = tx.Setting(vatSetting)
	return err
}

func (d Details) saveDefaultRates(tx *store.Tx) error {
	if d.Rate+d.VAT == "" {
		return nil
	}
	return errors.Join(tx.SetSetting(rateSetting, d.Rate), tx.SetSetting(vatSetting, d.VAT))
}
