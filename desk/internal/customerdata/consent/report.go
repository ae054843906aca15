package consent

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// latestZone is the largest offset from UTC. A date may be that far ahead of the desk's clock.
const latestZone = 14 * time.Hour

// Report stores a decision that a business function collected on the given day (YYYY-MM-DD), and reports whether it
// changed anything. It skips each channel that has a later decision, so that an outdated file cannot reverse a
// withdrawal. Of two decisions on the same day, the stricter applies. The customer may be a merged record.
func (s *Service) Report(
	tx *store.Tx, by authz.Principal, supplier authz.Function, day string, d Decision,
) (changed bool, err error) {
	if !by.ActsFor(supplier) {
		return false, authz.ErrForbidden
	}
	decided, err := time.Parse(time.DateOnly, day)
	if err != nil || decided.After(tx.Now().Add(latestZone)) {
		return false, form.Errors{"date": i18n.M("consent.error.date")}
	}
	if err := d.validate(decided); err != nil {
		return false, err
	}
	var merged time.Time
	err = tx.Get(`SELECT coalesce(merged_into, id), merged_at FROM customers LEFT JOIN merges ON duplicate = id
		WHERE id = ?`, d.Customer).Scan(&d.Customer, &merged)
	if err != nil || d.Granted && !decided.After(merged) {
		return false, err // repeating a consent must not revive it after a merge has suspended it
	}
	states, err := Of(tx, d.Customer)
	if err != nil {
		return false, err
	}
	d.supplier, d.day, d.Channels = supplier, day, slices.Clone(d.Channels)
	for _, state := range states {
		if state.Purpose == d.Purpose && !d.supersedes(state) {
			d.Channels = slices.DeleteFunc(d.Channels, func(c string) bool { return slices.Contains(state.Channels, c) })
		}
	}
	if len(d.Channels) == 0 {
		return false, nil
	}
	_, err = s.apply(tx, by, d)
	return true, err
}

// supersedes compares a reported decision with a stored one. A withdrawal has the earliest possible expiry.
func (d Decision) supersedes(stored State) bool {
	return d.day > stored.Day || d.day == stored.Day && d.Expires.Before(stored.Expires)
}
