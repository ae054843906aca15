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

// Suffix follows the name of an attachment or a draft in that of the
// file which holds its openings.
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

// AddOpenings adds to a file of openings, or makes it. Those that are in it
// stay: without its opening a commitment never says anything again.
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

// mostOfARecord is how often one record may name a file.
const mostOfARecord = 32

// RoomBeside says why the openings of one more record can't be kept beside a file; nil
// if they can.
func RoomBeside(path string) error {
	if IsStream(path) {
		return fault.New("file", path, "it is no file on a disk")
	}
	at := path + Suffix
	have, err := ReadOpenings(at)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if len(have)+mostOfARecord > record.MaxOpenings {
		return fault.New("file", at, "it is full")
	}
	f, err := os.CreateTemp(filepath.Dir(at), ".opening-*")
	if err != nil {
		return fault.New("file", at, "it cannot be written").Because(files.Bare(err))
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

// IsStream reports whether a path is a pipe or the like, which can be read only once.
func IsStream(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.Mode().IsRegular()
}
