package recording

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/record"
)

const (
	// maxVehicles limits the vehicles on one form, because all of a form's records are signed in one transaction.
	maxVehicles   = 5000
	maxListLength = 100_000 // characters

	checkDigit  = 8  // index of the check digit in a VIN
	serialStart = 11 // index at which a VIN's serial number starts
)

var (
	listSeparator = regexp.MustCompile(`[\n\t,;]`)
	vinRange      = regexp.MustCompile(`^(\w{17}) *(?:-|–|\.\.) *(\w{17})$`)

	errTooManyVehicles = i18n.M("record.error.too_many", "limit", maxVehicles)
)

// parseVINs reads a list of VINs and ranges, and returns the vehicles sorted and without repetitions.
func parseVINs(text string) (vins []string, problem i18n.Message) {
	for _, item := range listSeparator.Split(text, -1) {
		item = strings.TrimSpace(item)
		if vin, err := authz.VehicleID(item); err == nil {
			vins = append(vins, vin)
		} else if ends := vinRange.FindStringSubmatch(strings.ToUpper(item)); ends != nil {
			expanded, problem := expandRange(ends[1], ends[2])
			if !problem.IsZero() {
				return nil, problem
			}
			vins = append(vins, expanded...)
		} else if item != "" {
			return nil, i18n.M("record.error.vin", "vin", fmt.Sprintf("%.40s", item))
		}
		if len(vins) > maxVehicles {
			return nil, errTooManyVehicles
		}
	}
	slices.Sort(vins)
	return slices.Compact(vins), i18n.Message{}
}

// expandRange lists the VINs from first to last, which may differ only in their serial number and check digit.
func expandRange(first, last string) (vins []string, problem i18n.Message) {
	invalid := i18n.M("record.error.range", "first", first, "last", last)
	start := max(serialStart, len(strings.TrimRight(first, "0123456789")))
	from, fromErr := strconv.Atoi(first[start:])
	to, toErr := strconv.Atoi(last[start:])
	_, vinErr := record.ParseVIN(first)
	if errors.Join(fromErr, toErr, vinErr) != nil || from > to {
		return nil, invalid
	}
	if to-from >= maxVehicles {
		return nil, errTooManyVehicles
	}
	// Outside North America and China, position 9 may be a fixed character that only happens to be a valid check
	// digit.
	compulsory := record.VIN(withNinth(first, 'Z')).CheckDigit() == record.CheckBad
	computed := compulsory || first[checkDigit] != last[checkDigit]
	if !computed && from < to && withCheckDigit(first) == first && withCheckDigit(last) == last {
		return nil, i18n.M("record.error.range_ambiguous", "first", first, "last", last)
	}
	for serial := from; serial <= to; serial++ {
		vin := fmt.Sprintf("%s%0*d", first[:start], len(first)-start, serial)
		if computed {
			vin = withCheckDigit(vin)
		}
		vins = append(vins, vin)
	}
	if vins[0] != first || vins[len(vins)-1] != last {
		return nil, invalid
	}
	return vins, i18n.Message{}
}

func withNinth(vin string, character rune) string {
	return vin[:checkDigit] + string(character) + vin[checkDigit+1:]
}

func withCheckDigit(vin string) string {
	for _, digit := range "0123456789" {
		if candidate := withNinth(vin, digit); record.VIN(candidate).CheckDigit() == record.CheckOK {
			return candidate
		}
	}
	return withNinth(vin, 'X')
}
