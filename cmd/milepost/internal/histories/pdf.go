package histories

import (
	"path/filepath"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
)

var browserFlag = &cli.StringFlag{Name: "browser", EnvVars: []string{"MILEPOST_BROWSER"},
	Usage: "the `PROGRAM` that prints a PDF: Chromium, Chrome or Edge (default: the first on PATH)"}

func isPDF(path string) bool { return strings.EqualFold(filepath.Ext(path), ".pdf") }

// paperSizes maps --paper values to CSS page sizes.
var paperSizes = map[string]string{"a4": "A4", "letter": "letter"}

func paperSize(c *cli.Context, out string) (string, error) {
	name := strings.ToLower(c.String("paper"))
	switch {
	case paperSizes[name] == "":
		return "", fault.New("usage", "--paper", "the paper size must be a4 or letter")
	case isPDF(out):
		return paperSizes[name], nil
	case c.IsSet("paper"):
		return "", fault.New("usage", "--paper", "the paper size applies only to a PDF").WithHint("name a PDF with -o, or choose the paper in the browser")
	}
	return "", nil
}
