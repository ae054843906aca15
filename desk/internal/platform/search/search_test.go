package search

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

func addVehicle(tx *store.Tx, id int64, values map[Field]string) error {
	err := tx.Exec(`INSERT INTO vehicles (id, vin) VALUES (?, ?)`, id, fmt.Sprint(id))
	for field, value := range values {
		err = errors.Join(err, Vehicles.Add(tx, id, field, value))
	}
	return err
}

func find(t *testing.T, db *store.DB, q Query) store.Page[int64] {
	t.Helper()
	return storetest.Read(t, db, func(tx *store.Tx) (store.Page[int64], error) { return Vehicles.Find(tx, q) })
}

func TestFind(t *testing.T) {
	db := storetest.Open(t)
	storetest.Update(t, db, func(tx *store.Tx) error {
		return errors.Join(
			addVehicle(tx, 1, map[Field]string{VIN: "VF1RJA00968123456", Plate: "GH-482-KL", Order: "OR-71"}),
			addVehicle(tx, 2, map[Field]string{VIN: "WVWZZZ1KZ9W654321", Name: "Citroën Grand C4 Straße", Order: "OR-7"}),
		)
	})
	for text, want := range map[string][]int64{
		"VF1RJA00968123456": {1}, "vf1": {1}, "a0096": {1}, "123 456": {1}, "56": {1},
		"gh482kl": {1}, "482-K": {1}, "ＧＨ-482": {1},
		"or 7": {2, 1}, "71": {1},
		"citroen": {2}, "CITROE\u0308N gr": {2}, "c4 citroën": {2}, "citroen c4": {2}, "strasse": {2},
		"itroen": nil, "": nil, "%": nil, `" OR 1=1 --`: nil, "\xff\x00": nil,
	} {
		if got := find(t, db, Query{Text: text}).Items; !slices.Equal(got, want) {
			t.Errorf("%q finds %v, want %v", text, got, want)
		}
	}
	if got := find(t, db, Query{Text: "GH-482", Exclude: Plate}).Items; got != nil {
		t.Errorf("an excluded field finds %v", got)
	}
	storetest.Update(t, db, func(tx *store.Tx) error { return Vehicles.Set(tx, 1, Plate, "XY-999") })
	old, current := find(t, db, Query{Text: "GH-482"}), find(t, db, Query{Text: "XY9"})
	if old.Items != nil || current.Items == nil {
		t.Errorf("after a change the old plate finds %v and the new one %v", old.Items, current.Items)
	}
}

func TestPagesListEachMatchOnce(t *testing.T) {
	db := storetest.Open(t)
	var want, got []int64
	storetest.Update(t, db, func(tx *store.Tx) (err error) {
		for id := int64(1); id <= 2*store.PageSize+5; id++ {
			repeated := fmt.Sprintf("0000%d", id%7) // matches at several positions, in two fields
			err = errors.Join(err, addVehicle(tx, id, map[Field]string{VIN: repeated, Plate: repeated}))
			want = append(want, id)
		}
		return err
	})
	q := Query{Text: "00"}
	for range 3 {
		found := find(t, db, q)
		got, q.After = append(got, found.Items...), found.Next
	}
	if slices.Sort(got); !slices.Equal(got, want) || q.After != "" {
		t.Errorf("three pages list %v and end with cursor %q", got, q.After)
	}
}

func TestPhoneKey(t *testing.T) {
	for text, want := range map[string]string{
		"06 39 98 12 34": "639981234", "+33 6 39 98 12 34": "639981234", "0033 (0)639981234": "639981234",
		"06.39": "639", "OR-7": "",
	} {
		if got := PhoneKey(text); got != want {
			t.Errorf("PhoneKey(%q) = %q, want %q", text, got, want)
		}
	}
}

func FuzzValueFindsItself(f *testing.F) {
	f.Add("Jean-Pierre d’Aubigné")
	f.Add("B\u202e-\xff 1")
	f.Fuzz(func(t *testing.T, value string) {
		for _, field := range []Field{VIN, Plate, Order, Name, Phone, Email} {
			terms, query := field.terms(value), Normalise(value)
			if slices.Contains(terms, query) != (query != "") || !utf8.ValidString(strings.Join(terms, " ")) {
				t.Errorf("field %s: terms %q for query %q", field, terms, query)
			}
		}
	})
}
