package visits

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/workshop/setup"
)

// lastNumberSetting holds the highest number that an order has had after the workshop's prefix.
const lastNumberSetting = "visits.last_number"

// compactNumber is the expression of the index visits_by_number.
var compactNumber = search.CompactSQL("input ->> 'order'")

func numberTaken(tx *store.Tx, id, number string) (bool, error) {
	return store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM visits INDEXED BY visits_by_number
		WHERE `+compactNumber+` = `+search.CompactSQL("?")+` AND stage <> '' AND id <> ?)`, number, id)
}

// checkNumber rejects a typed number that another order has. Earlier releases allowed duplicates, so an order can
// retain the number under which it is already searchable.
func (r *Review) checkNumber(tx *store.Tx) (err error) {
	if r.Order == "" || !r.Errors["order"].IsZero() {
		return nil
	}
	if r.numberTaken, err = numberTaken(tx, r.ID, r.Order); r.numberTaken && r.Order != r.Numbered {
		r.Errors["order"] = i18n.M("repair.error.number_taken")
	}
	return err
}

// assignNumber gives an order the next number, unless staff have typed one.
func (v *Visit) assignNumber(tx *store.Tx) error {
	if v.Order != "" && v.Order == v.Numbered {
		return nil
	}
	settings, err := setup.Load(tx)
	stored, errStored := tx.Setting(lastNumberSetting)
	gap, errGap := receipts.LastGap(tx)
	if err = errors.Join(err, errStored, errGap); err != nil {
		return err
	}
	last, _ := strconv.Atoi(stored) // 0 at first
	if v.Order != "" {
		// Continue a series that staff have begun, but not from a mistyped number far ahead of it.
		const longestJump = 10_000
		digits, ours := strings.CutPrefix(v.Order, settings.Prefix)
		if typed, err := strconv.Atoi(digits); err == nil && ours && typed < last+longestJump {
			last = max(last, typed)
		}
	}
	prefix := settings.Prefix
	if gap.Last != 0 { // the numbers that were issued after the restored backup are unknown
		prefix += fmt.Sprintf("R%d-", gap.Last)
	}
	for taken := v.Order == ""; taken; {
		last++
		v.Order = prefix + strconv.Itoa(last)
		if taken, err = numberTaken(tx, v.ID, v.Order); err != nil {
			return err
		}
	}
	v.Numbered = v.Order
	return tx.SetSetting(lastNumberSetting, strconv.Itoa(last))
}
