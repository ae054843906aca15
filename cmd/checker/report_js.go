//go:build js && report

package main

import "syscall/js"

// main exports report to the page as milepostReport(request), then blocks so that the function stays callable.
func main() {
	js.Global().Set("milepostReport", js.FuncOf(func(_ js.Value, args []js.Value) any {
		html, failure := report(requestOf(args[0]), args[0].Get("name").String())
		return map[string]any{"html": html, "error": failure}
	}))
	select {}
}
