package billing

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/currency"
	"golang.org/x/text/language"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/ubl"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record/importer/zones"
)

const (
	sellerSetting = "billing.seller"
	maxField      = 120 // maximum length of a field, in characters
)

var errNoSeller = refusal(i18n.M("billing.no_seller"))

// Seller holds the invoicing details of the member that hosts the desk. Revision is 0 until the details are first
// saved.
type Seller struct {
	Revision int64 `json:"revision"`
	ubl.Party
	Currency string `json:"currency"`
	Rate     int64  `json:"rate"` // standard VAT rate in hundredths of a per cent
	IBAN     string `json:"iban,omitempty"`
	Footer   string `json:"footer,omitempty"` // legal notices for every document
	Zone     string `json:"zone"`             // time zone in which documents are dated

	RetentionYears int64 `json:"retention_years,omitempty"` // 0 selects the default; see Retention
}

// Amount converts a number of hundredths to an amount in the seller's currency.
func (s Seller) Amount(hundredths int64) scalar.Amount {
	return scalar.Amount{Hundredths: hundredths, Currency: s.Currency}
}

func (s Seller) localTime(t time.Time) time.Time {
	if zone, err := zones.Load(s.Zone); err == nil {
		return t.In(zone)
	}
	return t.UTC()
}

func (s Seller) today(now time.Time) string { return s.localTime(now).Format(time.DateOnly) }

// Terms holds a customer's billing details. Revision is 0 until the details are first saved.
type Terms struct {
	Revision int64 `json:"revision"`
	ubl.Party
	Category    ubl.VATCategory `json:"category"`
	PaymentDays int64           `json:"payment_days"`
	Limit       *int64          `json:"limit,omitempty"` // spending limit including VAT; nil for none
}

// Categories lists the VAT treatments that a customer can have.
var Categories = []ubl.VATCategory{ubl.StandardRate, ubl.IntraCommunity, ubl.ReverseCharge, ubl.Export}

func loadSeller(tx *store.Tx) (seller Seller, err error) {
	err = tx.Get(`SELECT (SELECT value FROM settings WHERE name = ?)`, sellerSetting).Scan(store.JSON(&seller))
	return seller, err
}

// StandardRate returns the seller's standard VAT rate, or 0 until it is set.
func StandardRate(tx *store.Tx) (int64, error) {
	seller, err := loadSeller(tx)
	return seller.Rate, err
}

// Seller returns the invoicing details of the member that hosts the desk.
func (s *Service) Seller(ctx context.Context, by authz.Principal) (Seller, error) {
	if err := by.Require(authz.ManageBilling); err != nil {
		return Seller{}, err
	}
	return store.Read(ctx, s.DB, loadSeller)
}

// SaveSeller replaces the seller's details, provided that seller.Revision is current. Documents that have already
// been issued do not change.
func (s *Service) SaveSeller(ctx context.Context, by authz.Principal, seller Seller) error {
	return s.update(ctx, by, ConfigureBilling, func(tx *store.Tx) error {
		if err := seller.normalise().Err(); err != nil {
			return err
		}
		stored, err := loadSeller(tx)
		if err != nil {
			return err
		}
		if stored.Revision != seller.Revision {
			return store.ErrConflict
		}
		inUse, err := store.Value[bool](tx,
			`SELECT EXISTS (SELECT 1 FROM account_entries) OR EXISTS (SELECT 1 FROM billing_reservations)`)
		if err != nil {
			return err
		}
		if inUse && stored.Revision > 0 && stored.Currency != seller.Currency {
			return form.Errors{"currency": i18n.M("billing.wrong_currency", "currency", stored.Currency)}
		}
		priced, err := store.Value[string](tx, `SELECT coalesce(max(currency), '') FROM catalogue_versions`)
		if err != nil || priced != "" && priced != seller.Currency && stored.Currency != seller.Currency {
			return cmp.Or(err, fieldError("currency", i18n.M("billing.wrong_currency", "currency", priced)))
		}
		seller.Revision++
		text, err := json.Marshal(seller)
		return errors.Join(err, tx.SetSetting(sellerSetting, string(text)),
			audit.Record(tx, audit.Event{Account: by.Account, Action: "billing.configured"}))
	})
}

// SaveTerms replaces a customer's details, provided that terms.Revision is current. The spending limit stays
// unchanged unless the user may configure billing.
func (s *Service) SaveTerms(ctx context.Context, by authz.Principal, customer int64, terms Terms) error {
	return s.update(ctx, by, authz.ManageBilling, func(tx *store.Tx) error {
		current, err := AccountOf(tx, customer)
		switch {
		case err != nil:
			return err
		case current.Erased:
			return store.ErrNotFound
		case current.Seller.Revision == 0:
			return errNoSeller
		case current.Terms.Revision != terms.Revision:
			return store.ErrConflict
		case !by.Can(ConfigureBilling):
			terms.Limit = current.Terms.Limit
		}
		if err := terms.normalise().Err(); err != nil {
			return err
		}
		terms.Revision++
		return errors.Join(
			tx.Exec(`INSERT INTO billing_terms (customer, terms) VALUES (?, ?)
				ON CONFLICT (customer) DO UPDATE SET terms = excluded.terms`, customer, store.JSON(&terms)),
			audit.Record(tx, audit.Event{Account: by.Account, Action: "billing.terms", Subject: customerSubject(customer)}),
			s.warnOfLimit(tx, customer),
		)
	})
}

func (s *Seller) normalise() form.Errors {
	const maxFooter = 1000
	errs := normaliseParty(&s.Party, true)
	s.Currency, s.IBAN, s.Footer = compact(s.Currency), compact(s.IBAN), tidy(s.Footer)
	if _, err := currency.ParseISO(s.Currency); err != nil {
		errs["currency"] = i18n.M("billing.bad_currency")
	}
	if s.Rate <= 0 || s.Rate >= hundredPercent {
		errs["rate"] = i18n.M("billing.bad_rate")
	}
	if s.RetentionYears < 0 || s.RetentionYears > maxRetentionYears {
		errs["retention"] = i18n.M("flows.error.range", "limit", maxRetentionYears)
	}
	if s.IBAN != "" && !validIBAN(s.IBAN) {
		errs["iban"] = i18n.M("billing.bad_iban")
	}
	if utf8.RuneCountInString(s.Footer) > maxFooter {
		errs["footer"] = i18n.M("form.too_long", "limit", maxFooter)
	}
	return errs
}

func (t *Terms) normalise() form.Errors {
	const maxPaymentDays = 365
	errs := normaliseParty(&t.Party, t.Category == ubl.IntraCommunity || t.Category == ubl.ReverseCharge)
	if !slices.Contains(Categories, t.Category) {
		errs["category"] = i18n.M("form.required")
	}
	if t.PaymentDays < 0 || t.PaymentDays > maxPaymentDays {
		errs["days"] = i18n.M("billing.bad_number", "limit", maxPaymentDays)
	}
	if t.Limit != nil && (*t.Limit < 0 || *t.Limit > maxAmount) {
		errs["limit"] = i18n.M("billing.bad_amount")
	}
	return errs
}

func normaliseParty(p *ubl.Party, needsVATID bool) form.Errors {
	errs := form.Errors{}
	texts := map[string]*string{"name": &p.Name, "street": &p.Street, "postcode": &p.Postcode, "city": &p.City}
	for field, text := range texts {
		if *text = tidy(*text); *text == "" && field != "postcode" {
			errs[field] = i18n.M("form.required")
		} else if utf8.RuneCountInString(*text) > maxField {
			errs[field] = i18n.M("form.too_long", "limit", maxField)
		}
	}
	p.Country, p.VATID = compact(p.Country), compact(p.VATID)
	if !validCountry(p.Country) {
		errs["country"] = i18n.M("billing.bad_country")
	}
	if (needsVATID || p.VATID != "") && !validVATID(p.VATID) {
		errs["vat_id"] = i18n.M("billing.bad_vat_id")
	}
	return errs
}

// tidy reduces white space and control characters to single spaces.
func tidy(text string) string {
	return strings.Join(strings.FieldsFunc(strings.ToValidUTF8(text, ""), func(r rune) bool {
		return unicode.IsSpace(r) || unicode.IsControl(r)
	}), " ")
}

var (
	separators   = strings.NewReplacer(" ", "", ".", "", "-", "")
	vatIDPattern = regexp.MustCompile(`^[A-Z]{2}[A-Z0-9+*]{2,18}$`)
	ibanPattern  = regexp.MustCompile(`^[A-Z]{2}\d\d[A-Z0-9]{11,30}$`)
)

// compact returns a code in upper case without separators.
func compact(code string) string { return strings.ToUpper(separators.Replace(tidy(code))) }

func validCountry(code string) bool {
	region, err := language.ParseRegion(code)
	return err == nil && region.IsCountry() && region.M49() != 0 && region.Canonicalize().String() == code
}

// validVATID checks only the format of a VAT number. Greece and Northern Ireland have prefixes that are not country
// codes.
func validVATID(id string) bool {
	return vatIDPattern.MatchString(id) && (validCountry(id[:2]) || id[:2] == "EL" || id[:2] == "XI")
}

// validIBAN checks an IBAN's format and its ISO 7064 check digits.
func validIBAN(iban string) bool {
	if !ibanPattern.MatchString(iban) {
		return false
	}
	var remainder rune
	for _, character := range iban[4:] + iban[:4] {
		if character >= 'A' {
			remainder = (remainder*100 + character - 'A' + 10) % 97
		} else {
			remainder = (remainder*10 + character - '0') % 97
		}
	}
	return remainder == 1
}
