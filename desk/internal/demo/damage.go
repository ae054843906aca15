package demo

import "github.com/milepost-log/milepost/desk/internal/platform/form"

// reportDamage lets the portals' users report damage to their vehicles.
func reportDamage(w *world) {
	for _, report := range []struct {
		role             string
		vehicle, daysAgo int
		text             string
	}{
		{"fleet_client", 21, 3, "The sliding door no longer closes."},
		{"fleet_client", 12, 1, "Oil is leaking from the gearbox."},
		{"owner", ownersCar, 2, "A stone has chipped the windscreen."},
		{"parts_buyer", dealersCar, 2, "Water has entered the left rear lamp."},
	} {
		w.today(func() {
			u := w.users[report.role]
			posted := fill(form.View{ID: w.newID()}, "day", w.day(-report.daysAgo), "text", report.text)
			posted.Files = []form.Upload{{Field: "photo", Data: placeholderPhoto()}}
			_, err := u.desk.Damage.Create(w.ctx, u.Principal, vin(report.vehicle), posted)
			w.check(err)
		})
	}
}
