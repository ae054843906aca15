package durable

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// WriteFile writes a file atomically and durably. After a power failure, the path has either its previous state or
// the complete new contents.
func WriteFile(path string, data []byte, perm fs.FileMode) error {
	return put(path, data, perm, os.Rename)
}

// Create is like WriteFile, but fails with fs.ErrExist if the file already exists.
func Create(path string, data []byte, perm fs.FileMode) error {
	return put(path, data, perm, os.Link)
}

// put writes a temporary file in the same directory, then calls the callback "name" to move the file into place.
func put(path string, data []byte, perm fs.FileMode, name func(from, to string) error) error {
	dir := filepath.Dir(path)
	tmp, err := os.CreateTemp(dir, ".new-*")
	if err != nil {
		return err
	}
	defer os.Remove(tmp.Name())
	_, err = tmp.Write(data)
	if err == nil {
		err = tmp.Chmod(perm)
	}
	if err == nil {
		err = tmp.Sync()
	}
	if err := errors.Join(err, tmp.Close()); err != nil {
		return err
	}
	if err := name(tmp.Name(), path); err != nil {
		return err
	}
	return SyncDir(dir)
}
