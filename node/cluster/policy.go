package cluster

import (
	"bytes"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/verify"
)

// ReadPolicy reads a trust policy from a file.
func ReadPolicy(path string) (*verify.Policy, error) {
	text, err := files.Read(path, verify.MaxPolicy)
	if err != nil {
		return nil, err
	}
	p, err := verify.ParsePolicy(text)
	if err != nil {
		hint := fault.Hint(err)
		switch {
		case bytes.Contains(text, []byte(`"milepost/proof@v1"`)):
			hint = "this is a proof file; check whether the two files were swapped"
		case bytes.Contains(text, []byte("\r\n")):
			hint = "an editor or mail client changed the line endings; obtain an unmodified copy"
		}
		return nil, fault.New(fault.Code(err), path, err.Error()).WithHint(hint)
	}
	return p, nil
}
