package command

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/fleet"
)

// Session is a connection to a node, authenticated as a member.
type Session struct {
	Cluster *cluster.Cluster
	Client  *client.Client
	Member  string
}

// Dial connects to the node given by --node, or to the first reachable node.
func Dial(c *cli.Context, needMember bool) (*Session, error) {
	return dialNamed(c, needMember, c.String("node"))
}

// DialAny connects to the first reachable node, ignoring --node.
func DialAny(c *cli.Context) (*Session, error) { return dialNamed(c, true, "") }

func dialNamed(c *cli.Context, needMember bool, named string) (*Session, error) {
	if pin, address, ok := strings.Cut(named, "@"); ok && !needMember {
		// The holder of a grant link has no cluster file, and specifies the node as PIN@ADDRESS.
		if _, err := certs.ParsePin(pin); err != nil {
			return nil, fault.New("usage", "--node", "expected the node's TLS key before the @").Because(err)
		}
		return &Session{Client: client.NewClient(address, pin, nil, nil)}, nil
	}
	if ConnectsAsGovernor(c) {
		k, err := ReadGovernorKey(c)
		if err != nil {
			return nil, err
		}
		return DialAsSigner(c, k, named)
	}
	cl, err := LoadCluster(c)
	if err != nil {
		return nil, err
	}
	s := &Session{Cluster: cl, Member: c.String("as")}
	if s.Member == "" && needMember {
		return nil, fault.New("usage", "--as", "a member name is required").
			WithHint("add --as NAME, or set MILEPOST_AS; members are " + strings.Join(cl.MemberNames(), ", "))
	}
	s.Client, err = cl.Dial(c.Context, s.Member, named, Passphrase(c))
	return s, err
}

// CostOpenings fetches a vehicle's cost openings. A node without a quorum cannot supply them. In that case the function
// warns once and sets the flag "without", so that later calls skip the request.
func (s *Session) CostOpenings(c *cli.Context, vin, field string, without *atomic.Bool) ([]record.Opening, error) {
	if without.Load() {
		return nil, nil
	}
	openings, err := s.Client.Openings(c.Context, record.VehicleSubject(vin), field)
	switch code := fault.Code(err); {
	case code == "not_found", fleet.MayRefuse(code): // the node's version lacks this route, or the member has no access
		return nil, nil
	case client.IsDown(err) && code != "rate_limited" && code != "overloaded": // rate limiting and overload are retried instead
		if !without.Swap(true) {
			fmt.Fprintf(c.App.ErrWriter, "milepost: note: amounts stored on the nodes are left out: %v [%s]\n", err, code)
		}
		return nil, nil
	}
	return openings, err
}

// ConnectsAsGovernor reports whether GovernorKeyFlag was given. Other commands have a different flag of the same name.
func ConnectsAsGovernor(c *cli.Context) bool {
	return c.Command != nil && slices.Contains(c.Command.Flags, cli.Flag(GovernorKeyFlag)) && c.String("key") != ""
}

// ReadGovernorKey reads the key file given by --key.
func ReadGovernorKey(c *cli.Context) (*keyfile.Key, error) {
	k, err := keyfile.ReadKeyFile(c.String("key"), Passphrase(c))
	if err != nil {
		return nil, err
	}
	if k.Use != keyfile.UseGovernor {
		return nil, fault.New("key_use", c.String("key"), fmt.Sprintf("expected a governor key, found a %q key", k.Use))
	}
	return k, nil
}

// DialAsSigner connects with a governor's or administrator's key to the named node, or to the first reachable node.
func DialAsSigner(c *cli.Context, k *keyfile.Key, named string) (*Session, error) {
	cl, err := LoadCluster(c)
	if err != nil {
		return nil, err
	}
	s := &Session{Cluster: cl, Member: k.Name}
	s.Client, err = cl.DialAsSigner(c.Context, k, named)
	return s, err
}

// VerifyProof checks a proof file received from a node, so that the node need not be trusted. It uses --policy, or else
// the cluster's initial policy.
func (s *Session) VerifyProof(c *cli.Context, data []byte, subject string) (*verify.Report, error) {
	load := func() (*verify.Policy, error) { return LoadPolicy(c) }
	if c.String("policy") == "" && s.Cluster != nil {
		load = func() (*verify.Policy, error) { return cluster.ReadPolicy(s.Cluster.PolicyPath()) }
	}
	policy, err := load()
	if err != nil {
		return nil, err
	}
	rep := verify.Verify(data, verify.Options{Policy: policy, Subject: subject, Now: Now(), AllowWithheld: true})
	if !rep.Verified {
		return nil, fault.Refuse(fault.New(fault.Code(rep.Failure), "",
			fmt.Sprintf("the node at %s sent a file that does not verify", s.Client.Address)).Because(rep.Failure))
	}
	return rep, nil
}
