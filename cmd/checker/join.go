//go:build !js

package main

import (
	"encoding/binary"
	"errors"
)

// dataSection is the ID of the WebAssembly section that initialises memory (core specification, 5.5.14).
const dataSection = 11

// maxGap is the longest run of zeros that join stores instead of starting a new segment.
const maxGap = 4096

var errWasm = errors.New("cannot parse the linker's WebAssembly output")

// join merges a program's data segments into a few long ones without changing its initial memory. Go's linker starts
// a new segment after every run of eight zeros, and the resulting 100,000 headers compress worse than the zeros.
func join(program []byte) ([]byte, error) {
	const header = 8
	if len(program) < header {
		return nil, errWasm
	}
	out, rest := program[:header:header], program[header:]
	for len(rest) > 0 {
		size, n := binary.Uvarint(rest[1:])
		if n <= 0 || uint64(len(rest)-1-n) < size {
			return nil, errWasm
		}
		id, section := rest[0], rest[1+n:1+n+int(size)]
		rest = rest[1+n+int(size):]
		if id == dataSection {
			pieces, err := readData(section)
			if err != nil {
				return nil, err
			}
			section = writeData(pieces)
		}
		out = binary.AppendUvarint(append(out, id), uint64(len(section)))
		out = append(out, section...)
	}
	return out, nil
}

// piece is a data segment: the initial content of memory at an address.
type piece struct {
	at   int
	data []byte
}

// readData parses the segments, which are in address order, and merges those that are close together.
func readData(section []byte) (pieces []piece, err error) {
	count, n := binary.Uvarint(section)
	section = section[max(n, 0):]
	for range count {
		// The header is memory index 0, followed by the address as "i32.const N; end".
		at, n := signed(section[min(2, len(section)):])
		if n == 0 || section[0] != 0 || section[1] != 0x41 || len(section) < 3+n || section[2+n] != 0x0b {
			return nil, errWasm
		}
		section = section[3+n:]
		size, n := binary.Uvarint(section)
		if n <= 0 || uint64(len(section)-n) < size {
			return nil, errWasm
		}
		data := section[n : n+int(size)]
		section = section[n+int(size):]
		if last := len(pieces) - 1; last >= 0 {
			p := &pieces[last]
			if gap := at - p.at - len(p.data); gap >= 0 && gap <= maxGap {
				p.data = append(append(p.data, make([]byte, gap)...), data...)
				continue
			}
		}
		pieces = append(pieces, piece{at, append([]byte(nil), data...)})
	}
	return pieces, nil
}

func writeData(pieces []piece) []byte {
	out := binary.AppendUvarint(nil, uint64(len(pieces)))
	for _, p := range pieces {
		out = append(appendSigned(append(out, 0, 0x41), p.at), 0x0b)
		out = append(binary.AppendUvarint(out, uint64(len(p.data))), p.data...)
	}
	return out
}

// signed decodes a non-negative signed LEB128 number. n is 0 if the input is invalid or negative.
func signed(b []byte) (value, n int) {
	for i := 0; i < len(b) && i < 5; i++ {
		value |= int(b[i]&0x7f) << (7 * i)
		if b[i] < 0x80 {
			if b[i]&0x40 != 0 {
				return 0, 0 // negative
			}
			return value, i + 1
		}
	}
	return 0, 0
}

func appendSigned(b []byte, value int) []byte {
	for ; value >= 0x40; value >>= 7 {
		b = append(b, byte(value)|0x80)
	}
	return append(b, byte(value))
}
