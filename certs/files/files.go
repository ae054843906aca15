package files

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
)

// Read reads a file, or standard input if the path is "-". It fails if the input exceeds max bytes.
func Read(path string, max int64) ([]byte, error) {
	var in io.Reader = os.Stdin
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return nil, fault.New("file", path, "cannot read the file").Because(errors.Unwrap(err))
		}
		defer f.Close()
		in = f
	}
	data, err := io.ReadAll(io.LimitReader(in, max+1))
	if err != nil {
		return nil, fault.New("file", path, "cannot read the file").Because(err)
	}
	if int64(len(data)) > max {
		return nil, fault.New("too_large", path, fmt.Sprintf("the file is larger than %d bytes", max))
	}
	return data, nil
}

// Write atomically replaces a file, following symbolic links. Special files such as /dev/null are written in place,
// because replacing them would damage the system.
func Write(path string, data []byte, mode fs.FileMode) error {
	if to, err := filepath.EvalSymlinks(path); err == nil {
		path = to
	}
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		if err := os.WriteFile(path, data, mode); err != nil {
			return fault.New("file", path, "cannot write the file").Because(Bare(err))
		}
		return nil
	}
	if err := durable.WriteFile(path, data, mode); err != nil {
		return fault.New("file", path, "cannot write the file").Because(Bare(err))
	}
	return nil
}

// Bare strips the operation and path from err, for messages that already include them.
func Bare(err error) error {
	var p *os.PathError
	if errors.As(err, &p) {
		return p.Err
	}
	return err
}
