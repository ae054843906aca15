package histories

import (
	"encoding/json"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/desk"
	"github.com/milepost-log/milepost/verify"
)

// receiptResult is the output of `verify --json` for a receipt.
type receiptResult struct {
	Verified bool          `json:"verified"`
	Code     string        `json:"code,omitempty"`
	Reason   string        `json:"reason,omitempty"`
	Receipt  *desk.Receipt `json:"receipt,omitempty"`
}

// verifyReceipt verifies the receipt for an event that a desk recorded off-log. It prints the receipt's content only
// if verification succeeds.
func verifyReceipt(c *cli.Context, data []byte, opt verify.Options) error {
	report, err := desk.VerifyReceipt(data, opt)
	result := receiptResult{Verified: err == nil, Receipt: report}
	if err != nil {
		result.Code, result.Reason = fault.Code(err), err.Error()
	}
	switch {
	case c.Bool("json"):
		enc := json.NewEncoder(c.App.Writer)
		enc.SetIndent("", "  ")
		if err := enc.Encode(result); err != nil {
			return err
		}
	case result.Verified:
		fmt.Fprint(c.App.Writer, report.Text())
	default:
		fmt.Fprintf(c.App.Writer, "NOT VERIFIED: %s [%s]\n", result.Reason, result.Code)
	}
	if !result.Verified {
		return fault.Refuse(command.ErrShown)
	}
	return nil
}
