package demo

import (
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/cases/investigation"
)

// investigateRenewals uploads the insurer's list of policies that are due for renewal. It has the vehicles whose
// readings other scenes have contested, an understated mileage and an unknown VIN, and it adds no record to the log.
func investigateRenewals(w *world) {
	const understated, unknown = 8, 900
	w.today(func() {
		var list strings.Builder
		list.WriteString("VIN,Reference,Mileage (km)\n")
		for i, number := range []int{1, 2, ownersCar, 4, 5, clocked, understated, mistyped, mistyped + 1, typedLow} {
			v := w.vehicle(number)
			claimed := v.km(w.now())
			if number == understated {
				claimed /= 2
			}
			fmt.Fprintf(&list, "%s,P-%d,%d\n", v.vin, 4101+i, claimed/100*100)
		}
		fmt.Fprintf(&list, "%s,P-4111,\n", vin(unknown))
		analyst := w.users["insurer"]
		_, err := analyst.desk.Investigations.Create(w.ctx, analyst.Principal, w.newID(), "Renewals",
			investigation.Upload{File: []byte(list.String())})
		w.check(err)
	})
}
