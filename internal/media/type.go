package media

import (
	"bytes"
	"encoding/binary"
	"net/http"
	"slices"
)

// HeadBytes is the number of leading bytes that DetectType inspects.
const HeadBytes = 512

// brandTypes maps ISO base media brands to media types, most specific first.
var brandTypes = []struct {
	mediaType string
	brands    []string
}{
	{"image/avif", []string{"avif", "avis"}},
	{"image/heic", []string{"heic", "heix", "heim", "heis", "hevc", "hevx"}},
	{"image/heif", []string{"mif1", "msf1"}},
	{"video/quicktime", []string{"qt  "}},
}

// DetectType returns the media type of a file that starts with head. It extends http.DetectContentType with the
// formats of phones and scanners.
func DetectType(head []byte) string {
	head = head[:min(len(head), HeadBytes)]
	if tiffOrder(head) != nil || isBigTIFF(head) {
		return "image/tiff"
	}
	if len(head) >= 12 && string(head[4:8]) == "ftyp" {
		end := max(12, min(uint32(len(head)), binary.BigEndian.Uint32(head)))
		for _, candidate := range brandTypes {
			for brand := range slices.Chunk(head[8:end], 4) {
				if slices.Contains(candidate.brands, string(brand)) {
					return candidate.mediaType
				}
			}
		}
	}
	return http.DetectContentType(head)
}

func isBigTIFF(head []byte) bool {
	return bytes.HasPrefix(head, []byte("II+\x00")) || bytes.HasPrefix(head, []byte("MM\x00+"))
}

var extensions = map[string]string{
	"application/pdf":           ".pdf",
	"application/zip":           ".zip",
	"image/avif":                ".avif",
	"image/bmp":                 ".bmp",
	"image/gif":                 ".gif",
	"image/heic":                ".heic",
	"image/heif":                ".heif",
	"image/jpeg":                ".jpg",
	"image/png":                 ".png",
	"image/tiff":                ".tiff",
	"image/webp":                ".webp",
	"text/csv":                  ".csv",
	"text/plain":                ".txt",
	"text/plain; charset=utf-8": ".txt",
	"video/mp4":                 ".mp4",
	"video/quicktime":           ".mov",
}

// Extension returns the file name extension for a media type, including the dot. It returns "" for unknown types
// and for types that run code when opened, such as HTML.
func Extension(mediaType string) string { return extensions[mediaType] }

// Displayable reports whether every browser can display images of a media type.
func Displayable(mediaType string) bool {
	return mediaType == "image/jpeg" || mediaType == "image/png" || mediaType == "image/webp"
}
