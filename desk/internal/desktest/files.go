package desktest

import (
	"bytes"
	"image"
	"image/jpeg"
	"slices"
	"testing"
)

// PDF returns a minimal file that is detected as a PDF and contains a text.
func PDF(text string) []byte { return []byte("%PDF-1.4\n% " + text + "\n") }

// JPEG returns a photo of a grey gradient.
func JPEG(t testing.TB, width, height int) []byte {
	t.Helper()
	picture := image.NewGray(image.Rect(0, 0, width, height))
	for i := range picture.Pix {
		picture.Pix[i] = byte(i / width)
	}
	var encoded bytes.Buffer
	Must(t, jpeg.Encode(&encoded, picture, nil))
	return encoded.Bytes()
}

// Latitude is 45° 46′ 17″ in Exif's encoding.
const Latitude = "\x00\x00\x00\x2d\x00\x00\x00\x01\x00\x00\x00\x2e\x00\x00\x00\x01\x00\x00\x00\x11\x00\x00\x00\x01"

// GeotaggedJPEG returns a photo whose metadata contains Latitude.
func GeotaggedJPEG(t testing.TB) []byte {
	t.Helper()
	const exif = "Exif\x00\x00MM\x00*\x00\x00\x00\x08" +
		"\x00\x01\x88\x25\x00\x04\x00\x00\x00\x01\x00\x00\x00\x1a\x00\x00\x00\x00" + // the GPS directory is at offset 26
		"\x00\x01\x00\x02\x00\x05\x00\x00\x00\x03\x00\x00\x00\x2c\x00\x00\x00\x00" + Latitude
	photo := JPEG(t, 300, 200)
	return slices.Concat(photo[:2], []byte{0xff, 0xe1, 0, byte(len(exif) + 2)}, []byte(exif), photo[2:])
}
