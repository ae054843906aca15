package attachment

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"image"
	"image/png"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
)

// placed returns a JPEG with an orientation, and a latitude in both EXIF and XMP.
func placed() (file, latitude []byte) {
	order := binary.BigEndian
	latitude = []byte("\x00\x00\x00\x2d\x00\x00\x00\x01\x00\x00\x00\x2e\x00\x00\x00\x01\x00\x00\x00\x11\x00\x00\x00\x01")
	field := func(b []byte, tag, kind uint16, count, value uint32) []byte {
		return order.AppendUint32(order.AppendUint32(order.AppendUint16(order.AppendUint16(b, tag), kind), count), value)
	}
	exif := order.AppendUint16([]byte("Exif\x00\x00MM\x00*\x00\x00\x00\x08"), 2)
	exif = order.AppendUint32(field(field(exif, 0x0112, 3, 1, 6<<16), gpsTag, 4, 1, 38), 0)
	exif = append(field(order.AppendUint16(exif, 1), latitudeTag, 5, 3, 56), 0, 0, 0, 0)
	exif = append(exif, latitude...)
	segment := func(b []byte, data []byte) []byte {
		return append(order.AppendUint16(append(b, 0xff, 0xe1), uint16(len(data)+2)), data...)
	}
	file = segment([]byte{0xff, 0xd8}, exif)
	file = segment(file, []byte("http://ns.adobe.com/xap/1.0/\x00<x:xmpmeta><a exif:GPSLatitude=\"45,46.29N\"/></x:xmpmeta>"))
	return append(file, 0xff, 0xda, 0, 2, 'p', 'i', 'c'), latitude
}

const gpsTag, latitudeTag = 0x8825, 2

// The cleaned copy keeps all other metadata, and the original is unchanged.
func TestCopyWithoutLocation(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	photo, where := placed()
	path, plain := filepath.Join(dir, "leak.jpg"), filepath.Join(dir, "note.txt")
	for p, data := range map[string][]byte{path: photo, plain: []byte("no photo")} {
		if err := os.WriteFile(p, data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for range 2 { // the second call finds the existing copy
		to, err := WithoutPlace(path)
		if err != nil || to != filepath.Join(dir, "leak.noplace.jpg") {
			t.Fatalf("%s, %v", to, err)
		}
		got, err := os.ReadFile(to)
		if err != nil || len(got) != len(photo) || bytes.Contains(got, where) || bytes.Contains(got, []byte("45,46")) || ShowsPlace(bytes.NewReader(got)) {
			t.Errorf("the copy still contains the location: %q, %v", got, err)
		}
		if !bytes.Equal(got[:40], photo[:40]) || !bytes.HasSuffix(got, []byte("pic")) {
			t.Error("the orientation or the picture has changed")
		}
	}
	if now, err := os.ReadFile(path); err != nil || !bytes.Equal(now, photo) {
		t.Error("the original has changed")
	}
	for _, p := range []string{plain, filepath.Join(dir, "leak.noplace.jpg"), filepath.Join(dir, "nothing")} {
		if to, err := WithoutPlace(p); to != p || err != nil {
			t.Errorf("%s becomes %s, %v", p, to, err)
		}
	}
	if err := os.WriteFile(filepath.Join(dir, "leak.noplace.jpg"), []byte("another"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := WithoutPlace(path); fault.Code(err) != "file" {
		t.Errorf("with a different file at the copy's path: %v", err)
	}
	for n := range photo { // truncated or corrupted at each byte
		HidePlace(bytes.Clone(photo[:n]))
		wrong := bytes.Clone(photo)
		wrong[n] ^= 0xff
		HidePlace(wrong)
	}
}

// A cleaned PNG is still valid. A file that only contains a photo is not modified.
func TestOnlyPhotosAreModified(t *testing.T) {
	t.Parallel()
	photo, where := placed()
	for head, want := range map[string]bool{"%PDF-1.7\n": false, "PK\x03\x04": false, "\x00\x00\x00\x18ftypisom": false, "\x00\x00\x00\x18ftypheic": true} {
		data := append([]byte(head), photo...)
		if HidePlace(data) != want || bytes.HasSuffix(data, photo) == want {
			t.Errorf("%q: want changed = %v", head, want)
		}
	}
	var plain bytes.Buffer
	if err := png.Encode(&plain, image.NewGray(image.Rect(0, 0, 1, 1))); err != nil {
		t.Fatal(err)
	}
	const afterHeader = 33
	exif := photo[12 : bytes.Index(photo, where)+len(where)]
	chunk := slices.Concat(binary.BigEndian.AppendUint32(nil, uint32(len(exif))), []byte("eXIf"), exif)
	data := slices.Insert(plain.Bytes(), afterHeader, binary.BigEndian.AppendUint32(chunk, crc32.ChecksumIEEE(chunk[4:]))...)
	for n := range data { // truncated at each byte
		HidePlace(bytes.Clone(data[:n]))
	}
	if !HidePlace(data) || bytes.Contains(data, where) {
		t.Error("the PNG still contains the location")
	}
	if _, err := png.Decode(bytes.NewReader(data)); err != nil {
		t.Error(err)
	}
}
