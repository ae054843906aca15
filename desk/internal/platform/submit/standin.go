package submit

import (
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// citeStandIns makes an entry cite a stand-in for each of this desk's readings of version 2.
func (w *Writer) citeStandIns(entry Entry) (Entry, error) {
	definition := record.Lookup(entry.Type)
	if definition == nil {
		return entry, record.ErrUnknownType(entry.Type)
	}
	for _, field := range effective.CitedReadings(definition, entry.Body) {
		note, err := store.Value[[]byte](w.Tx, `SELECT note FROM records WHERE leaf = ? AND type = ?`,
			entry.Body.Get(field).Str, rectype.OdometerReading2)
		if errors.Is(err, store.ErrNotFound) {
			continue
		} else if err != nil {
			return entry, err
		}
		leaf, err := w.standIn(entry, note)
		if err != nil {
			return entry, err
		}
		entry.Body = entry.Body.With(field, jcs.Text(leaf))
	}
	return entry, nil
}

// standIn returns the leaf hash of a stand-in for a signed reading. It signs one unless the desk has done so before.
func (w *Writer) standIn(citing Entry, readingNote []byte) (string, error) {
	reading, err := record.Open(readingNote)
	if err != nil {
		return "", err
	}
	leaf := verify.Hex(reading.Hash)
	earlier, err := store.All(w.Tx, scan, selectRecords+` WHERE r.vehicle = ? AND r.type = ? AND r.state <> 'refused'`,
		citing.Vehicle, rectype.OdometerReading)
	if err != nil {
		return "", err
	}
	for _, r := range earlier {
		if standsFor(r.Note) == leaf {
			return r.Leaf, nil
		}
	}
	d := effective.StandIn(record.Draft{}, reading.Body, leaf)
	signed, err := w.Sign(Entry{Type: d.Type, Vehicle: citing.Vehicle, Body: d.Body, Refs: []string{leaf}, Day: citing.Day})
	return signed.Leaf, err
}

// standsFor returns the leaf hash of the reading that a signed note stands in for, or "".
func standsFor(note []byte) string {
	r, err := record.Open(note)
	if err != nil {
		return ""
	}
	return effective.StandsFor(r)
}
