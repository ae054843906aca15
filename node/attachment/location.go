package attachment

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/internal/media"
)

// WithoutPlace returns the path of the file to attach. For a photo with location metadata it writes a copy without
// that metadata, NAME.noplace.EXT, next to the original. For any other file it returns path.
func WithoutPlace(path string) (string, error) {
	cleaned, _ := media.CleanFile(path)
	if cleaned == nil {
		return path, nil // the caller will report the unreadable file when it computes the digest
	}
	target := copyPath(path)
	existing, err := files.Read(target, media.MaxFileBytes)
	if err == nil && bytes.Equal(existing, cleaned) {
		return target, nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return "", fault.New("file", target, "cannot write the copy without location: a different file has this name").
			WithHint("move that file, or keep the location with --keep-place")
	}
	info, err := os.Stat(path)
	if err != nil {
		return "", fault.New("file", path, "cannot read the photo").Because(files.Bare(err))
	}
	return target, files.Write(target, cleaned, info.Mode().Perm())
}

func copyPath(path string) string {
	extension := filepath.Ext(path)
	return strings.TrimSuffix(path, extension) + ".noplace" + extension
}

// attachedCopy finds the copy that WithoutPlace made of this photo.
func attachedCopy(path string) (target string, ok bool) {
	cleaned, _ := media.CleanFile(path)
	if cleaned == nil {
		return "", false
	}
	existing, err := files.Read(copyPath(path), media.MaxFileBytes)
	// Clean the existing copy again before comparing, because previous versions removed fewer kinds of metadata.
	media.RemoveLocation(existing)
	return copyPath(path), err == nil && bytes.Equal(existing, cleaned)
}

// HidePlace overwrites the location metadata of a photo in place and reports whether there was any. It does not
// modify files that merely contain photos, such as PDFs.
func HidePlace(data []byte) (found bool) {
	original := bytes.Clone(data)
	media.RemoveLocation(data)
	return !bytes.Equal(data, original)
}

// TellsPlace reports whether a file is a photo with location metadata. It returns false for an unreadable file.
func TellsPlace(path string) bool {
	cleaned, _ := media.CleanFile(path)
	return cleaned != nil
}

// ShowsPlace is like TellsPlace, but reads the photo from r.
func ShowsPlace(r io.Reader) bool {
	data, err := io.ReadAll(io.LimitReader(r, media.MaxFileBytes))
	return err == nil && HidePlace(data)
}
