package attachment

import (
	"bytes"
	"encoding/binary"
	"testing"
)

// photo returns a minimal JPEG whose EXIF directory refers to a second directory.
func photo(order binary.AppendByteOrder, mark string, tag, inGPS uint16) []byte {
	field := func(b []byte, tag uint16, value uint32) []byte {
		b = order.AppendUint32(order.AppendUint16(order.AppendUint16(b, tag), 4), 1)
		return order.AppendUint32(b, value)
	}
	exif := order.AppendUint32([]byte("Exif\x00\x00"+mark), 8)
	exif = field(field(order.AppendUint16(exif, 2), 0x0112, 1), tag, 38)
	exif = field(order.AppendUint16(append(exif, 0, 0, 0, 0), 1), inGPS, 0)
	segment := func(b []byte, marker byte, data []byte) []byte {
		return append(binary.BigEndian.AppendUint16(append(b, 0xff, marker), uint16(len(data)+2)), data...)
	}
	jpeg := segment([]byte{0xff, 0xd8}, 0xe0, []byte("JFIF\x00"))
	return append(segment(jpeg, 0xe1, exif), 0xff, 0xda, 0, 2)
}

// Coordinates are found in either byte order. A map datum alone or malformed data is not a location.
func TestLocationDetection(t *testing.T) {
	t.Parallel()
	placed := photo(binary.BigEndian, "MM\x00*", 0x8825, 2)
	for name, c := range map[string]struct {
		file []byte
		want bool
	}{
		"big endian":     {placed, true},
		"little endian":  {photo(binary.LittleEndian, "II*\x00", 0x8825, 2), true},
		"datum only":     {photo(binary.BigEndian, "MM\x00*", 0x8825, 18), false},
		"no GPS":         {photo(binary.BigEndian, "MM\x00*", 0x8769, 2), false},
		"other order":    {photo(binary.BigEndian, "II*\x00", 0x8825, 2), false},
		"no TIFF":        {photo(binary.BigEndian, "MMMM", 0x8825, 2), false},
		"a picture only": {[]byte{0xff, 0xd8, 0xff, 0xda, 0, 2}, false},
		"no JPEG":        {placed[2:], false},
		"empty":          {nil, false},
	} {
		if got := ShowsPlace(bytes.NewReader(c.file)); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
	for n := range placed { // truncated at each byte
		ShowsPlace(bytes.NewReader(placed[:n]))
	}
}

func FuzzPhoto(f *testing.F) {
	f.Add(photo(binary.BigEndian, "MM\x00*", 0x8825, 2))
	f.Add(photo(binary.LittleEndian, "II*\x00", 0x8825, 2))
	f.Fuzz(func(t *testing.T, file []byte) { ShowsPlace(bytes.NewReader(file)) })
}
