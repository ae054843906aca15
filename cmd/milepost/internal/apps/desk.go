package apps

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/desk"
	"github.com/milepost-log/milepost/internal/monitor"
	"github.com/milepost-log/milepost/node/cluster"
	publicdesk "github.com/milepost-log/milepost/node/desk"
	"github.com/milepost-log/milepost/node/web"
)

// DeskCommand returns `milepost desk`.
func DeskCommand() *cli.Command {
	dataFlag := &cli.StringFlag{
		Name: "data", Usage: "store the desk's data in `DIR` (default: desk/MEMBER in the cluster's directory)",
	}
	return &cli.Command{
		Name: "desk", Usage: "serve the web application in which a member's staff record visits and handle cases",
		Description: "A new desk prints a link at which the first administrator creates an account and invites the others.\n" +
			"Without --tls-cert it listens on loopback only. Behind an HTTPS proxy, set --url to the address that\n" +
			"browsers use. See docs/guides/operator/desk-setup.md and docs/guides/staff/desk.md.",
		Flags: append(httpServerFlags(command.ConfigFlag, command.DirFlag, command.AsFlag, dataFlag,
			&cli.StringFlag{Name: "listen", Usage: "`HOST:PORT` to listen on (default: 127.0.0.1:7490)"},
			&cli.StringFlag{Name: "url", Usage: "the public `URL` of the desk (default: http://localhost:7490)"},
			&cli.BoolFlag{Name: "invite", Usage: "print an invitation for a new administrator; use this if no administrator can sign in"},
			&cli.StringFlag{Name: "oidc-issuer", Usage: "let staff sign in through the OpenID Connect provider at `URL`"},
			&cli.StringFlag{Name: "oidc-client-id", Usage: "the desk's client `ID` at that provider"},
			&cli.StringFlag{Name: "oidc-client-secret-file", Usage: "read the client secret from `FILE`"},
			&cli.BoolFlag{
				Name:  "oidc-trust-session",
				Usage: "accept a sign-in without a recent auth_time; unsafe if staff share computers",
			},
			&cli.StringSliceFlag{
				Name: "webhook-allow", Usage: "allow webhooks to `ORIGIN`, such as https://crm.example; may be repeated",
			},
		), portalFlags()...),
		Action: serveDesk,
		Subcommands: []*cli.Command{
			deskRegisterCommand(),
			{
				Name: "backup", Usage: "copy the desk's database, even while the desk runs", ArgsUsage: "DIR",
				Description: "DIR must be new or empty. The backup is encrypted with the member's desk key, which it does\n" +
					"not contain. Store a copy of that key separately.",
				Flags:  []cli.Flag{command.ConfigFlag, command.DirFlag, command.AsFlag, dataFlag},
				Action: deskBackupAction(desk.Backup, "backed up the desk in %s to %s\n"),
			},
			{
				Name: "restore", Usage: "recreate the desk's data directory from a backup", ArgsUsage: "BACKUP",
				Description: "Stop the desk and move its data directory aside first. All sessions and invitations end.",
				Flags:       []cli.Flag{command.ConfigFlag, command.DirFlag, command.AsFlag, dataFlag},
				Action: deskBackupAction(desk.Restore, "restored the desk in %s from %s\n"+
					"repeat any account changes and customer erasures made since the backup\n"),
			},
		},
	}
}

// locateDesk returns the part of the configuration that identifies a desk and its files.
func locateDesk(c *cli.Context) (desk.Config, error) {
	cl, err := command.LoadCluster(c)
	if err != nil {
		return desk.Config{}, err
	}
	member := c.String("as")
	if member == "" {
		return desk.Config{}, fault.New("usage", "--as", "the member that hosts the desk is not specified").
			WithHint("add --as NAME, or set MILEPOST_AS; members are " + strings.Join(cl.MemberNames(), ", "))
	}
	return deskOf(c, cl, member), nil
}

func deskOf(c *cli.Context, cl *cluster.Cluster, member string) desk.Config {
	dir := cmp.Or(c.String("data"), cl.Path("desk", strings.ReplaceAll(member, "/", "_")))
	return desk.Config{Cluster: cl, Member: member, Dir: dir, Passphrase: command.Passphrase(c), Now: command.Now}
}

func serveDesk(c *cli.Context) error {
	if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	cfg, err := locateDesk(c)
	if err != nil {
		return err
	}
	server, err := newHTTPServer(c)
	if err != nil {
		return err
	}
	if cfg.OIDC, err = oidcConfig(c); err != nil {
		return err
	}
	if cfg.Page, err = checkingPage(c.String("page")); err != nil && c.String("page") != "" {
		return err
	}
	address := cmp.Or(c.String("listen"), "127.0.0.1:7490")
	if server.tls == nil && !publicdesk.OnThisMachine(address) {
		return fault.New("usage", "--listen", "passwords would be sent to "+address+" without HTTPS").
			WithHint("add --tls-cert and --tls-key, or listen on 127.0.0.1 behind a reverse proxy")
	}
	if err := server.open(address, c.String("metrics")); err != nil {
		return err
	}
	defer server.close()
	if c.String("url") == "" && server.tls != nil {
		return fault.New("usage", "--url", "the desk's public address is required with HTTPS").
			WithHint("add --url https://desk.garage.example")
	}
	cfg.URL = cmp.Or(c.String("url"), fmt.Sprintf("http://localhost:%d", server.site.Addr().(*net.TCPAddr).Port))
	cfg.WebhookAllow, cfg.Log = c.StringSlice("webhook-allow"), server.logger
	portal, err := openPortal(c, &cfg, server.tls != nil)
	if err != nil {
		return err
	}
	if portal != nil {
		defer portal.Close()
	}

	d, err := desk.Open(c.Context, cfg)
	if err != nil {
		return err
	}
	defer d.Close()
	fmt.Fprintf(c.App.Writer, "the desk of %s is up: %s\n", cfg.Member, d.URL())
	if err := printInvitation(c, d); err != nil {
		return err
	}
	tasks := []backgroundTask{untilCancelled(d.Run)}
	if portal != nil {
		fmt.Fprintf(c.App.Writer, "the portal is up: %s\n", d.PortalURL())
		tasks = append(tasks, func(ctx context.Context) error {
			return web.Serve(ctx, portal, server.tls, d.PortalHandler())
		})
	}
	return server.run(c.Context, d.Handler(), monitor.New("desk", d.Ready, d.Metrics()), tasks...)
}

func printInvitation(c *cli.Context, d *desk.Desk) error {
	empty, err := d.Empty(c.Context)
	if err != nil || !empty && !c.Bool("invite") {
		return err
	}
	link, err := d.InviteAdministrator(c.Context)
	if err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "make an administrator's account, within three days: %s\n", link)
	return nil
}

func oidcConfig(c *cli.Context) (desk.OIDC, error) {
	secret, err := readSecretFile(c.String("oidc-client-secret-file"))
	return desk.OIDC{
		Issuer: c.String("oidc-issuer"), ClientID: c.String("oidc-client-id"), ClientSecret: secret,
		TrustSession: c.Bool("oidc-trust-session"),
	}, err
}

// deskBackupAction returns an action that runs desk.Backup or desk.Restore. On success, the action prints the
// format string report, with the data directory and the backup directory as its arguments.
func deskBackupAction(operation func(context.Context, desk.Config, string) error, report string) cli.ActionFunc {
	return func(c *cli.Context) error {
		backupDir, err := backupOperand(c)
		if err != nil {
			return err
		}
		cfg, err := locateDesk(c)
		if err != nil {
			return err
		}
		if err := operation(c.Context, cfg, backupDir); err != nil {
			return err
		}
		fmt.Fprintf(c.App.Writer, report, cfg.Dir, backupDir)
		return nil
	}
}
