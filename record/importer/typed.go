package importer

import (
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/internal/table"
	"github.com/milepost-log/milepost/record"
)

// When parses an event time entered by a user. It accepts the formats of record.When and the formats allowed in
// imported files. An invalid or ambiguous time gives the error code time_form.
func When(s string, zone *time.Location) (text, precision string, err error) {
	if text, precision, err = record.When(s, zone); err == nil {
		return text, precision, nil
	}
	m, other := parseMoment(table.Trim(cleanText(s)), &dates{typed: true, thisYear: time.Now().Year()}, zone)
	if other != nil {
		return "", "", fault.New("time_form", "", other.Error()).
			WithHint("write it as 2026-05-04T10:12:00+02:00, 2026-05-04 10:12 or 2026-05-04")
	}
	return m.text, m.precision, nil
}

// ParseAmount converts an amount that a user entered, such as "120,50 EUR" or "€120.5", to the canonical form
// "120.50 EUR" that openings use.
func ParseAmount(s string) (string, error) {
	amount, err := scalar.ReadAmount(s, "")
	if err != nil {
		return "", err
	}
	return amount.String(), nil
}

// Text converts UTF-16 or Windows-1252 text to UTF-8 without a byte order mark. It fails with import_encoding if the
// encoding cannot be determined.
func Text(data []byte) ([]byte, error) {
	return table.Decode(data)
}
