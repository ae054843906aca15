package customers

import (
	"net/mail"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
)

// Length limits, in characters.
const (
	maxName  = 120
	maxPlate = 16
)

// Contact holds a customer's personal data.
type Contact struct {
	Name  string
	Phone string
	Email string
}

// tidy collapses white space and removes invisible characters, which often accompany pasted text.
func tidy(text string) string {
	visible := strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Bidi_Control, r) || unicode.IsControl(r) && !unicode.IsSpace(r) {
			return -1
		}
		return r
	}, text)
	return strings.Join(strings.Fields(visible), " ")
}

func (c Contact) tidy() Contact {
	return Contact{Name: tidy(c.Name), Phone: tidy(c.Phone), Email: tidy(c.Email)}
}

// validate checks normalised contact details. It reports errors for the "customer", "phone" and "email" fields.
func (c Contact) validate() form.Errors {
	errs := form.Errors{}
	if search.Normalise(c.Name) == "" || utf8.RuneCountInString(c.Name) > maxName {
		errs["customer"] = i18n.M("customer.invalid_name", "limit", maxName)
	}
	if c.Phone != "" && !form.IsPhone(c.Phone) {
		errs["phone"] = i18n.M("customer.invalid_phone")
	}
	if c.Email != "" {
		if address, err := mail.ParseAddress(c.Email); err != nil || address.Address != c.Email || len(c.Email) > maxName {
			errs["email"] = i18n.M("customer.invalid_email")
		}
	}
	return errs
}

func (c Contact) sameName(other Contact) bool {
	return search.Normalise(c.Name) == search.Normalise(other.Name)
}

// validPlate accepts the plates of any country, and the empty string.
func validPlate(plate string) bool {
	invalid := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune(" -.·", r)
	}
	return utf8.RuneCountInString(plate) <= maxPlate && !strings.ContainsFunc(plate, invalid)
}
