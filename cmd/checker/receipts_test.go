//go:build !js

package main

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"
	"time"
)

// receiptData reads a file of a desk that shipped an order, was restored, and then cancelled the same order.
func receiptData(t testing.TB, name string) []byte {
	return testdata(t, "../../internal/receipt/testdata/"+name)
}

func TestReceiptsAreVerifiedAndCompared(t *testing.T) {
	t.Parallel()
	placed, shipped := receiptData(t, "order-placed.milereceipt"), receiptData(t, "order-shipped.milereceipt")
	req := request{file: shipped, policy: string(receiptData(t, "order.policy")), vin: "typed earlier", now: afterReceipts}
	for name, test := range map[string]struct {
		other []byte
		state string
		shown int
	}{
		"alone":             {nil, "yes", 1},
		"previous revision": {placed, "yes", 2},
		"conflict":          {receiptData(t, "order-cancelled.milereceipt"), "no", 2},
		"altered":           {bytes.Replace(placed, []byte("45.00"), []byte("35.00"), 1), "cant_say", 1},
		"empty":             {[]byte{}, "cant_say", 1},
	} {
		if a := checkReceipts(req, test.other); a.State != test.state || len(a.Receipts) != test.shown {
			t.Errorf("%s: got %+v", name, a)
		}
	}
}

func TestReceiptLinkInABrowser_Long(t *testing.T) {
	t.Parallel()
	b, dir := openBrowser(t), site(t)
	put(t, dir, "trust.policy", receiptData(t, "order.policy"))
	put(t, dir, "file", receiptData(t, "order-shipped.milereceipt"))
	put(t, dir, "other", receiptData(t, "order-cancelled.milereceipt"))
	server := httptest.NewServer(http.FileServer(http.Dir(dir)))
	defer server.Close()
	p := b.open(server.URL+"/checker.html?file=file", 1280, clockAt(afterReceipts))
	p.eval(`document.querySelector(".answer.yes")?.textContent`)
	p.expect("P-1", "TRACK-1")
	p.choose("other-receipt", filepath.Join(dir, "other"))
	p.eval(`document.querySelector(".answer.no")?.textContent`)
	p.screen("receipts", 1280, 900)
}

var afterReceipts = time.Date(2028, 1, 1, 0, 0, 0, 0, time.UTC)
