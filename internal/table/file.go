package table

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"

	"github.com/milepost-log/milepost/certs/fault"
)

// Limits of a file.
const (
	MaxRows = 5_000_000
	// MaxBuffered is the size in bytes of the largest content that is held in memory.
	MaxBuffered = 512 << 20

	maxFileBytes = 2 << 30 // after decompression
	// maxRatio limits the compression ratio, to reject decompression bombs. Real exports compress by a factor of 5
	// to 50. The limit does not apply to small files.
	maxRatio   = 200
	ratioFloor = 8 << 20
)

// File is an input that can be read several times, by one reader at a time.
type File struct {
	source     *io.SectionReader
	compressed bool
}

// Open returns a File that reads the input from its current position.
func Open(in io.Reader) (*File, error) {
	source, err := seekable(in)
	if err != nil {
		return nil, readError(err)
	}
	if source.Size() > maxFileBytes {
		return nil, tooLarge("the file is larger than %d MiB", maxFileBytes>>20)
	}
	f := &File{source: source}
	head, err := f.head()
	f.compressed = bytes.HasPrefix(head, []byte("\x1f\x8b"))
	return f, err
}

func fromBytes(data []byte) *File {
	return &File{source: io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data)))}
}

// seekable provides random access to the input. If the input cannot seek, it is copied into memory.
func seekable(in io.Reader) (*io.SectionReader, error) {
	type randomAccess interface {
		io.ReaderAt
		io.Seeker
	}
	if file, ok := in.(randomAccess); ok {
		if start, err := file.Seek(0, io.SeekCurrent); err == nil {
			end, err := file.Seek(0, io.SeekEnd)
			if err == nil {
				_, err = file.ReadAt(make([]byte, min(1, max(0, end-start))), start) // fails for a directory
			}
			if err == io.EOF {
				err = nil
			}
			return io.NewSectionReader(file, start, end-start), err
		}
	}
	data, err := io.ReadAll(io.LimitReader(in, MaxBuffered+1))
	if len(data) > MaxBuffered {
		return nil, tooLarge("the stream is larger than %d MiB", MaxBuffered>>20).WithHint("write it to a file first")
	}
	return fromBytes(data).source, err
}

// Reader returns the decompressed content from its start. It invalidates earlier readers.
func (f *File) Reader() (io.Reader, error) {
	if _, err := f.source.Seek(0, io.SeekStart); err != nil {
		return nil, readError(err)
	}
	if !f.compressed {
		return f.source, nil
	}
	r, err := gzip.NewReader(f.source)
	if err != nil {
		return nil, damaged("gzip file", err)
	}
	return &inflater{file: f, in: r}, nil
}

// position returns the number of bytes of the source that the current reader has consumed.
func (f *File) position() int64 {
	offset, _ := f.source.Seek(0, io.SeekCurrent) // cannot fail for these arguments
	return offset
}

// head returns the first bytes of the content.
func (f *File) head() ([]byte, error) {
	r, err := f.Reader()
	if err != nil {
		return nil, err
	}
	head, err := io.ReadAll(io.LimitReader(r, 4096))
	return head, readError(err)
}

// inflater enforces the limits on gzip content.
type inflater struct {
	file  *File
	in    io.Reader
	total uint64
}

func (r *inflater) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	if err != nil && err != io.EOF {
		return n, damaged("gzip file", err)
	}
	r.total += uint64(n)
	if err := checkExpansion(uint64(r.file.position()), r.total); err != nil {
		return 0, err
	}
	return n, err
}

func checkExpansion(compressed, expanded uint64) error {
	switch {
	case expanded > maxFileBytes:
		return tooLarge("the file expands to more than %d MiB", maxFileBytes>>20)
	case expanded > ratioFloor && expanded/maxRatio > compressed:
		return tooLarge("the file expands to more than %d times its size", maxRatio).
			WithHint("if the file is genuine, save it as uncompressed CSV")
	}
	return nil
}

func tooLarge(format string, limit int) *fault.Error {
	return fault.New("import_too_long", "", fmt.Sprintf(format, limit)).WithHint("split the file and import the parts")
}

func hasCode(err error) bool { return errors.As(err, new(*fault.Error)) }

func damaged(kind string, err error) error {
	if err == nil || hasCode(err) {
		return err
	}
	return fault.New("import_encoding", "", "the "+kind+" is damaged or incomplete").Because(err).
		WithHint("export or download the file again")
}

func readError(err error) error {
	if err == nil || hasCode(err) {
		return err
	}
	return fault.New("file", "", "cannot read the file").Because(err)
}
