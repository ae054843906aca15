//go:build js && report

package main

import (
	"syscall/js"

	"github.com/milepost-log/milepost/internal/receipt"
)

// main exports report, outside and checkReceipts to the page as milepostReport, milepostOutside and milepostReceipts,
// then blocks so that the functions stay callable.
func main() {
	js.Global().Set("milepostReport", js.FuncOf(func(_ js.Value, args []js.Value) any {
		html, failure := report(requestOf(args[0]), args[0].Get("name").String())
		return map[string]any{"html": html, "error": failure}
	}))
	js.Global().Set("milepostOutside", js.FuncOf(func(_ js.Value, args []js.Value) any {
		return texts(outside(requestOf(args[0])))
	}))
	js.Global().Set("milepostReceipts", js.FuncOf(func(_ js.Value, args []js.Value) any {
		var other []byte
		if file := args[0].Get("other"); file.Truthy() {
			other = make([]byte, file.Length())
			js.CopyBytesToGo(other, file)
		}
		a := checkReceipts(requestOf(args[0]), other)
		return map[string]any{
			"error": a.Error, "state": a.State, "lead": a.Lead, "rest": a.Rest, "receipts": list(a.Receipts, receiptValue),
			"technical": texts(a.Technical), "fingerprint": a.Fingerprint,
		}
	}))
	select {}
}

func receiptValue(r shownReceipt) any {
	return map[string]any{"heading": r.Heading, "facts": list(r.Facts, func(f receipt.Fact) any { return []any{f.Name, f.Value} })}
}
