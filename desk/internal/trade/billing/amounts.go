package billing

import (
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

const (
	// maxAmount limits the value of a line, document or payment, so that multiplying by a VAT rate cannot overflow.
	maxAmount = 1_000_000_000_00

	// hundredPercent represents 100%. VAT rates are stored in hundredths of a per cent.
	hundredPercent = 100_00
)

var errTooLarge = refusal(i18n.M("billing.too_large"))

func inRange(hundredths int64) bool { return -maxAmount <= hundredths && hundredths <= maxAmount }

// divide returns the rounded quotient, with halves rounded away from zero. The divisor must be positive.
func divide(dividend, divisor int64) int64 {
	if dividend < 0 {
		return -divide(-dividend, divisor)
	}
	return (2*dividend + divisor) / (2 * divisor)
}

func vatOn(net, rate int64) int64 { return divide(net*rate, hundredPercent) }

func withoutVAT(gross, rate int64) int64 { return divide(gross*hundredPercent, hundredPercent+rate) }

// sumLines validates lines and returns their total.
func sumLines(lines []Line) (total int64, err error) {
	const maxLines, maxQuantity = 2000, 1_000_000
	if len(lines) == 0 {
		return 0, refusal(i18n.M("billing.no_lines"))
	}
	for i, line := range lines {
		if line.Quantity < 1 || line.Quantity > maxQuantity || strings.TrimSpace(line.Description) == "" {
			return 0, refusal(i18n.M("billing.bad_line", "line", i+1))
		}
		if total += line.Total(); !inRange(line.UnitPrice) || !inRange(total) || i == maxLines {
			return 0, errTooLarge
		}
	}
	if total < 0 {
		return 0, refusal(i18n.M("billing.negative"))
	}
	return total, nil
}
