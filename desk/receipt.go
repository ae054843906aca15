package desk

import (
	"github.com/milepost-log/milepost/internal/receipt"
	"github.com/milepost-log/milepost/verify"
)

// Receipt describes a verified receipt for an event that a desk recorded off-log. It can be encoded as JSON, and its
// Text method formats it for a terminal.
type Receipt = receipt.Report

// IsReceipt reports whether a file is a receipt rather than a proof file. It verifies nothing.
func IsReceipt(data []byte) bool { return receipt.Detect(data) }

// VerifyReceipt verifies a receipt offline, without a desk. The error code is "inclusion" if the log does not commit to
// the receipt's event.
func VerifyReceipt(data []byte, opt verify.Options) (*Receipt, error) {
	return receipt.Verify(data, opt)
}
