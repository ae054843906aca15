package importer

import (
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/table"
	"github.com/milepost-log/milepost/record"
)

// When reads the time of an event as people type it: as record.When does, and
// otherwise as the cells of a file are read, in a zone. Two meanings are
// refused. Code time_form.
func When(s string, zone *time.Location) (text, precision string, err error) {
	if text, precision, err = record.When(s, zone); err == nil {
		return text, precision, nil
	}
	m, other := parseMoment(table.Trim(cleanText(s)), &dates{typed: true, thisYear: time.Now().Year()}, zone)
	if other != nil {
		return "", "", fault.New("time_form", "", other.Error()).WithHint("write it as 2026-05-04T10:12:00+02:00, 2026-05-04 10:12 or 2026-05-04")
	}
	return m.text, m.precision, nil
}

// Text returns what a program wrote in UTF-16 or a Western code page as UTF-8
// without a mark. Code import_encoding.
func Text(data []byte) ([]byte, error) {
	return table.Decode(data)
}
