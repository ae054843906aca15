package outlook

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/internal/forecast/dataset"
)

func TestValuesUseOnlyEarlierAndRecentFiles(t *testing.T) {
	now := time.Date(2026, 5, 31, 12, 0, 0, 0, time.UTC)
	service := Service{DB: storetest.OpenWithClock(t, func() time.Time { return now })}
	content := "make,model,year,price,mileage\n"
	for i := range 30 {
		content += fmt.Sprintf("Example,Porto,%d,%d,50000\n", 2019+i%6, 10_000+i%6*2000)
	}
	for _, month := range []string{"2024-08", "2026-03", "2026-03"} {
		file, admin := PriceFile{Month: month, Source: "test", Currency: "eur"}, authz.Principal{Role: authz.Administrator}
		if err := service.ImportPrices(t.Context(), admin, file, dataset.Kilometres, []byte(content)); err != nil {
			t.Fatal(err)
		}
	}
	facts := &vehiclefacts.Facts{Make: "Example", Model: "Porto", Year: 2022, Readings: []forecast.Reading{
		{At: now.AddDate(-2, 0, 0), KM: 30_000}, {At: now.AddDate(-1, 0, 0), KM: 40_000},
	}}
	values := storetest.Read(t, service.DB, func(tx *store.Tx) ([]Value, error) {
		return monthlyValues(tx, facts, Engine{})
	})
	var got []string
	for _, value := range values {
		got = append(got, value.At.Format("Jan ")+value.File.Month)
	}
	want := []string{"May 2026-03", "Apr 2026-03", "Mar 2026-03", "Jul 2024-08", "Jun 2024-08"}
	if !slices.Equal(got, want) {
		t.Fatalf("months and their files = %q, want %q", got, want)
	}
	if may, march := values[0].Price.Likely, values[2].Price.Likely; may.Hundredths >= march.Hundredths {
		t.Errorf("the value went from %v to %v as the vehicle aged", march, may)
	}
}
