package main

import (
	"fmt"
	"os"
	"strings"

	"github.com/urfave/cli/v2"
	"golang.org/x/term"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/verify"
)

var (
	configFlag = &cli.StringFlag{Name: "config", Value: "cluster.toml", EnvVars: []string{"MILEPOST_CONFIG"},
		Usage: "the cluster `FILE`"}
	dirFlag = &cli.StringFlag{Name: "dir", EnvVars: []string{"MILEPOST_DIR"},
		Usage: "use `DIR` for keys, the genesis file and data, overriding the cluster file"}
	nodeFlag = &cli.StringFlag{Name: "node", EnvVars: []string{"MILEPOST_NODE"},
		Usage: "connect to node `ID` (default: any reachable node)"}
	asFlag     = &cli.StringFlag{Name: "as", EnvVars: []string{"MILEPOST_AS"}, Usage: "act as `MEMBER`"}
	policyFlag = &cli.StringFlag{Name: "policy", EnvVars: []string{"MILEPOST_POLICY"}, Usage: "the trust policy `FILE`"}
	jsonFlag   = &cli.BoolFlag{Name: "json", Usage: "print JSON"}
	grantFlag  = &cli.StringFlag{Name: "grant", EnvVars: []string{"MILEPOST_GRANT"},
		Usage: "read without an account, using the `SECRET` from a grant link"}
	outFlag   = &cli.StringFlag{Name: "o", Usage: "write to `FILE`; - is standard output"}
	keyFlag   = &cli.StringFlag{Name: "key", Usage: "read the record key from `FILE` instead of the cluster directory"}
	actorFlag = &cli.StringFlag{Name: "actor", Usage: "the `ACTOR` that the signing key is bound to, if any"}
)

// clientFlags returns the flags for commands that connect to a node.
func clientFlags(more ...cli.Flag) []cli.Flag {
	return append([]cli.Flag{configFlag, dirFlag, nodeFlag, asFlag}, more...)
}

func loadCluster(c *cli.Context) (*cluster.Cluster, error) {
	return cluster.LoadIn(c.String("config"), c.String("dir"))
}

// session is a connection to a node, authenticated as a member.
type session struct {
	cluster *cluster.Cluster
	client  *client.Client
	member  string
}

// dial connects to the node given by --node, or to the first reachable node.
func dial(c *cli.Context, needMember bool) (*session, error) {
	return dialNamed(c, needMember, c.String("node"))
}

// dialAny connects to the first reachable node, ignoring --node.
func dialAny(c *cli.Context) (*session, error) { return dialNamed(c, true, "") }

func dialNamed(c *cli.Context, needMember bool, named string) (*session, error) {
	if pin, address, ok := strings.Cut(named, "@"); ok && !needMember {
		// The holder of a grant link has no cluster file, and specifies the node as PIN@ADDRESS.
		if _, err := certs.ParsePin(pin); err != nil {
			return nil, fault.New("usage", "--node", "expected the node's TLS key before the @").Because(err)
		}
		return &session{client: client.NewClient(address, pin, nil, nil)}, nil
	}
	if connectsAsGovernor(c) {
		k, err := readGovernorKey(c)
		if err != nil {
			return nil, err
		}
		return dialAsSigner(c, k, named)
	}
	cl, err := loadCluster(c)
	if err != nil {
		return nil, err
	}
	s := &session{cluster: cl, member: c.String("as")}
	if s.member == "" && needMember {
		return nil, fault.New("usage", "--as", "a member name is required").
			WithHint("add --as NAME, or set MILEPOST_AS; members are " + strings.Join(cl.MemberNames(), ", "))
	}
	s.client, err = cl.Dial(c.Context, s.member, named, passphrase(c))
	return s, err
}

// signer reads the record key of a member.
func signer(c *cli.Context, cl *cluster.Cluster, member string) (certs.Signer, error) {
	// The type assertion yields "" in the `report` command, where --key is a list of openings files.
	path, _ := c.Value("key").(string)
	if path == "" {
		path = cl.KeyPath(member, keyfile.UseRecord)
	}
	k, err := keyfile.ReadKeyFile(path, passphrase(c))
	if err != nil {
		return nil, err
	}
	return k.Signer()
}

// passphrase returns a function that reads a key file's passphrase from MILEPOST_PASSPHRASE_FILE or the terminal.
func passphrase(c *cli.Context) func() ([]byte, error) {
	return func() ([]byte, error) {
		if path := os.Getenv("MILEPOST_PASSPHRASE_FILE"); path != "" {
			b, err := files.Read(path, 4096)
			return []byte(strings.TrimRight(string(b), "\r\n")), err
		}
		if !term.IsTerminal(int(os.Stdin.Fd())) {
			return nil, fault.New("key_passphrase", "",
				"the key file needs a passphrase, but standard input is not a terminal").
				WithHint("set MILEPOST_PASSPHRASE_FILE to a file containing the passphrase")
		}
		fd := int(os.Stdin.Fd())
		if state, err := term.GetState(fd); err == nil {
			defer term.Restore(fd, state) // turn echo back on if Ctrl-C interrupts the read
		}
		fmt.Fprint(c.App.ErrWriter, "passphrase: ")
		b, err := await(c.Context, func() ([]byte, error) { return term.ReadPassword(fd) })
		fmt.Fprintln(c.App.ErrWriter)
		return b, err
	}
}

// write writes data to path, or to standard output if path is empty or "-".
func write(c *cli.Context, path string, data []byte) error {
	if path == "" || path == "-" {
		_, err := c.App.Writer.Write(data)
		return err
	}
	return files.Write(path, data, 0o644)
}

// loadPolicy reads the trust policy given by --policy.
func loadPolicy(c *cli.Context) (*verify.Policy, error) {
	path := c.String("policy")
	if path == "" {
		return nil, fault.New("usage", "--policy", "a trust policy is required").
			WithHint("add --policy FILE: the trust policy that the consortium publishes")
	}
	return cluster.ReadPolicy(path)
}

// isTerminal reports whether an input or output stream is a terminal.
func isTerminal(stream any) bool {
	if o, ok := stream.(*stdout); ok {
		stream = o.Writer
	}
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}
