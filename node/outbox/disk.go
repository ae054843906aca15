package outbox

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/gofrs/flock"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/store"
)

// disk is the set of file operations that a queue uses. Tests inject a crash between any two of them.
type disk interface {
	mkdir(dir string) error
	// write creates or replaces a file and syncs its content, but not its directory entry. A crash may leave it
	// incomplete.
	write(path string, data io.Reader) error
	// rename replaces the target. A queue renames only within one directory, which is atomic on every file system.
	rename(from, to string) error
	remove(path string) error // a missing file is not an error
	syncDir(dir string) error
	read(path string, max int64) ([]byte, error)
	open(path string) (io.ReadCloser, error)
	list(dir string) ([]string, error) // sorted; empty if the directory is missing
	stat(path string) (fileInfo, error)
	// lock acquires an exclusive lock. If another process holds the lock, the returned function is nil.
	lock(path string) (release func() error, err error)
}

type fileInfo struct {
	size    int64
	mod     time.Time
	regular bool
}

// osDisk is the real file system.
type osDisk struct{}

// failed wraps a file system error with the code disk_full or file.
func failed(path string, err error) error {
	var p *fs.PathError
	var l *os.LinkError
	var known *fault.Error
	switch full := store.WriteError(err); {
	case err == nil:
		return nil
	case errors.As(err, &known): // the error came from the data source
		return err
	case fault.Code(full) == "disk_full":
		return fault.New("disk_full", path, "the disk is full").
			WithHint("free some disk space; records already in the outbox are safe")
	case errors.As(err, &p):
		err = p.Err
	case errors.As(err, &l):
		err = l.Err
	}
	return fault.New("file", path, "the file operation failed").Because(err)
}

func (osDisk) mkdir(dir string) error { return failed(dir, os.MkdirAll(dir, 0o700)) }

func (osDisk) write(path string, data io.Reader) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return failed(path, err)
	}
	_, err = io.Copy(f, data)
	if err == nil {
		err = f.Sync()
	}
	return failed(path, errors.Join(err, f.Close()))
}

func (osDisk) rename(from, to string) error { return failed(to, os.Rename(from, to)) }

func (osDisk) remove(path string) error {
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return failed(path, err)
	}
	return nil
}

func (osDisk) syncDir(dir string) error { return failed(dir, durable.SyncDir(dir)) }

func (osDisk) read(path string, max int64) ([]byte, error) {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if err != nil {
		return nil, failed(path, err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, max+1))
	if err == nil && int64(len(data)) > max {
		return nil, fault.New("too_large", path, fmt.Sprintf("the file is larger than %d bytes", max))
	}
	return data, failed(path, err)
}

func (osDisk) open(path string) (io.ReadCloser, error) {
	f, err := os.Open(path)
	return f, failed(path, err)
}

func (osDisk) list(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = e.Name()
	}
	return names, failed(dir, err)
}

func (osDisk) stat(path string) (fileInfo, error) {
	info, err := os.Lstat(path)
	if err != nil {
		return fileInfo{}, err
	}
	return fileInfo{info.Size(), info.ModTime(), info.Mode().IsRegular()}, nil
}

func (osDisk) lock(path string) (release func() error, err error) {
	lock := flock.New(path, flock.SetFlag(os.O_RDWR|os.O_CREATE))
	locked, err := lock.TryLock()
	if cause, ok := errors.AsType[*fs.PathError](err); ok && cause.Op == "open" {
		return nil, failed(path, err)
	}
	if err == nil && !locked {
		return nil, nil
	}
	// Any other error means that the file system has no locks. Concurrent flushes may then submit a record twice,
	// which is harmless.
	return lock.Unlock, nil
}

// put writes a file atomically and syncs it. The caller must sync the directory.
func put(d disk, path string, data []byte) error { return putFrom(d, path, bytes.NewReader(data)) }

func putFrom(d disk, path string, data io.Reader) error {
	// Use a unique name, because another process may be writing the same file.
	dir, name := filepath.Split(path)
	tmp := filepath.Join(dir, partial+rand.Text()[:8]+"-"+name)
	err := d.write(tmp, data)
	if err == nil {
		err = d.rename(tmp, path)
	}
	if err != nil {
		d.remove(tmp) // free the space in case the disk is full
	}
	return err
}

// partial is the name prefix of temporary files.
const partial = ".partial-"
