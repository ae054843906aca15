package store

import (
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"os"
)

// bbolt initialises a file by writing four pages. The first two are meta pages, whose transaction IDs at offset
// txidAt are 0 and 1 in a new file.
const (
	firstPages = 4
	txidAt     = 64
)

// Unfinished reports whether a bbolt file's creation was interrupted, for example by a full disk or power failure.
// Such a file is too short and has never held a transaction.
func Unfinished(path string) (bool, error) {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, int64(firstPages*os.Getpagesize())))
	if err != nil || len(data) == 0 || len(data) == firstPages*os.Getpagesize() {
		return false, err // bbolt treats an empty file as new
	}
	for page := 0; page < 2; page++ {
		if at := page*os.Getpagesize() + txidAt; len(data) >= at+8 && binary.LittleEndian.Uint64(data[at:]) > 1 {
			return false, nil
		}
	}
	return true, nil
}
