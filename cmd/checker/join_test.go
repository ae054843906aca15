//go:build !js

package main

import (
	"bytes"
	"encoding/binary"
	"testing"
)

// Joining data segments does not change the program's initial memory.
func TestJoinKeepsTheMemory(t *testing.T) {
	t.Parallel()
	pieces := []piece{{8, []byte("one")}, {16, []byte("two")}, {63, []byte("three")}, {70_000, []byte("far")}, {70_003, []byte("next")}, {200_000, bytes.Repeat([]byte{7}, 200)}}
	section := writeData(pieces)
	program := append([]byte("\x00asm\x01\x00\x00\x00"), 10, 3, 1, 2, 3, dataSection)
	program = append(binary.AppendUvarint(program, uint64(len(section))), section...)
	joined, err := join(program)
	if err != nil {
		t.Fatal(err)
	}
	memory := func(program []byte) []byte {
		_, data, _ := bytes.Cut(program, []byte{10, 3, 1, 2, 3, dataSection})
		_, n := binary.Uvarint(data)
		found, err := readData(data[n:])
		if err != nil {
			t.Fatal(err)
		}
		m := make([]byte, 300_000)
		for _, p := range found {
			copy(m[p.at:], p.data)
		}
		return m
	}
	want := make([]byte, 300_000)
	for _, p := range pieces {
		copy(want[p.at:], p.data)
	}
	if !bytes.Equal(memory(joined), want) || !bytes.Equal(memory(program), want) {
		t.Error("joining changed the initial memory")
	}
	if again, err := join(joined); err != nil || !bytes.Equal(again, joined) {
		t.Errorf("joining a second time changed the program: %v", err)
	}
	for n := range program {
		join(program[:n]) // must not panic
	}
}
