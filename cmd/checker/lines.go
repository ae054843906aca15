//go:build !js

package main

import (
	"bytes"
	"encoding/binary"
)

// supportedRelease is the Go release for which dropLines can parse the function table. dropLines does not change a
// program that was built by any other release.
const supportedRelease = "go1.26"

// tableMark is the start of the function table (runtime.pcHeader): its version, minimum instruction size and pointer
// size.
var tableMark = []byte{0xf1, 0xff, 0xff, 0xff, 0, 0, 1, 8}

// dropLines zeroes the function names, file names and line numbers, which only stack traces use. This makes the
// download a tenth smaller. Data that the runtime needs is preserved. The program must have been processed by join.
func dropLines(program []byte) {
	start := bytes.Index(program, tableMark)
	if start < 0 {
		return
	}
	t := functions(program[start:])
	header := [9]uint64{}
	if _, err := binary.Decode(t, binary.LittleEndian, &header); err != nil {
		return
	}
	count, size := header[1], uint64(len(t))
	names, units, places, funcs := header[4], header[5], header[7], header[8]
	if names > units || units > places || places > funcs || funcs > size || count > (size-funcs)/8 {
		return
	}
	// These are sets of PC-value tables, in which each table is identified by its offset.
	used, lines := map[uint32]bool{}, map[uint32]bool{}
	for i := range count {
		at := funcs + uint64(t.number(funcs+8*i+4))
		if at+functionSize > size || at+functionSize+4*uint64(t.number(at+28)) > size || names+uint64(t.number(at+4)) > units ||
			places+uint64(max(t.number(at+20), t.number(at+24))) > funcs {
			return
		}
		used[t.number(at+16)] = true // stack depth table
		lines[t.number(at+20)], lines[t.number(at+24)] = true, true
		for j := range uint64(t.number(at + 28)) {
			used[t.number(at+functionSize+4*j)] = true
		}
		name, _, _ := bytes.Cut(t[names+uint64(t.number(at+4)):units], []byte{0})
		switch {
		case bytes.HasPrefix(name, []byte("reflect.")): // package reflect looks up two of its functions by name
		case bytes.HasPrefix(name, runtimePrefix):
			clear(name[len(runtimePrefix):])
		default:
			clear(name)
			clear(t[at+4 : at+8])
		}
		clear(t[at+20 : at+28]) // file and line tables
		clear(t[at+32 : at+40]) // compilation unit and first line
	}
	for offset := range lines {
		if table := t[places+uint64(offset) : funcs]; offset != 0 && !used[offset] {
			clear(table[:tableEnd(table)])
		}
	}
	clear(t[units:places]) // file names
}

// runtimePrefix is the prefix by which the runtime recognises its own functions.
var runtimePrefix = []byte("runtime.")

// functionSize is the size of runtime._func, excluding the offsets that follow it.
const functionSize = 44

type functions []byte

func (t functions) number(at uint64) uint32 { return binary.LittleEndian.Uint32(t[at:]) }

// tableEnd returns the length of a table of varint pairs. A zero value ends the table, except in the first pair.
func tableEnd(table []byte) (n int) {
	for first := true; ; first = false {
		value, size := binary.Uvarint(table[n:])
		if n += max(size, 0); size <= 0 || value == 0 && !first {
			return n
		}
		_, size = binary.Uvarint(table[n:])
		n += max(size, 0)
	}
}
