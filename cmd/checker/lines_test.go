//go:build !js

package main

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"io"
	"regexp"
	"testing"

	"github.com/milepost-log/milepost/node/browsertest"
)

// The page's WebAssembly binaries contain no function names, file names or line numbers. The browser tests check
// that they still run.
func TestProgramsWithoutLines_Long(t *testing.T) {
	t.Parallel()
	browsertest.Path(t)
	html, err := built()
	if err != nil {
		t.Fatal(err)
	}
	all := regexp.MustCompile(`id="(program|reporter)">([A-Za-z0-9+/=]+)<`).FindAllSubmatch(html, -1)
	if len(all) != 2 {
		t.Fatalf("the page has %d programs", len(all))
	}
	for _, m := range all {
		packed, err := base64.StdEncoding.DecodeString(string(m[2]))
		if err != nil {
			t.Fatal(err)
		}
		z, err := gzip.NewReader(bytes.NewReader(packed))
		if err != nil {
			t.Fatal(err)
		}
		wasm, err := io.ReadAll(z)
		if err != nil {
			t.Fatal(err)
		}
		start := bytes.Index(wasm, tableMark)
		if start < 0 || bytes.Contains(wasm, []byte("milepost/verify.Verify\x00")) || bytes.Contains(wasm, []byte("verify/verify.go\x00")) {
			t.Errorf("%s: the function table at offset %d is missing or still contains names", m[1], start)
		}
	}
}

// A malformed table cannot break the build.
func TestDropLinesOfDamagedTables(t *testing.T) {
	t.Parallel()
	table := append(append([]byte("before"), tableMark...), bytes.Repeat([]byte{1, 0, 0, 0, 0, 0, 0, 0}, 64)...)
	for n := range table {
		dropLines(bytes.Clone(table[:n]))
		damaged := bytes.Clone(table)
		damaged[n] ^= 0xff
		dropLines(damaged)
	}
}
