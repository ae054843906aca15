package records

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"io"
	"net/url"
	"strings"

	"github.com/urfave/cli/v2"
	"rsc.io/qr"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/cluster"
)

var webFlag = &cli.StringFlag{Name: "web", EnvVars: []string{"MILEPOST_WEB"},
	Usage: "the `URL` of the consortium's website, for the link that --link prints (default: the cluster file's website)"}

// websiteOf returns the URL of the consortium's website with a trailing slash, or "" if none is configured.
func websiteOf(c *cli.Context, cl *cluster.Cluster) (string, error) {
	address := cmp.Or(c.String("web"), cl.Website)
	if address == "" {
		return "", nil
	}
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" || u.RawQuery+u.Fragment != "" || u.User != nil {
		return "", fault.New("usage", "--web", fmt.Sprintf("%q is not a valid website address", address)).WithHint("such as https://check.consortium.example")
	}
	return strings.TrimSuffix(u.String(), "/") + "/", nil
}

// printLinks prints the links for a phone. The secret is in the URL fragment, which browsers do not send, so it
// never appears in server logs.
func printLinks(out io.Writer, website string, vins []string, secret string) error {
	if website == "" {
		_, err := fmt.Fprint(out, "\nTo also print a link for a phone, specify the consortium's website (--web URL, or website in the cluster file).\n")
		return err
	}
	key, err := base64.StdEncoding.DecodeString(secret)
	if err != nil {
		return err
	}
	fmt.Fprint(out, "\nOn a phone, open this link instead:\n\n")
	for _, vin := range vins {
		link := website + "#" + vin + "." + base64.RawURLEncoding.EncodeToString(key)
		fmt.Fprintln(out, link)
		if len(vins) > 1 {
			continue // QR codes are omitted when several links are printed
		}
		code, err := qr.Encode(link, qr.L)
		if err != nil {
			return err
		}
		fmt.Fprint(out, "\n"+drawQR(code, command.IsTerminal(out)))
	}
	return nil
}

// drawQR renders a QR code with two rows of modules per line of text. If colours is true, it draws black on white
// regardless of the terminal's theme.
func drawQR(code *qr.Code, colours bool) string {
	const margin = 4 // quiet zone required by ISO/IEC 18004
	var b strings.Builder
	for y := -margin; y < code.Size+margin; y += 2 {
		if colours {
			b.WriteString("\x1b[30;107m")
		}
		for x := -margin; x < code.Size+margin; x++ {
			up, down := code.Black(x, y), code.Black(x, y+1)
			b.WriteString(map[[2]bool]string{{true, true}: "█", {true, false}: "▀", {false, true}: "▄"}[[2]bool{up, down}])
			if !up && !down {
				b.WriteByte(' ')
			}
		}
		if colours {
			b.WriteString("\x1b[0m")
		}
		b.WriteByte('\n')
	}
	return b.String()
}
