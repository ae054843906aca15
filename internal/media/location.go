package media

import (
	"bytes"
	"encoding/binary"
	"iter"
	"regexp"
	"strings"
)

// Location is the result of RemoveLocation.
type Location int

const (
	// LocationAbsent means that the file has no location metadata and is unchanged.
	LocationAbsent Location = iota
	// LocationRemoved means that location metadata was found and overwritten.
	LocationRemoved
	// LocationUnchecked means that the file, or a part of it, could not be inspected and may still hold a
	// location. Location metadata in the other parts of a photo has been overwritten.
	LocationUnchecked
)

// RemoveLocation overwrites the location metadata of a JPEG, PNG, WebP, GIF, TIFF, HEIF or AVIF photo in place.
// Other files are never modified, because that could break a checksum or a signature.
func RemoveLocation(data []byte) Location {
	c := &cleaner{budget: 8*len(data) + 4*maxInflated}
	switch mediaType := DetectType(data); mediaType {
	case "image/jpeg":
		c.extendedXMP(data)
		c.embedded(data)
	case "image/png":
		c.png(data)
	case "image/webp", "image/gif", "image/tiff", "image/heic", "image/heif", "image/avif":
		c.embedded(data)
		if isBigTIFF(data) || containsAny(data, "application/rdf+xml\x00deflate") {
			return LocationUnchecked
		}
	case "image/bmp":
		// The format has no metadata.
	case "application/pdf":
		if containsAny(data, "/DCT", "/JPXDecode", "/EmbeddedFile", "Latitude") {
			return LocationUnchecked
		}
	default:
		if !strings.HasPrefix(mediaType, "text/") || containsAny(data, "Latitude", "<gpx", "<kml", "base64") {
			return LocationUnchecked
		}
	}
	return c.result
}

// cleaner holds the state of one RemoveLocation call.
type cleaner struct {
	result Location
	budget int // bytes that may still be inspected; limits the work on structures that overlap or loop
}

func (c *cleaner) report(l Location) { c.result = max(c.result, l) }

// spend takes n bytes from the budget and reports whether the work may continue.
func (c *cleaner) spend(n int) bool {
	if c.budget -= n; c.budget < 0 {
		c.report(LocationUnchecked)
	}
	return c.budget >= 0
}

// embedded finds metadata by searching for magic bytes instead of parsing the container, and removes any location
// from it. The search therefore also covers the thumbnails, depth maps and videos that phones append to a photo in
// proprietary formats.
func (c *cleaner) embedded(data []byte) {
	c.exif(data)
	c.xmp(data)
	c.photoshop(data)
	c.video(data)
}

// iso6709 matches coordinates such as +45.7500+004.8500/.
var iso6709 = regexp.MustCompile(`[+-][0-9]{1,6}\.[0-9]+[+-][0-9]{1,7}\.[0-9]+([+-][0-9.]+)?/?`)

// video removes the location from the short video that a phone embeds in a motion photo. The location is stored in
// the video's movie box.
func (c *cleaner) video(data []byte) {
	start := bytes.Index(data, []byte("ftyp"))
	if start < 0 {
		return
	}
	for movie := range boxes(data[start:], "moov") {
		if !c.spend(len(movie)) {
			return
		}
		for _, name := range []string{"\xa9xyz", "loci"} {
			for box := range boxes(movie, name) {
				clear(box[8:])
				copy(box[4:], "free")
				c.report(LocationRemoved)
			}
		}
		for _, coordinates := range iso6709.FindAll(movie, -1) {
			c.blank(coordinates)
		}
		// These tracks store a position for each frame inside the video data, which is not cleaned.
		if containsAny(movie, "gpmd", "camm", "gps ") {
			c.report(LocationUnchecked)
		}
	}
}

// boxes yields each ISO base media box of the given type, including its header. If a box's size is unknown or
// exceeds the data, the box is assumed to extend to the end of the data. Boxes whose size is implausible for
// metadata are skipped.
func boxes(data []byte, name string) iter.Seq[[]byte] {
	const maxBoxBytes = 16 << 20
	return func(yield func([]byte) bool) {
		for at := range occurrences(data, name) {
			if at < 4 {
				continue
			}
			box := data[at-4:]
			size := binary.BigEndian.Uint32(box)
			if size >= 8 && size < uint32(len(box)) {
				box = box[:size]
			}
			if size <= maxBoxBytes && !yield(box) {
				return
			}
		}
	}
}

// blank overwrites text with spaces, unless it is blank already.
func (c *cleaner) blank(text []byte) {
	for i, b := range text {
		if b != ' ' {
			text[i] = ' '
			c.report(LocationRemoved)
		}
	}
}

// occurrences yields the offset of each occurrence of signature.
func occurrences(data []byte, signature string) iter.Seq[int] {
	return func(yield func(int) bool) {
		for from := 0; ; {
			at := bytes.Index(data[from:], []byte(signature))
			if at < 0 || !yield(from+at) {
				return
			}
			from += at + len(signature)
		}
	}
}

func containsAny(data []byte, words ...string) bool {
	for _, word := range words {
		if bytes.Contains(data, []byte(word)) {
			return true
		}
	}
	return false
}
