package apps

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/desk"
	publicdesk "github.com/milepost-log/milepost/node/desk"
)

func portalFlags() []cli.Flag {
	return append([]cli.Flag{
		&cli.StringFlag{Name: "portal-listen", Usage: "serve the portal for owners and fleets at `HOST:PORT`"},
		&cli.StringFlag{Name: "portal-url", Usage: "the public `URL` of the portal (default: http://localhost:PORT)"},
	}, mailFlags()...)
}

// openPortal adds the portal's flags to cfg and opens its port. The listener is nil if no portal is requested.
func openPortal(c *cli.Context, cfg *desk.Config, https bool) (listener net.Listener, err error) {
	address := c.String("portal-listen")
	wantsMail := slices.ContainsFunc(mailFlags(), func(flag cli.Flag) bool { return c.String(flag.Names()[0]) != "" })
	switch cfg.PortalURL = c.String("portal-url"); {
	case address == "" && (cfg.PortalURL != "" || wantsMail):
		return nil, fault.New("usage", "--portal-listen", "the portal's URL and mail server have no effect without this flag").
			WithHint("add --portal-listen 127.0.0.1:7495")
	case address == "":
		return nil, nil
	case https && cfg.PortalURL == "":
		return nil, fault.New("usage", "--portal-url", "the portal's public address is required with HTTPS").
			WithHint("add --portal-url https://portal.garage.example")
	case !https && !publicdesk.OnThisMachine(address):
		return nil, fault.New("usage", "--portal-listen", "passwords would be sent to "+address+" without HTTPS").
			WithHint("add --tls-cert and --tls-key, or listen on 127.0.0.1 behind a reverse proxy")
	case wantsMail:
		if cfg.Mail, err = mailConfig(c); err != nil {
			return nil, err
		}
	}
	if listener, err = command.Listen(address); err != nil {
		return nil, err
	}
	cfg.PortalURL = cmp.Or(cfg.PortalURL, fmt.Sprintf("http://localhost:%d", listener.Addr().(*net.TCPAddr).Port))
	return listener, nil
}

// readSecretFile returns the secret in a file, or "" if the path is empty.
func readSecretFile(path string) (string, error) {
	const maxSecretBytes = 4096
	if path == "" {
		return "", nil
	}
	secret, err := files.Read(path, maxSecretBytes)
	return strings.TrimSpace(string(secret)), err
}
