package main

import (
	"syscall/js"
	"time"
)

// requestOf reads the JavaScript object that the page passes to the WebAssembly program. The property "file" is a
// Uint8Array, "now" is a time in Unix milliseconds, and the other properties are strings.
func requestOf(v js.Value) request {
	r := request{
		file: make([]byte, v.Get("file").Length()), policy: v.Get("policy").String(), vin: v.Get("vin").String(),
		dashboard: v.Get("dashboard").String(), unit: v.Get("unit").String(), lang: v.Get("lang").String(),
		now: time.UnixMilli(int64(v.Get("now").Float())),
	}
	js.CopyBytesToGo(r.file, v.Get("file"))
	return r
}
