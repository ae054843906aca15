package media

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"encoding/hex"
	"hash/crc32"
	"io"
)

// maxInflated limits the decompressed size of one PNG text chunk.
const maxInflated = 4 << 20

// png cleans each chunk and updates the checksums of the chunks that changed.
func (c *cleaner) png(data []byte) {
	const signatureBytes, overhead = 8, 12 // a chunk has a length, a type and a checksum
	rest := data[signatureBytes:]
	for len(rest) >= overhead && uint64(binary.BigEndian.Uint32(rest))+overhead <= uint64(len(rest)) {
		end := 8 + int(binary.BigEndian.Uint32(rest))
		name := string(rest[4:8])
		if chunk := rest[4:end]; name != "IDAT" {
			before := crc32.ChecksumIEEE(chunk)
			c.pngChunk(chunk)
			if after := crc32.ChecksumIEEE(chunk); after != before {
				binary.BigEndian.PutUint32(rest[end:], after)
			}
		}
		if rest = rest[end+4:]; name == "IEND" {
			break
		}
	}
	c.embedded(rest)
}

// pngChunk cleans one chunk, given as its type followed by its content.
func (c *cleaner) pngChunk(chunk []byte) {
	name, content := string(chunk[:4]), chunk[4:]
	if (name == "tEXt" || name == "zTXt" || name == "iTXt") && c.hasEncodedLocation(name, content) {
		// Encoded text cannot be edited in place, so zero the chunk and give it a private type that decoders ignore.
		copy(chunk, "noPl")
		clear(content)
		c.report(LocationRemoved)
		return
	}
	c.embedded(content)
}

// hasEncodedLocation reports whether a text chunk holds a location. It checks the chunk's keyword, its compressed
// text and the hexadecimal profiles that image converters write.
func (c *cleaner) hasEncodedLocation(name string, content []byte) bool {
	keyword, text, _ := bytes.Cut(content, []byte{0})
	if namesLocation(append([]byte(":"), keyword...)) {
		return true
	}
	if len(text) < 2 {
		return false
	}
	compressed := name == "zTXt" || name == "iTXt" && text[0] == 1
	switch name {
	case "zTXt":
		text = text[1:]
	case "iTXt":
		fields := bytes.SplitN(text[2:], []byte{0}, 3) // language, translated keyword, text
		text = fields[len(fields)-1]
	}
	if compressed {
		text = c.inflate(text)
	}
	if bytes.HasPrefix(keyword, []byte("Raw profile type")) {
		text = c.decodeProfile(text)
	} else if !compressed {
		return false
	}
	decoded := cleaner{budget: c.budget}
	decoded.embedded(text)
	decoded.iptc(text)
	c.budget = decoded.budget
	return decoded.result != LocationAbsent
}

func (c *cleaner) inflate(compressed []byte) (text []byte) {
	const windowBytes = 32 << 10
	if !c.spend(windowBytes) {
		return nil
	}
	r, err := zlib.NewReader(bytes.NewReader(compressed))
	if err == nil {
		text, err = io.ReadAll(io.LimitReader(r, maxInflated))
	}
	if !c.spend(len(text)) || err != nil || len(text) == maxInflated {
		c.report(LocationUnchecked)
	}
	return text
}

// decodeProfile decodes a metadata profile from a text chunk. A profile consists of a name line, a length line, and
// the content in hexadecimal.
func (c *cleaner) decodeProfile(text []byte) []byte {
	lines := bytes.SplitN(bytes.TrimSpace(text), []byte("\n"), 3)
	profile, err := hex.AppendDecode(nil, bytes.ReplaceAll(lines[len(lines)-1], []byte("\n"), nil))
	if err != nil {
		c.report(LocationUnchecked)
	}
	return profile
}
