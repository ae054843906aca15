package rejoin

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
)

// markerFile exists in a data directory from before the node's first start after a loss until it has caught up.
const markerFile = "rejoining"

// Mark durably records that the node of a data directory has lost its data. It creates the directory if necessary.
func Mark(dir string) error {
	const text = "This node lost its data. It deletes this file once its peers have confirmed its tree.\n"
	err := durable.MkdirAll(dir, 0o700)
	if err == nil {
		err = durable.WriteFile(filepath.Join(dir, markerFile), []byte(text), 0o600)
	}
	if err != nil {
		return fault.New("data_dir", dir, "cannot write the rejoin marker").Because(err)
	}
	return nil
}

// Marked reports whether the node of a data directory has yet to rejoin.
func Marked(dir string) (bool, error) {
	_, err := os.Stat(filepath.Join(dir, markerFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, fault.New("data_dir", dir, "cannot read the rejoin marker").Because(err)
	}
	return err == nil, nil
}

// Unmark removes the marker. The removal need not be durable, because rejoining again is harmless.
func Unmark(dir string) error {
	if err := os.Remove(filepath.Join(dir, markerFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fault.New("data_dir", dir, "cannot remove the rejoin marker").Because(err)
	}
	return nil
}
