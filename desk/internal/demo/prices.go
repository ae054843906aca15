package demo

import (
	"bytes"
	"fmt"
	"math"
	"time"

	"github.com/milepost-log/milepost/desk/internal/clients/outlook"
	"github.com/milepost-log/milepost/internal/forecast/dataset"
)

// importPrices gives the garage a file of used-vehicle prices for every second month of the past year. The manufacturer
// and the insurer get the latest file.
func importPrices(w *world) {
	w.today(func() {
		importers := []string{"administrator", "manufacturer_administrator", "insurer"}
		for monthsAgo := 0; monthsAgo <= 12; monthsAgo += 2 {
			month := time.Date(w.present.Year(), w.present.Month()-time.Month(monthsAgo), 1, 0, 0, 0, 0, time.UTC)
			file := outlook.PriceFile{Month: month.Format("2006-01"), Source: "Invented listings", Currency: "EUR"}
			listings := w.listings(month)
			for _, id := range importers {
				u := w.users[id]
				w.check(u.desk.Outlook.ImportPrices(w.ctx, u.Principal, file, dataset.Kilometres, listings))
			}
			importers = importers[:1]
		}
	})
}

// listings returns a price file in which vehicles lose value with age and mileage.
func (w *world) listings(month time.Time) []byte {
	file := bytes.NewBufferString("make,model,year,price,mileage,fueltype\n")
	for _, m := range models {
		for i := range 60 {
			year := month.Year() - 1 - i%8
			age := float64(month.Year()-year) + float64(month.Month()-6)/12
			km := age * float64(w.between(6_000, 24_000))
			price := m.price * 0.9 * math.Exp(-0.085*age-km/330_000+0.05*w.random.NormFloat64())
			fmt.Fprintf(file, "%s,%s,%d,%.0f,%.0f,%s\n", m.make, m.name, year, price, km, m.fuel)
		}
	}
	return file.Bytes()
}
