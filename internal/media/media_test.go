package media

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"image"
	"image/jpeg"
	"image/png"
	"strings"
	"testing"
)

// secret stands for a location. It has the size of a GPS latitude.
const secret = "+45.750000+004.85000000/"

func u16(n int) string { return string(binary.BigEndian.AppendUint16(nil, uint16(n))) }
func u32(n int) string { return string(binary.BigEndian.AppendUint32(nil, uint32(n))) }

func box(name, content string) string { return u32(8+len(content)) + name + content }

func segment(marker, content string) string { return marker + u16(2+len(content)) + content }

func chunk(name, content string) string {
	return u32(len(content)) + name + content + u32(int(crc32.ChecksumIEEE([]byte(name+content))))
}

func deflate(text string) string {
	var out strings.Builder
	w := zlib.NewWriter(&out)
	w.Write([]byte(text))
	w.Close()
	return out.String()
}

// gpsAt returns a directory at offset, followed by the GPS directory that it refers to.
func gpsAt(offset int) string {
	return u16(1) + u16(tagGPS) + u16(4) + u32(1) + u32(offset+18) + u32(0) +
		u16(1) + u16(2) + u16(5) + u32(3) + u32(offset+36) + u32(0) + secret
}

type sample struct {
	name, data, mediaType string
	want                  Location
}

func samples(t testing.TB) []sample {
	var j, p strings.Builder
	picture := image.NewGray(image.Rect(0, 0, 8, 8))
	if jpeg.Encode(&j, picture, nil) != nil || png.Encode(&p, picture) != nil {
		t.Fatal("cannot encode the sample pictures")
	}
	inJPEG := func(segments string) string { return j.String()[:2] + segments + j.String()[2:] }
	inPNG := func(name, content string) string { return p.String()[:33] + chunk(name, content) + p.String()[33:] }
	motion := func(movie string) string { return j.String() + box("ftyp", "mp42") + box("moov", movie) }
	extended := func(part string) string {
		return segment(app1Marker, "http://ns.adobe.com/xmp/extension/\x00"+strings.Repeat("0", 40)+part)
	}
	exif := tiffBigEndian + u32(8) + gpsAt(8)
	xmp := `<rdf:RDF><a exif:GPSLatitude="` + secret + `"/></rdf:RDF>`
	city := "\x1c\x02\x5a" + u16(len(secret)) + secret
	profile := fmt.Sprintf("\nexif\n%8d\n%x\n", len(exif), exif)
	const webp, jpg = "RIFF\x00\x00\x00\x00WEBPVP8X", "image/jpeg"
	return []sample{
		{"JPEG", inJPEG(segment(app1Marker, exifPrefix+exif)), jpg, LocationRemoved},
		{"XMP without a wrapper", inJPEG(segment(app1Marker, xmp)), jpg, LocationRemoved},
		{"drone XMP", inJPEG(segment(app1Marker, strings.Replace(xmp, "GPS", "Gps", 1))), jpg, LocationRemoved},
		{"extended XMP", inJPEG(extended(xmp[:19]) + extended(xmp[19:])), jpg, LocationRemoved},
		{"IPTC", inJPEG(segment("\xff\xed", "8BIM\x04\x04\x00\x00"+u32(len(city))+city)), jpg, LocationRemoved},
		{"Android motion photo", motion(box("udta", box("\xa9xyz", secret))), jpg, LocationRemoved},
		{"QuickTime motion photo", motion(box("ilst", box("data", secret))), jpg, LocationRemoved},
		{"WebP", webp + "EXIF" + u32(0) + exif, "image/webp", LocationRemoved},
		{"WebP with XMP", webp + "XMP " + u32(0) + xmp, "image/webp", LocationRemoved},
		{"TIFF", exif, "image/tiff", LocationRemoved},
		{"second TIFF page", tiffBigEndian + u32(8) + u16(0) + u32(14) + gpsAt(14), "image/tiff", LocationRemoved},
		{"HEIC", box("ftyp", "mif1"+u32(0)+"heic") + box("mdat", u32(0)+exif), "image/heic", LocationRemoved},
		{"AVIF", box("ftyp", "avif"+u32(0)+"mif1") + box("mdat", xmp), "image/avif", LocationRemoved},
		{"PNG", inPNG("eXIf", exif), "image/png", LocationRemoved},
		{"PNG keyword", inPNG("tEXt", "exif:GPSLatitude\x00"+secret), "image/png", LocationRemoved},
		{"PNG profile", inPNG("zTXt", "Raw profile type exif\x00\x00"+deflate(profile)), "image/png", LocationRemoved},
		{"compressed XMP", inPNG("iTXt", "XML\x00\x01\x00\x00\x00"+deflate(xmp)), "image/png", LocationRemoved},

		{"plain JPEG", j.String(), jpg, LocationAbsent},
		{"PNG comment", inPNG("zTXt", "Comment\x00\x00"+deflate("dashboard")), "image/png", LocationAbsent},
		{"TIFF with a loop", tiffBigEndian + u32(8) + u16(0) + u32(8), "image/tiff", LocationAbsent},
		{"text", "an invoice", "text/plain; charset=utf-8", LocationAbsent},
		{"PDF without photos", "%PDF-1.7\n", "application/pdf", LocationAbsent},

		{"PDF with a photo", "%PDF-1.7\n/DCTDecode" + exif, "application/pdf", LocationUnchecked},
		{"archive", "PK\x03\x04" + exif, "application/zip", LocationUnchecked},
		{"video", box("ftyp", "qt  "), "video/quicktime", LocationUnchecked},
		{"GPS track", motion(box("gpmd", "")), jpg, LocationUnchecked},
		{"BigTIFF", "II+\x00\x08\x00\x00\x00", "image/tiff", LocationUnchecked},
		{"damaged EXIF", inJPEG(segment(app1Marker, exifPrefix+exif[:30])), jpg, LocationUnchecked},
		{"XMP sidecar", xmp, "text/plain; charset=utf-8", LocationUnchecked},
	}
}

func TestRemoveLocation(t *testing.T) {
	for _, s := range samples(t) {
		t.Run(s.name, func(t *testing.T) {
			data := []byte(s.data)
			if got := DetectType(data); got != s.mediaType || Extension(got) == "" {
				t.Errorf("type %q with extension %q, want %q", got, Extension(got), s.mediaType)
			}
			if got := RemoveLocation(data); got != s.want {
				t.Fatalf("result %d, want %d", got, s.want)
			}
			if changed := string(data) != s.data; changed != (s.want == LocationRemoved) {
				t.Errorf("changed = %v", changed)
			}
			if s.want == LocationRemoved && (containsAny(data, secret) || RemoveLocation(data) != LocationAbsent) {
				t.Errorf("the location remains: %q", data)
			}
			if s.mediaType == "image/jpeg" || s.mediaType == "image/png" {
				if _, _, err := image.Decode(bytes.NewReader(data)); err != nil {
					t.Errorf("the picture is damaged: %v", err)
				}
			}
		})
	}
}

func FuzzRemoveLocation(f *testing.F) {
	for _, s := range samples(f) {
		f.Add([]byte(s.data))
	}
	f.Fuzz(func(t *testing.T, original []byte) {
		data := bytes.Clone(original)
		if RemoveLocation(data) == LocationAbsent && !bytes.Equal(data, original) {
			t.Fatal("a file without a location was modified")
		}
	})
}
