package command

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	"github.com/urfave/cli/v2"
	"golang.org/x/term"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record/importer/zones"
	"github.com/milepost-log/milepost/verify"
)

// LoadCluster reads the cluster file given by --config, and applies --dir.
func LoadCluster(c *cli.Context) (*cluster.Cluster, error) {
	return cluster.LoadIn(c.String("config"), c.String("dir"))
}

// RecordSigner reads the record key of a member.
func RecordSigner(c *cli.Context, cl *cluster.Cluster, member string) (certs.Signer, error) {
	// The type assertion yields "" in the `report` command, where --key is a list of openings files.
	path, _ := c.Value("key").(string)
	if path == "" {
		path = cl.KeyPath(member, keyfile.UseRecord)
	}
	k, err := keyfile.ReadKeyFile(path, Passphrase(c))
	if err != nil {
		return nil, err
	}
	return k.Signer()
}

// Passphrase returns a function that reads a key file's passphrase from MILEPOST_PASSPHRASE_FILE or the terminal.
func Passphrase(c *cli.Context) func() ([]byte, error) {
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

// LoadPolicy reads the trust policy given by --policy.
func LoadPolicy(c *cli.Context) (*verify.Policy, error) {
	path := c.String("policy")
	if path == "" {
		return nil, fault.New("usage", "--policy", "a trust policy is required").
			WithHint("add --policy FILE: the trust policy that the consortium publishes")
	}
	return cluster.ReadPolicy(path)
}

// Exists reports whether a file exists. A file that cannot be inspected counts as existing.
func Exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// MemberZone returns a member's time zone from the cluster file, or UTC if the member is not listed.
func MemberZone(cl *cluster.Cluster, member string) *time.Location {
	for _, m := range cl.Members {
		if m.Name == member {
			if z, err := zones.Load(m.Zone); err == nil {
				return z
			}
		}
	}
	return time.UTC
}
