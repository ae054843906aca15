package desk

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/record/jcs"
)

// slipEnds is how long the author of a reading puts it right alone.
const slipEnds = 24 * time.Hour

// ownSlip reports whether a visit's mileage can still be put right here.
func (d *Desk) ownSlip(v *Visit) bool {
	return v.Reading != nil && v.Right == "" && d.cfg.Now().Sub(v.Reading.At) < slipEnds
}

// postSlip puts right what was typed wrongly. What was typed first stays in sight.
func (d *Desk) postSlip(c *call) error {
	typed := c.r.FormValue("km")
	d.slips.Lock()
	defer d.slips.Unlock()
	v, err := d.keptVisit(c.r.PathValue("id"))
	if err != nil {
		return err
	}
	if v == nil || v.Reading == nil {
		return errNoPage
	}
	was, unit, err := v.mileage()
	if err != nil {
		return err
	}
	right := Visit{KM: typed, Unit: unit}
	if v.Right != "" && v.Right == right.Shown() { // somebody pressed twice
		c.to("/visit/" + v.ID)
		return nil
	}
	if !d.ownSlip(v) {
		return errNoPage
	}
	is, other, err := right.mileage()
	if err != nil || other != unit || is == was {
		return d.showSaved(c, v, wrong{"km": "Another number than before, such as 84,210."})
	}
	body := jcs.Make(
		jcs.Field{Name: "claim", Value: jcs.Make(jcs.Field{Name: "value", Value: jcs.Number(is)})}, jcs.Field{Name: "field", Value: jcs.Text("value")},
		jcs.Field{Name: "for", Value: jcs.Text("self")}, jcs.Field{Name: "noticed_by", Value: jcs.Text("author")},
		jcs.Field{Name: "reason", Value: jcs.Text(slipOf(was, is))}, jcs.Field{Name: "target", Value: jcs.Text(v.Reading.Hash)})
	if err := d.enterNow(c, "correction.requested/1", v.Vehicle, body); err != nil {
		return err
	}
	v.Right = right.Shown()
	if err := d.keep(v); err != nil {
		return err
	}
	d.wrote(c.account, "put a mileage right", v.Plain())
	c.to("/visit/" + v.ID)
	return nil
}

// slipOf names the slip by which one number became another.
func slipOf(was, is int64) string {
	a, b := fmt.Sprint(was), fmt.Sprint(is)
	sorted := func(s string) string {
		digits := strings.Split(s, "")
		slices.Sort(digits)
		return strings.Join(digits, "")
	}
	switch {
	case len(a) > len(b):
		return "extra_digit"
	case len(a) < len(b):
		return "missing_digit"
	case sorted(a) == sorted(b):
		return "transposed"
	}
	return "digit_typo"
}
