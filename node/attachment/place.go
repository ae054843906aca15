package attachment

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
)

// maxEXIF is what a segment of a JPEG holds: nothing behind it is touched.
const maxEXIF = 1 << 16

// maxPhoto is how large a file may be that is looked through as a photo.
const maxPhoto = 64 << 20

// WithoutPlace returns the path of a file that does not tell where it was taken: this
// one or, if it does, a copy that it writes beside it, NAME.noplace.EXT.
func WithoutPlace(path string) (string, error) {
	data, mode := placeless(path)
	if data == nil {
		return path, nil // whoever reads it whole says what is wrong with it
	}
	to := copyOf(path)
	have, err := os.ReadFile(to)
	if err == nil && bytes.Equal(have, data) {
		return to, nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return "", fault.New("file", to, "the photo without its place belongs there, and there is another file").WithHint("move that one away, or leave the place in with --keep-place")
	}
	return to, files.Write(to, data, mode)
}

// copyOf is where the copy of a photo without its place belongs.
func copyOf(path string) string {
	ending := filepath.Ext(path)
	return strings.TrimSuffix(path, ending) + ".noplace" + ending
}

// placeless reads a photo that tells its place, and takes that out; nil of any other
// file. Of what is no photo it reads the first bytes, and of a pipe none.
func placeless(path string) ([]byte, fs.FileMode) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() > maxPhoto {
		return nil, 0
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, 0
	}
	defer f.Close()
	head := make([]byte, magicBytes)
	if _, err := f.ReadAt(head, 0); err != nil || hiderOf(head) == nil {
		return nil, 0
	}
	data := make([]byte, info.Size())
	if _, err := io.ReadFull(f, data); err != nil || !HidePlace(data) {
		return nil, 0
	}
	return data, info.Mode().Perm()
}

// attachedCopy finds the copy that WithoutPlace has made of this very photo.
func attachedCopy(path string) (to string, ok bool) {
	data, _ := placeless(path)
	if data == nil {
		return "", false
	}
	have, err := files.Read(copyOf(path), maxPhoto)
	return copyOf(path), err == nil && bytes.Equal(have, data)
}

// HidePlace blanks, in a JPEG, PNG or HEIC, the position of its GPS data, and all XMP
// that has one. It reports whether there was any. Nothing moves: whatever else the photo
// says stays. A file that only holds photos, such as a PDF, stays as it is.
func HidePlace(data []byte) (found bool) {
	hide := hiderOf(data)
	return hide != nil && hide(data)
}

const (
	magicBytes = 12 // tell what a file is
	pngMagic   = "\x89PNG\r\n\x1a\n"
)

// heifBrands tell pictures from the films that begin like them.
var heifBrands = []string{"heic", "heix", "heim", "heis", "hevc", "hevx", "mif1", "msf1", "avif"}

// hiderOf returns what takes the place out of a file that begins so; nil if it is no photo.
func hiderOf(head []byte) func([]byte) bool {
	switch {
	case len(head) < magicBytes:
	case bytes.HasPrefix(head, []byte(pngMagic)):
		return hideInPNG
	case string(head[:3]) == "\xff\xd8\xff", string(head[:4]) == "RIFF" && string(head[8:12]) == "WEBP",
		string(head[4:8]) == "ftyp" && slices.Contains(heifBrands, string(head[8:12])):
		return hideMarked
	}
	return nil
}

// hideInPNG goes through the chunks: each has a size, a type, content and a checksum.
func hideInPNG(data []byte) (found bool) {
	for rest := data[len(pngMagic):]; len(rest) >= 12; {
		end := 8 + uint64(binary.BigEndian.Uint32(rest))
		if end+4 > uint64(len(rest)) {
			break
		}
		kind, content := string(rest[4:8]), rest[8:end]
		if kind == "eXIf" && tiff(content).hidePlace() || kind != "IDAT" && hideMarked(content) {
			binary.BigEndian.PutUint32(rest[end:], crc32.ChecksumIEEE(rest[4:end]))
			found = true
		}
		rest = rest[end+4:]
	}
	return found
}

// hideMarked finds EXIF and XMP by the marks with which they begin.
func hideMarked(data []byte) (found bool) {
	exif := []byte("Exif\x00\x00")
	for rest := data; ; {
		at := bytes.Index(rest, exif)
		if at < 0 {
			break
		}
		rest = rest[at+len(exif):]
		found = tiff(rest[:min(len(rest), maxEXIF)]).hidePlace() || found
	}
	for rest := data; ; {
		begin := bytes.Index(rest, []byte("<x:xmpmeta"))
		if begin < 0 {
			return found
		}
		end := bytes.Index(rest[begin:], []byte("</x:xmpmeta>"))
		if end < 0 {
			return found
		}
		packet := rest[begin : begin+end+len("</x:xmpmeta>")]
		if bytes.Contains(packet, []byte("GPS")) {
			copy(packet, bytes.Repeat([]byte(" "), len(packet)))
			found = true
		}
		rest = rest[begin+end:]
	}
}

// sizes are those of the types of TIFF's fields, in bytes, from BYTE on.
var sizes = []uint64{0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8}

// hidePlace blanks the list of GPS fields and whatever it points to.
func (t tiff) hidePlace() bool {
	order := t.order()
	if order == nil {
		return false
	}
	list, ok := t.field(order, order.Uint32(t[4:]), gpsList)
	if ok {
		_, ok = t.field(order, list, latitude)
	}
	if !ok {
		return false
	}
	fields := t[list+2:]
	blank := func(from, size uint64) {
		if from < uint64(len(t)) {
			clear(t[from:min(from+size, uint64(len(t)))])
		}
	}
	count := uint64(order.Uint16(t[list:]))
	for n := count; n > 0 && len(fields) >= 12; n-- {
		if kind := order.Uint16(fields[2:]); int(kind) < len(sizes) {
			if size := sizes[kind] * uint64(order.Uint32(fields[4:])); size > 4 {
				blank(uint64(order.Uint32(fields[8:])), size)
			}
		}
		fields = fields[12:]
	}
	blank(uint64(list), 2+12*count)
	return true
}

// order is that of the bytes in numbers; nil if this is no TIFF.
func (t tiff) order() binary.ByteOrder {
	switch {
	case len(t) < 8:
		return nil
	case bytes.HasPrefix(t, []byte("II*\x00")):
		return binary.LittleEndian
	case bytes.HasPrefix(t, []byte("MM\x00*")):
		return binary.BigEndian
	}
	return nil
}
