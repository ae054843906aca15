package api

import (
	"encoding/json"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
)

type order struct {
	Method string `json:"method"`
	Items  []struct {
		Number   string `json:"number"`
		Quantity int64  `json:"quantity"`
	} `json:"items"`
}

func FuzzDecodeOrder(f *testing.F) {
	for _, seed := range []string{`{"method":"pickup","items":[{"number":"1","quantity":2}]}`, `{} {}`, `{"items":1}`, ``} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		_, err := decodeJSON[order](data)
		if err == nil && !json.Valid(data) {
			t.Error("accepted invalid JSON")
		}
		if err != nil && fault.Code(err) != "field" && fault.Code(err) != "request_form" {
			t.Errorf("unexpected error: %v", err)
		}
	})
}
