package mileage

// establishUnit determines the unit that the odometer shows. Entering miles for kilometres hides a rollback of 38%,
// so one member's word does not change the unit to miles. A change to kilometres hides nothing.
func (v *View) establishUnit() {
	v.shownUnit = v.declared
	var before, pending *Point // the last reading in kilometres, and the first unconfirmed one in miles
	miles := map[string]int{}  // by author, the readings of the current odometer in miles minus those in kilometres
	for i := range v.accepted {
		p := &v.accepted[i]
		if i > 0 && p.Segment != v.accepted[i-1].Segment {
			clear(miles)
		}
		switch {
		case p.Unit == "KMT" && p.fromDevice() && v.shownUnit != "":
			// Control units count kilometres, whatever the dashboard shows.
		case p.Unit == "KMT":
			v.shownUnit, before, pending = p.Unit, p, nil
			miles[p.Author]--
		default:
			miles[p.Author]++
			if v.shownUnit != "KMT" || pending != nil && pending.Author != p.Author || v.expectsMiles(before, p, miles) {
				v.shownUnit, pending = p.Unit, nil
			} else if pending == nil {
				pending = p
			}
		}
	}
	v.unitChange = pending
}

// expectsMiles reports whether a reading in miles needs no confirmation, although the reading before it was in
// kilometres. That reading is nil if only the vehicle's particulars specify kilometres.
func (v *View) expectsMiles(before, p *Point, miles map[string]int) bool {
	others := 0
	for author, n := range miles {
		if author != p.Author {
			others += n
		}
	}
	declared := v.declared == "SMI" && p.Segment == 0
	onlyDelivered := v.declared == "" && before != nil && before.Distance < newVehicle
	return p.exempt || others > 0 || declared || onlyDelivered
}

// UnitChange returns the first reading after a change to miles that no other member has confirmed, or nil.
func (v *View) UnitChange() *Point { return v.unitChange }
