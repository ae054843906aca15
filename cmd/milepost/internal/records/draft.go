package records

import (
	"fmt"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/record"
)

// readDraft reads an unsigned record.
func readDraft(path string) (*record.Record, error) {
	text, err := files.Read(path, record.MaxBytes)
	if err != nil {
		return nil, err
	}
	r, err := record.OpenDraft(string(text))
	if err != nil {
		hint := fault.Hint(err)
		if hint == "" {
			hint = "create a draft with `milepost record new`"
		}
		return nil, fault.New(fault.Code(err), path, err.Error()).WithHint(hint)
	}
	return r, nil
}

// nameRecord returns a short, human-readable description of a record.
func nameRecord(r *record.Record) string {
	return fmt.Sprintf("%s by %s of %s, id %s", r.Type, r.Author, r.EventTime.Format("2006-01-02"), r.ID)
}
