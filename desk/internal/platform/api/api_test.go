package api

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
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

type listing[T any] struct {
	Items []T `json:"items"`
}

func TestDescriptionNamesSchemasAndStatuses(t *testing.T) {
	description := describe([]Endpoint{{
		Pattern: "POST /orders",
		Handler: Handle(func(*ui.Request, order) (listing[order], error) { return listing[order]{}, nil }),
	}})
	names := slices.Sorted(maps.Keys(description["components"].(object)["schemas"].(map[string]object)))
	if want := []string{"Order", "OrderItems", "OrderListing", "Problem", "RowProblem"}; !slices.Equal(names, want) {
		t.Errorf("schemas %q, want %q", names, want)
	}
	operation := description["paths"].(map[string]object)["/orders"]["post"].(object)
	if text, err := json.Marshal(operation); err != nil || strings.Contains(string(text), "properties") {
		t.Errorf("the operation has an anonymous schema: %s (%v)", text, err)
	}
	for _, err := range []error{
		store.ErrNotFound, store.ErrConflict, &http.MaxBytesError{}, errors.New("bug"), fault.New("field", "", ""),
		fault.New("forbidden", "", ""), fault.New("overloaded", "", ""), fault.New("desk_storage", "", ""),
	} {
		if status, _ := ui.Explain(err); operation["responses"].(object)[fmt.Sprint(status)] == nil {
			t.Errorf("status %d is not described", status)
		}
	}
}
