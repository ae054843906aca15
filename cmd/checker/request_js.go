package main

import (
	"syscall/js"
	"time"
)

// requestOf reads the JavaScript object that the page passes to the WebAssembly program. The property "file" is a
// Uint8Array, "now" is a time in Unix milliseconds, "summary" is an optional boolean, and the rest are strings.
func requestOf(v js.Value) request {
	r := request{
		file: make([]byte, v.Get("file").Length()), policy: v.Get("policy").String(), vin: v.Get("vin").String(),
		dashboard: v.Get("dashboard").String(), unit: v.Get("unit").String(), lang: v.Get("lang").String(),
		now: time.UnixMilli(int64(v.Get("now").Float())), summary: v.Get("summary").Truthy(),
	}
	js.CopyBytesToGo(r.file, v.Get("file"))
	return r
}

func list[T any](all []T, value func(T) any) []any {
	out := make([]any, len(all))
	for i, v := range all {
		out[i] = value(v)
	}
	return out
}

func texts(all []string) []any { return list(all, func(s string) any { return s }) }
