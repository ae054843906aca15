package media

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// Signatures and tags of TIFF, which is also the format of EXIF (CIPA DC-008).
const (
	tiffLittleEndian = "II*\x00"
	tiffBigEndian    = "MM\x00*"
	exifPrefix       = "Exif\x00\x00"

	tagSubDirectories = 0x014a
	tagIPTC           = 0x83bb
	tagEXIF           = 0x8769
	tagGPS            = 0x8825

	entryBytes = 12
)

// positionTags are the GPS tags that identify a place: the coordinates of the camera, the coordinates of the
// subject, and the name of the area.
var positionTags = []uint16{2, 4, 20, 22, 28}

// typeBytes is the size of each TIFF field type.
var typeBytes = []uint64{0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8, 4}

// tiff is a TIFF structure: directories of entries that refer to each other by offset.
type tiff struct {
	data  []byte
	order binary.ByteOrder
}

// tiffOrder returns the byte order of a TIFF structure, or nil if data does not start with a TIFF header.
func tiffOrder(data []byte) binary.ByteOrder {
	switch {
	case len(data) < 8:
		return nil
	case string(data[:4]) == tiffLittleEndian:
		return binary.LittleEndian
	case string(data[:4]) == tiffBigEndian:
		return binary.BigEndian
	}
	return nil
}

// slice returns size bytes at offset, or nil if they are out of range.
func (t tiff) slice(offset, size uint64) []byte {
	if offset+size > uint64(len(t.data)) {
		return nil
	}
	return t.data[offset : offset+size]
}

// directory returns the entry count and entries at offset, or nil if they are out of range.
func (t tiff) directory(offset uint32) []byte {
	count := t.slice(uint64(offset), 2)
	if count == nil {
		return nil
	}
	return t.slice(uint64(offset), 2+entryBytes*uint64(t.order.Uint16(count)))
}

// value returns the value of an entry, or nil if it is out of range.
func (t tiff) value(entry []byte) []byte {
	fieldType := int(t.order.Uint16(entry[2:]))
	if fieldType >= len(typeBytes) {
		return nil
	}
	size := typeBytes[fieldType] * uint64(t.order.Uint32(entry[4:]))
	if size <= 4 {
		return entry[8 : 8+size]
	}
	return t.slice(uint64(t.order.Uint32(entry[8:])), size)
}

// exif cleans every TIFF structure in data.
func (c *cleaner) exif(data []byte) {
	for _, signature := range []string{tiffLittleEndian, tiffBigEndian} {
		for at := range occurrences(data, signature) {
			block := data[at:]
			labelled := bytes.HasSuffix(data[:at], []byte(exifPrefix))
			// Limit the block to its JPEG segment, so that a damaged offset cannot point into the image data.
			if labelled && at >= 10 && string(data[at-10:at-8]) == app1Marker {
				size := int(binary.BigEndian.Uint16(data[at-8:])) - 2 - len(exifPrefix)
				block = block[:max(0, min(size, len(block)))]
			}
			order := tiffOrder(block)
			// The TIFF signature can also occur by chance in compressed pixels. An unreadable block therefore counts
			// as damaged only if it follows an EXIF label or is at offset 0.
			if (order == nil || !c.directories(tiff{block, order})) && (labelled || at == 0) {
				c.report(LocationUnchecked)
			}
		}
	}
}

// directories cleans all pages and subdirectories, and reports whether they were all readable.
func (c *cleaner) directories(t tiff) (readable bool) {
	readable = true
	visited := map[uint32]bool{0: true}
	for queue := []uint32{t.order.Uint32(t.data[4:])}; len(queue) > 0; queue = queue[1:] {
		offset := queue[0]
		if visited[offset] {
			continue
		}
		visited[offset] = true
		directory := t.directory(offset)
		if directory == nil || !c.spend(len(directory)) {
			readable = false
			continue
		}
		for entry := range slices.Chunk(directory[2:], entryBytes) {
			switch value := t.value(entry); t.order.Uint16(entry) {
			case tagGPS:
				if len(value) == 4 {
					c.gps(t, t.order.Uint32(value))
				}
			case tagIPTC:
				c.iptc(value)
			case tagEXIF, tagSubDirectories:
				const costPerOffset = 64 // each offset takes memory in the queue and the map
				for ; len(value) >= 4 && c.spend(costPerOffset); value = value[4:] {
					queue = append(queue, t.order.Uint32(value))
				}
			}
		}
		if next := t.slice(uint64(offset)+uint64(len(directory)), 4); next != nil {
			queue = append(queue, t.order.Uint32(next))
		}
	}
	return readable
}

// gps zeroes a GPS directory and its values if it holds a position.
func (c *cleaner) gps(t tiff, offset uint32) {
	directory := t.directory(offset)
	if directory == nil || !c.spend(len(directory)) {
		c.report(LocationUnchecked)
		return
	}
	entries := slices.Collect(slices.Chunk(directory[2:], entryBytes))
	isPosition := func(entry []byte) bool { return slices.Contains(positionTags, t.order.Uint16(entry)) }
	if !slices.ContainsFunc(entries, isPosition) {
		return
	}
	for _, entry := range entries {
		if value := t.value(entry); value != nil && c.spend(len(value)) {
			clear(value)
		} else {
			c.report(LocationUnchecked)
		}
	}
	clear(directory)
	c.report(LocationRemoved)
}
