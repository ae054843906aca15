package vehiclelist

import (
	"bytes"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
)

// ReadFile reads the list in a file; see Read. An empty list is an error.
func ReadFile(path, labelColumn string) ([]Item, error) {
	data, err := files.Read(path, MaxBytes)
	if err != nil {
		return nil, err
	}
	items, err := Read(bytes.NewReader(data), labelColumn)
	if err != nil {
		return nil, fault.New(fault.Code(err), path, err.Error()).WithHint(fault.Hint(err))
	}
	if len(items) == 0 {
		return nil, fault.New("usage", path, "the file lists no VIN").
			WithHint("list one vehicle per line, as LABEL=VIN or a VIN alone, or use a table with a VIN column")
	}
	return items, nil
}
