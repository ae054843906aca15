package vehicles

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// diagnostics returns the latest measured value of each item, with the date of its scan. If a scan omits an item,
// the earlier value still applies. Trouble codes are the exception: a scan that lists no codes clears the earlier
// ones.
func diagnostics(history *readmodel.History) (tiles []Tile) {
	var scans []*record.Record
	for _, result := range slices.Backward(history.InForce) {
		if r := result.Record; r != nil && r.Type == rectype.DiagnosticScan {
			scans = append(scans, r)
		}
	}
	slices.SortStableFunc(scans, func(a, b *record.Record) int { return b.EventTime.Compare(a.EventTime) })
	for _, item := range []string{"dtcs", "mil_on", "battery_12v_mv", "soh_100", "fl", "fr", "rl", "rr"} {
		for _, scan := range scans {
			if value := scanValue(scan.Body, item); !value.IsZero() {
				tiles = append(tiles, Tile{
					Label: i18n.M("field." + item), Value: value, Detail: i18n.Value(i18n.Date(scan.EventTime)),
				})
				break
			}
		}
	}
	return tiles
}

// scanValue formats one item of a scan. The result is zero if the scan did not measure it.
func scanValue(scan jcs.Value, item string) i18n.Message {
	switch value, pads := scan.Get(item), scan.Get("brake_pad_wear"); {
	case item == "dtcs" && !scan.Has(item):
		return i18n.M("scan.no_codes")
	case item == "dtcs":
		var codes []string
		for _, fault := range value.List {
			codes = append(codes, fault.Get("code").Str)
		}
		return i18n.Value(codes)
	case pads.Has(item):
		return i18n.Value(pads.Get(item).Int)
	case !scan.Has(item):
		return i18n.Message{}
	case item == "battery_12v_mv":
		return i18n.Value(i18n.Hundredths(value.Int / 10))
	case item == "soh_100":
		return i18n.Value(i18n.Hundredths(value.Int))
	case value.Int == 1:
		return i18n.M("code.yes")
	}
	return i18n.M("code.no")
}
