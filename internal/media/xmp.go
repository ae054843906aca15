package media

import (
	"bytes"
	"encoding/binary"
	"slices"
)

const app1Marker = "\xff\xe1"

// namesLocation reports whether XMP text has a property for coordinates or a place name.
func namesLocation(text []byte) bool {
	return containsAny(text, "GPS") ||
		containsAny(bytes.ToLower(text), "latitude", "longitude", ":location", ":sublocation", ":city", "geo:lat")
}

// xmp blanks every XMP packet that has a location. The x:xmpmeta wrapper is optional.
func (c *cleaner) xmp(data []byte) {
	for _, element := range []string{"x:xmpmeta", "rdf:RDF"} {
		closing := []byte("</" + element + ">")
		for at := range occurrences(data, "<"+element) {
			packet := data[at:]
			// UTF-8 never contains 0xff, so a packet cannot continue past a JPEG marker.
			if end := bytes.IndexByte(packet, 0xff); end >= 0 {
				packet = packet[:end]
			}
			if !c.spend(len(packet)) {
				return
			}
			end := bytes.Index(packet, closing)
			switch {
			case end >= 0 && namesLocation(packet[:end]):
				c.blank(packet[:end+len(closing)])
			case end < 0 && namesLocation(packet):
				c.report(LocationUnchecked)
			}
		}
	}
	// Any remaining coordinates are in an unusual wrapper or in UTF-16, and cannot be removed.
	if containsAny(data, "GPSLatitude", "L\x00a\x00t\x00i\x00t\x00u\x00d\x00e") {
		c.report(LocationUnchecked)
	}
}

// extendedXMP handles an XMP packet that spans several JPEG segments. It blanks the packet if it contains a
// location.
func (c *cleaner) extendedXMP(data []byte) {
	const namespace = "http://ns.adobe.com/xmp/extension/\x00"
	const headerBytes = len(namespace) + 32 + 4 + 4 // namespace, digest, total length and offset
	var parts [][]byte
	for at := range occurrences(data, namespace) {
		if at < 4 || string(data[at-4:at-2]) != app1Marker {
			continue
		}
		end := min(at-2+int(binary.BigEndian.Uint16(data[at-2:])), len(data))
		if at+headerBytes < end && c.spend(4*(end-at)) {
			// The text counts four times against the work budget, because it is copied and searched repeatedly.
			parts = append(parts, data[at+headerBytes:end])
		}
	}
	if namesLocation(slices.Concat(parts...)) {
		for _, part := range parts {
			c.blank(part)
		}
	}
}

// photoshop cleans the IPTC block of Photoshop image resources.
func (c *cleaner) photoshop(data []byte) {
	const signature = "8BIM\x04\x04"
	for at := range occurrences(data, signature) {
		resource := data[at+len(signature):]
		if len(resource) == 0 {
			return
		}
		// A name, padded to an even length, and a 4-byte size precede the content.
		if start := (int(resource[0])+2)&^1 + 4; start < len(resource) {
			c.iptc(resource[start:])
		}
	}
}

// iptcPlaces are the IPTC application datasets for location, city, sublocation, province and country.
var iptcPlaces = []byte{26, 27, 90, 92, 95, 100, 101}

// iptc blanks place names in the sequence of IPTC datasets at the start of data.
func (c *cleaner) iptc(data []byte) {
	const marker, applicationRecord, headerBytes = 0x1c, 2, 5
	for len(data) >= headerBytes && data[0] == marker {
		end := headerBytes + int(binary.BigEndian.Uint16(data[3:]))
		if end > len(data) || !c.spend(end) {
			c.report(LocationUnchecked)
			return
		}
		if data[1] == applicationRecord && slices.Contains(iptcPlaces, data[2]) {
			c.blank(data[headerBytes:end])
		}
		data = data[end:]
	}
}
