package identity

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

const (
	// minPhoneDigits excludes extensions and placeholders such as 0000.
	minPhoneDigits = 7
	// maxHits limits each lookup, because many customers may share a placeholder address or a common name.
	maxHits = 20
)

func sameName(a, b customers.Contact) bool { return search.NameKey(a.Name) == search.NameKey(b.Name) }

func sameEmail(a, b customers.Contact) bool {
	return a.Email != "" && strings.EqualFold(a.Email, b.Email)
}

// samePhone accepts the national and international forms of one number, but not two different country codes.
func samePhone(a, b customers.Contact) bool {
	short, long := significantDigits(a.Phone), significantDigits(b.Phone)
	if len(short) > len(long) {
		short, long = long, short
	}
	const maxCountryCode = 3
	return len(short) >= minPhoneDigits && len(long)-len(short) <= maxCountryCode && strings.HasSuffix(long, short)
}

func significantDigits(phone string) string {
	return strings.TrimLeft(search.Normalise(strings.ReplaceAll(phone, "(0)", "")), "0")
}

func sameAddress(a, b customers.Contact) bool { return sameEmail(a, b) || samePhone(a, b) }

// similarRecords returns the records, including merged ones, that have the same name, email address or phone number.
func similarRecords(tx *store.Tx, contact customers.Contact) (records []customers.Customer, err error) {
	var ids []int64
	for _, lookup := range []struct {
		field       search.Field
		value, name string
	}{
		{search.Email, contact.Email, contact.Name}, {search.Phone, contact.Phone, contact.Name},
		{search.Email, contact.Email, ""}, {search.Phone, contact.Phone, ""}, {search.Name, contact.Name, ""},
	} {
		if lookup.value == "" {
			continue
		}
		hits, err := search.Customers.Exact(tx, maxHits, lookup.field, lookup.value, lookup.name)
		if err != nil {
			return nil, err
		}
		ids = append(ids, hits...)
	}
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		record, err := customers.Record(tx, id)
		if err != nil {
			return nil, err
		}
		if sameName(record.Contact, contact) || sameAddress(record.Contact, contact) {
			records = append(records, record)
		}
	}
	return records, nil
}
