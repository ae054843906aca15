package facts

import (
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

func TestOnlyAChangedFactGetsANewID(t *testing.T) {
	db := storetest.Open(t)
	put := func(day string) int64 {
		study := Fact{Kind: "study", Source: "panel", SourceID: "1", Fields: map[string]string{"date": day}}
		storetest.Update(t, db, func(tx *store.Tx) error { return Put(tx, study) })
		return storetest.Value[int64](t, db, `SELECT max(id) FROM facts HAVING count(*) = 1`)
	}
	if first := put("2027-01-04"); put("2027-01-04") != first || put("2027-01-05") == first {
		t.Error("a repeated fact was replaced, or a changed fact was not")
	}
}

func TestInvalidFieldsAreRefused(t *testing.T) {
	fields := map[string]string{"date": "soon", "vin": "1", "mileage": "-1", "amount": "12", "work": "\xff", "score": "3"}
	errs := Fact{Kind: "service", Source: "workshop", SourceID: "1", Customer: 1, Fields: fields}.validate()
	if len(errs) != len(fields) {
		t.Errorf("not every field was refused: %v", errs)
	}
}

func TestKindsAreTranslated(t *testing.T) {
	for name, kind := range Kinds {
		labels := []i18n.Message{KindLabel(name), kind.Owner.Label()}
		for _, field := range kind.Fields {
			labels = append(labels, FieldLabel(field))
		}
		for _, label := range labels {
			if !i18n.Has(label.ID) {
				t.Errorf("the catalogue lacks %s", label.ID)
			}
		}
	}
}
