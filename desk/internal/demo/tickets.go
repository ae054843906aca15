package demo

import "github.com/milepost-log/milepost/desk/internal/clients/helpdesk"

// askForHelp opens support tickets on both portals. Staff have answered the older ones.
func askForHelp(w *world) {
	for _, t := range []struct {
		daysAgo              int
		client, staff        string // role IDs
		subject, body, reply string
	}{
		{
			4, "fleet_client", "reception", "Courtesy van in Grenoble",
			"Can you lend us a van while Van 6 is in your workshop?", "Yes. A Kangoo is ready for you from tomorrow.",
		},
		{
			1, "fleet_client", "reception", "Damaged wiper blades",
			"Two wiper blades of our last order arrived bent. Please send a credit note.", "",
		},
		{
			4, "parts_buyer", "manufacturer", "Saturday deliveries",
			"Does your courier deliver on Saturdays?", "Only for orders that we receive by noon on Friday.",
		},
		{0, "owner", "reception", "Winter tyres", "Can you store my winter tyres?", "Yes. Leave them when you collect the car."},
		{1, "parts_buyer", "manufacturer", "Superseded brake pads", "Do the new front pads fit a 2019 Clio?", ""},
	} {
		at := w.present
		if t.daysAgo > 0 {
			at = w.ago(t.daysAgo, 9)
		}
		w.at(at, func() {
			client, staff := w.users[t.client], w.users[t.staff]
			question := helpdesk.Post{FormID: w.newID(), Priority: helpdesk.Normal, Subject: t.subject, Body: t.body}
			if t.reply == "" {
				question.Priority = helpdesk.High
			}
			ticket, err := client.desk.Help.Post(w.ctx, client.Principal, question)
			if w.check(err) && t.reply != "" {
				reply := helpdesk.Post{FormID: w.newID(), Ticket: ticket.ID, Priority: question.Priority, Body: t.reply}
				_, err = staff.desk.Help.Post(w.ctx, staff.Principal, reply)
				w.check(err)
			}
		})
	}
}
