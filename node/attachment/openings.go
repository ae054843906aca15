package attachment

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/record"
)

// Suffix is appended to the name of an attachment or draft to give the name of its openings file.
const Suffix = ".opening"

// ReadOpenings reads one file of openings.
func ReadOpenings(path string) ([]record.Opening, error) {
	data, err := files.Read(path, record.MaxOpeningsBytes)
	if err != nil {
		return nil, err
	}
	openings, err := record.ParseOpenings(data)
	if err != nil {
		return nil, fault.New(fault.Code(err), path, err.Error()).WithHint(fault.Hint(err))
	}
	return openings, nil
}

// AddOpenings appends to an openings file, creating it if necessary. Existing openings are retained, because a
// commitment is useless without its opening.
func AddOpenings(path string, more ...record.Opening) error {
	have, err := ReadOpenings(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	data, err := record.FormatOpenings(append(have, more...))
	if err != nil {
		return fault.New(fault.Code(err), path, err.Error()).WithHint(fault.Hint(err))
	}
	return files.Write(path, data, 0o600)
}

// maxPerRecord is the maximum number of times that one record can attach the same file.
const maxPerRecord = 32

// RoomBeside checks that the openings file next to path can be written and has space for one more record's openings.
func RoomBeside(path string) error {
	if IsStream(path) {
		return fault.New("file", path, "the attachment is not a regular file")
	}
	at := path + Suffix
	have, err := ReadOpenings(at)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if len(have)+maxPerRecord > record.MaxOpenings {
		return fault.New("file", at, "the openings file is full")
	}
	f, err := os.CreateTemp(filepath.Dir(at), ".opening-*")
	if err != nil {
		return fault.New("file", at, "the openings file cannot be written").Because(files.Bare(err))
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

// IsStream reports whether a path is a pipe or device, which can be read only once.
func IsStream(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.Mode().IsRegular()
}
