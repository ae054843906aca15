package apps

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/monitor"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/web"
)

// WebCommand returns `milepost web`.
func WebCommand() *cli.Command {
	dataFlag := &cli.StringFlag{
		Name: "data", Usage: "store the website's data in `DIR` (default: web in the cluster's directory)",
	}
	return &cli.Command{
		Name: "web", Usage: "serve the consortium's website, where buyers verify a vehicle's history in the browser",
		Description: "The website serves the checker page and the current trust policy, and fetches proof files for links\n" +
			"created with `milepost access grant --link`. By default it serves plain HTTP to a local proxy; --domain or\n" +
			"--tls-cert enables HTTPS. With --as it polls the nodes hourly for a new trust policy. Otherwise it learns of\n" +
			"policy changes from the proof files that buyers fetch. See docs/guides/operator/website.md.",
		Flags: httpServerFlags(command.ClientFlags(command.PolicyFlag, dataFlag,
			&cli.StringFlag{Name: "listen", Usage: "`HOST:PORT` to listen on (default: 127.0.0.1:8080, with HTTPS :443)"},
			&cli.StringFlag{
				Name: "domain",
				Usage: "serve HTTPS for `DOMAIN` with a certificate from Let's Encrypt, whose terms you accept; " +
					"needs ports 443 and 80",
			},
			&cli.StringFlag{Name: "acme", Usage: "with --domain, the ACME directory `URL` of another certificate authority"},
		)...),
		Action:      serveWeb,
		Subcommands: webBackupCommands(dataFlag),
	}
}

func serveWeb(c *cli.Context) error {
	if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	domain := c.String("domain")
	if err := validateDomain(domain, c.String("tls-cert")); err != nil {
		return err
	}
	server, err := newHTTPServer(c)
	if err != nil {
		return err
	}
	cfg, err := webConfig(c, server.logger)
	if err != nil {
		return err
	}
	site, err := web.New(*cfg)
	if err != nil {
		return err
	}
	tasks := []backgroundTask{untilCancelled(site.Run)}
	if domain != "" {
		var redirect http.Handler
		server.tls, redirect = site.Automatic(domain, c.String("acme"))
		plain, err := command.Listen(":80")
		if err != nil {
			return err
		}
		defer plain.Close()
		tasks = append(tasks, func(ctx context.Context) error { return web.ServeRedirect(ctx, plain, redirect) })
	}

	address, scheme := "127.0.0.1:8080", "http"
	if server.tls != nil {
		address, scheme = ":443", "https"
	}
	if err := server.open(cmp.Or(c.String("listen"), address), c.String("metrics")); err != nil {
		return err
	}
	defer server.close()
	bound := server.site.Addr().(*net.TCPAddr)
	if server.tls == nil && !bound.IP.IsLoopback() {
		cfg.Log.Warn("buyers' links are served without HTTPS; use a proxy, --domain or --tls-cert", "address", bound)
	}
	fmt.Fprintf(c.App.Writer, "the website is up: %s://%s\n", scheme, cmp.Or(domain, bound.String()))
	return server.run(c.Context, site.Handler(), monitor.New("web", anyNodeResponds(cfg.Nodes)), tasks...)
}

func validateDomain(domain, certFile string) error {
	switch {
	case domain != "" && certFile != "":
		return fault.New("usage", "--domain, --tls-cert", "these flags cannot be combined")
	case strings.ContainsAny(domain, "/: "):
		return fault.New("usage", "--domain", fmt.Sprintf("%q is not a domain name such as check.consortium.example", domain))
	}
	return nil
}

// anyNodeResponds returns the website's readiness check. It passes if any node responds, because one node is enough
// to serve buyers' links.
func anyNodeResponds(nodes []web.Node) func(context.Context) error {
	var clients []*client.Client
	for _, node := range nodes {
		clients = append(clients, client.NewClient(node.Address, node.Pin, nil, nil))
	}
	return func(ctx context.Context) error {
		results := make(chan error, len(clients))
		for _, node := range clients {
			go func() {
				_, err := node.Ahead(ctx, command.Now)
				results <- err
			}()
		}
		for range clients {
			if <-results == nil {
				return nil
			}
		}
		return fault.New("unreachable", "", "no node responds")
	}
}

// webConfig builds the website's configuration from the cluster file, or from --node KEY@HOST:PORT and --policy.
func webConfig(c *cli.Context, logger *slog.Logger) (cfg *web.Config, err error) {
	cfg = &web.Config{Dir: c.String("data"), Now: command.Now, Log: logger}
	path := c.String("policy")
	if pin, address, ok := strings.Cut(c.String("node"), "@"); ok {
		if _, err := certs.ParsePin(pin); err != nil {
			return nil, fault.New("usage", "--node", "the part before the @ must be the node's TLS key").Because(err)
		}
		cfg.Nodes, cfg.Dir = []web.Node{{Address: address, Pin: pin}}, cmp.Or(cfg.Dir, "web")
	} else {
		cl, err := command.LoadCluster(c)
		if err != nil {
			return nil, err
		}
		if cfg.Nodes, err = clusterNodes(cl); err != nil {
			return nil, err
		}
		path, cfg.Dir = cmp.Or(path, cl.PolicyPath()), cmp.Or(cfg.Dir, cl.Path("web"))
		if member := c.String("as"); member != "" {
			ids, err := cl.Identities(member, command.Passphrase(c))
			if err != nil {
				return nil, err
			}
			cfg.Member = ids[0]
		}
	}
	if path == "" {
		return nil, fault.New("usage", "--policy", "the log's trust policy is required").WithHint("add --policy FILE")
	}
	if cfg.Policy, err = cluster.ReadPolicy(path); err != nil {
		return nil, err
	}
	cfg.Page, err = checkingPage(c.String("page"))
	return cfg, err
}

// clusterNodes lists the nodes in a cluster file, omitting any node whose TLS key is unknown.
func clusterNodes(cl *cluster.Cluster) (all []web.Node, err error) {
	for _, n := range cl.Nodes {
		client, cerr := cl.ClientAs(n.ID, nil)
		if cerr != nil {
			err = cerr
			continue
		}
		all = append(all, web.Node{Address: client.Address, Pin: client.Pin()})
	}
	if len(all) > 0 {
		err = nil // the website can discover the remaining nodes through the known ones
	}
	return all, err
}

// checkingPage reads the checker page from path, or from the locations used by `make build`, releases and packages.
func checkingPage(path string) ([]byte, error) {
	if path != "" {
		return files.Read(path, web.MaxPage)
	}
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	if real, err := filepath.EvalSymlinks(program); err == nil {
		program = real
	}
	names := []string{"checker.html", "milepost-" + client.Version + "-checker.html", "../share/milepost/checker.html"}
	for _, name := range names {
		candidate := filepath.Join(filepath.Dir(program), name)
		if _, err := os.Stat(candidate); !errors.Is(err, fs.ErrNotExist) {
			return files.Read(candidate, web.MaxPage)
		}
	}
	return nil, fault.New("no_page", filepath.Dir(program), "checker.html was not found next to the binary").
		WithHint("build it with `" + pageCommand(filepath.Dir(program)) + "`, or use --page for another location")
}

// pageCommand returns a command that builds the checker page in dir without a checkout. For a binary from `go install`,
// the command selects the same version.
func pageCommand(dir string) string {
	version := "latest"
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Sum != "" {
		version = info.Main.Version
	}
	return fmt.Sprintf(`go run github.com/milepost-log/milepost/cmd/checker@%s "%s"`,
		version, filepath.Join(dir, "checker.html"))
}
