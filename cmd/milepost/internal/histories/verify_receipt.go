package histories

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/desk"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/receipt"
	"github.com/milepost-log/milepost/verify"
)

// receiptResult is the output of `verify --json` for a receipt.
type receiptResult struct {
	Verified bool          `json:"verified"`
	Code     string        `json:"code,omitempty"`
	Reason   string        `json:"reason,omitempty"`
	Receipt  *desk.Receipt `json:"receipt,omitempty"`
}

func checkReceipt(data []byte, opt verify.Options) receiptResult {
	report, err := desk.VerifyReceipt(data, opt)
	if err != nil {
		return receiptResult{Code: fault.Code(err), Reason: err.Error()}
	}
	return receiptResult{Verified: true, Receipt: report}
}

// text includes the receipt's content only if it is verified.
func (r receiptResult) text() string {
	if r.Verified {
		return r.Receipt.Text()
	}
	return fmt.Sprintf("NOT VERIFIED: %s [%s]\n", r.Reason, r.Code)
}

func printReceipts[T receiptResult | comparison](c *cli.Context, result T, text string, passed bool) error {
	if c.Bool("json") {
		enc := json.NewEncoder(c.App.Writer)
		enc.SetIndent("", "  ")
		if err := enc.Encode(result); err != nil {
			return err
		}
	} else {
		fmt.Fprint(c.App.Writer, text)
	}
	if !passed {
		return fault.Refuse(command.ErrShown)
	}
	return nil
}

// verifyReceipt verifies the receipt for an event that a desk recorded off-log.
func verifyReceipt(c *cli.Context, data []byte, opt verify.Options) error {
	result := checkReceipt(data, opt)
	return printReceipts(c, result, result.text(), result.Verified)
}

// readReceiptPair returns nil unless the paths name exactly two readable receipts.
func readReceiptPair(paths []string) (pair [][]byte) {
	if len(paths) != 2 {
		return nil
	}
	for _, path := range paths {
		data, err := files.Read(path, verify.MaxFile)
		if err != nil || !desk.IsReceipt(data) {
			return nil
		}
		pair = append(pair, data)
	}
	return pair
}

// comparison is the output of `verify --json` for two receipts.
type comparison struct {
	Receipts [2]receiptResult `json:"receipts"`
	Relation receipt.Relation `json:"relation,omitempty"` // absent unless both are verified
}

func compareReceipts(c *cli.Context, pair [][]byte) error {
	opt, err := verifyOptions(c)
	if err != nil {
		return err
	}
	a, b := checkReceipt(pair[0], opt), checkReceipt(pair[1], opt)
	result, text := comparison{Receipts: [2]receiptResult{a, b}}, a.text()+"\n"+b.text()
	if a.Verified && b.Verified {
		result.Relation = receipt.Compare(a.Receipt, b.Receipt)
		text += fmt.Sprintf("\n%s: %s\n",
			strings.ToUpper(string(result.Relation)), locale.English.Text("receipt."+string(result.Relation), nil))
	}
	return printReceipts(c, result, text, result.Relation != "" && result.Relation != receipt.Conflict)
}
