package media

import (
	"bytes"
	"io"
	"os"
)

// MaxFileBytes is the size of the largest file that CleanFile inspects.
const MaxFileBytes = 64 << 20

// CleanFile applies RemoveLocation to the content of a file, without modifying the file. It returns the cleaned
// content, or nil if nothing was removed. It reports LocationUnchecked for a pipe and for an oversized or unreadable
// file.
func CleanFile(path string) ([]byte, Location) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() > MaxFileBytes {
		return nil, LocationUnchecked
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, LocationUnchecked
	}
	defer f.Close()
	original := make([]byte, info.Size())
	if _, err := io.ReadFull(f, original); err != nil {
		return nil, LocationUnchecked
	}
	cleaned := bytes.Clone(original)
	result := RemoveLocation(cleaned)
	if bytes.Equal(cleaned, original) {
		return nil, result
	}
	return cleaned, result
}
