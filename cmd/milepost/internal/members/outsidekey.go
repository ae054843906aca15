package members

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/witnessing"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

const defaultWitnessInterval = 10 * time.Second

var errNoSubmissionKey = outsideError("", "this machine has no submission key").
	WithHint("run `milepost outside keys`, and then this command, on a node's machine")

// termsOf ignores invalid lines, which are reported when an edited policy is parsed.
func termsOf(p *verify.Policy) witnessing.Terms {
	terms, _ := witnessing.Parse(p.Text(), p.Origin())
	return terms
}

func submissionKeyPath(s *command.Session) string {
	return s.Cluster.KeyPath(witnessing.KeyHolder, keyfile.UseLog)
}

// localSubmissionKey returns nil if this machine has no submission key.
func localSubmissionKey(c *cli.Context, s *command.Session, origin string) (certs.Signer, error) {
	path := submissionKeyPath(s)
	key, err := keyfile.ReadKeyFile(path, command.Passphrase(c))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, err
	case key.Use != keyfile.UseLog || key.Name != origin:
		return nil, fault.New("key_file", path, "the file does not hold a log key of "+origin).
			WithHint("move it aside; a successor log needs a new submission key")
	}
	return key.Signer()
}

// submissionKey returns the verifier key that the policy lists, or else this machine's. On a node's machine it creates
// the key if there is none. It returns "" elsewhere.
func submissionKey(c *cli.Context, s *command.Session, p *verify.Policy) (string, error) {
	if key := termsOf(p).Key; key != nil {
		return key.VKey(), nil
	}
	signer, err := localSubmissionKey(c, s, p.Origin())
	if err == nil && signer != nil {
		return signer.VKey(), nil
	}
	if err != nil || len(s.Cluster.NodesHere()) == 0 {
		return "", err
	}
	if err := command.BecomeOwner(s.Cluster.Path("keys")); err != nil {
		return "", err
	}
	key, _, err := cluster.KeyAt(submissionKeyPath(s), keyfile.UseLog, p.Origin(), command.Passphrase(c))
	if err != nil {
		return "", err
	}
	fmt.Fprintf(c.App.ErrWriter, "Created the submission key %s. Back it up, and copy it to one or two other nodes.\n"+
		"Draft the first `outside add-witness`, or `outside set-key`, on this machine.\n", submissionKeyPath(s))
	return key.Public()
}

func printKeys(c *cli.Context) error {
	if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	s, policy, err := currentPolicy(c)
	if err != nil {
		return err
	}
	lasting, err := submissionKey(c, s, policy)
	if err != nil {
		return err
	}
	var keys []string
	// Until the policy lists a submission key, existing witnesses receive the signature of whichever node leads.
	if lasting == "" || termsOf(policy).Key == nil && len(governance.OutsideWitnesses(policy)) > 0 {
		for _, key := range policy.Logs() {
			if key.VKey() != lasting {
				keys = append(keys, key.VKey())
			}
		}
		slices.Sort(keys)
	}
	if lasting == "" {
		fmt.Fprintln(c.App.ErrWriter, "These are the nodes' log keys. For one lasting key, run this command on a node's machine.")
	} else {
		keys = slices.Insert(keys, 0, lasting)
	}
	fmt.Fprintln(c.App.Writer, "origin", policy.Origin())
	for _, key := range keys {
		fmt.Fprintln(c.App.Writer, "key", key)
	}
	return nil
}

// printListEntry prints an item in the format logs/v0 of the public witness network.
func printListEntry(c *cli.Context) error {
	args, err := command.Operands(c, 1, 1, "a contact, such as a URL")
	if err != nil {
		return err
	}
	contact, every := strings.TrimSpace(args[0]), c.Duration("every")
	if contact == "" || strings.ContainsFunc(contact, unicode.IsControl) || every < time.Second {
		return command.UsageError("the contact must be one line, and --every at least 1s")
	}
	s, policy, err := currentPolicy(c)
	if err != nil {
		return err
	}
	key, err := submissionKey(c, s, policy)
	if err != nil {
		return err
	}
	if key == "" {
		return errNoSubmissionKey
	}
	if termsOf(policy).Key == nil {
		fmt.Fprintln(c.App.ErrWriter, "Warning: the trust policy does not list this key yet, so the nodes do not use it. Propose it from\n"+
			"this machine: with the first `outside add-witness`, or else with `outside set-key`.")
	}
	fmt.Fprintf(c.App.Writer, "vkey %s\nqpd %d\ncontact %s\n", key, (24*time.Hour+every-1)/every, contact)
	return nil
}
