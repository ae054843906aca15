//go:build js && report

package main

import "syscall/js"

// main exports report and outside to the page as milepostReport(request) and milepostOutside(request), then blocks so
// that the functions stay callable.
func main() {
	js.Global().Set("milepostReport", js.FuncOf(func(_ js.Value, args []js.Value) any {
		html, failure := report(requestOf(args[0]), args[0].Get("name").String())
		return map[string]any{"html": html, "error": failure}
	}))
	js.Global().Set("milepostOutside", js.FuncOf(func(_ js.Value, args []js.Value) any {
		return texts(outside(requestOf(args[0])))
	}))
	select {}
}
