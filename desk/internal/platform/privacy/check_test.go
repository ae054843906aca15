package privacy

import (
	"testing"
)

func TestCheck(t *testing.T) {
	known := []string{"Hélène Exemple", "AB-123-CD", "Ring", ""}
	for _, text := range []string{
		"call 06 39 98 12 34", "tel:0639981234.", "+44 (0)7700 900123", "030 / 23125 123", "(202) 555-0143",
		"333 1234567", "odile@mail.example", "pour Mme Modèle", "Herr Muster holt ab", "for HELENE EXEMPLE", "ab123cd",
	} {
		if Check(text, known...).IsZero() {
			t.Errorf("%q was accepted", text)
		}
	}
	for _, text := range []string{
		"", "Tyres 205/55 R16 91V", "Service at 120 000 km", "Next 01.02.2027 90000 km", "Pads 41060-3NA0A", "Spring",
		"Bosch 0 986 494 596", "Recall 26V-014", "Torque 120@90", "P0420 cleared",
	} {
		if problem := Check(text, known...); !problem.IsZero() {
			t.Errorf("%q: %s", text, problem)
		}
	}
	if problem := CheckIdentifier("0986494596"); !problem.IsZero() {
		t.Errorf("a part number: %s", problem)
	}
}

func FuzzCheck(f *testing.F) {
	f.Add("Brakes", "Odile")
	f.Fuzz(func(t *testing.T, text, name string) {
		if Check(text+" odile@mail.example", name).IsZero() {
			t.Error("the text conceals an email address")
		}
	})
}
