package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pelletier/go-toml/v2"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// maxClusterFile is the size limit for cluster.toml, in bytes.
const maxClusterFile = 1 << 20

// Cluster is the contents of cluster.toml, which all nodes share. It is used to bootstrap the log and to locate
// nodes. Once the log exists, its records take precedence over this file.
type Cluster struct {
	Name           string         `toml:"name" doc:"prefix of the log's origin"`
	Dir            string         `toml:"dir" doc:"directory for keys, the genesis file and data, relative to this file (default: cluster)"`
	Timeout        string         `toml:"timeout" doc:"Raft election timeout, 100ms to 60s (default: 3s)"`
	Founding       string         `toml:"founding" doc:"genesis file (default: founding.json in dir)"`
	Trust          string         `toml:"policy" doc:"trust policy file (default: trust.policy in dir)"`
	Website        string         `toml:"website" doc:"URL of the consortium's website; required for links to vehicle histories"`
	CentralSupport string         `toml:"central_support" doc:"initial MFR member that decides corrections when a vehicle's manufacturer is not a member (default: an arbitrator)"`
	FeatureLevel   *int64         `toml:"feature_level" doc:"feature level of a new log; verifiers refuse a level that they do not know (default: 1)"`
	Governs        Governs        `toml:"governors" doc:"the people who approve changes to members, nodes and rules"`
	Members        []MemberConfig `toml:"member" doc:"initial members"`
	Nodes          []NodeConfig   `toml:"node" doc:"initial nodes"`

	path   string
	quorum int // chosen with SetQuorum; 0 selects the default
}

// Governs names the governors and how many of them must sign.
type Governs struct {
	Names     []string `toml:"names" doc:"governor names"`
	Threshold int      `toml:"threshold" doc:"number of governors who must sign a change"`
	Contact   string   `toml:"contact" doc:"where applicants send requests, such as an email address"`
}

// MemberConfig describes an initial member.
type MemberConfig struct {
	Name      string   `toml:"name" doc:"member name, such as dealer.example/lyon"`
	LegalName string   `toml:"legal_name" doc:"registered name of the organisation"`
	Kind      []string `toml:"kind" doc:"member kinds, such as DLR or MFR"`
	Country   string   `toml:"country" doc:"two-letter country code"`
	Zone      string   `toml:"zone" doc:"time zone, such as Europe/Paris"`
	Admins    []string `toml:"admins" doc:"administrators, at least two"`
	WMI       []string `toml:"wmi" doc:"a manufacturer's world manufacturer identifiers (VIN prefixes)"`
}

// NodeConfig describes a node.
type NodeConfig struct {
	ID      string `toml:"id" doc:"unique node ID"`
	Member  string `toml:"member" doc:"member that operates the node"`
	Address string `toml:"address" doc:"host:port that other nodes connect to"`
	Listen  string `toml:"listen" doc:"address to listen on (default: address)"`
	Votes   bool   `toml:"votes" doc:"whether the node is a Raft voter; non-voters still replicate and cosign"`
	TLSKey  string `toml:"tls_key" doc:"TLS pin, for a node added or given a new key after bootstrap"`
}

// LoadCluster reads and checks cluster.toml.
func LoadCluster(path string) (*Cluster, error) {
	hint := "specify the cluster file with --config, or set MILEPOST_CONFIG"
	info, err := os.Stat(path)
	if err != nil {
		return nil, fault.New("config", path, "cannot be read").Because(errors.Unwrap(err)).WithHint(hint)
	}
	if info.Size() > maxClusterFile {
		return nil, fault.New("config", path, "the cluster file is too large")
	}
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, fault.New("config", path, "cannot be read").Because(err).WithHint(hint)
	}
	c, err := ParseCluster(data)
	if err != nil {
		var f *fault.Error
		if errors.As(err, &f) {
			f.Where = strings.TrimSuffix(path+": "+f.Where, ": ")
		}
		return nil, err
	}
	c.path = path
	return c, nil
}

// LoadIn is like LoadCluster, but a non-empty dir overrides the file's dir setting.
func LoadIn(path, dir string) (*Cluster, error) {
	c, err := LoadCluster(path)
	if err != nil || dir == "" {
		return c, err
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	c.SetDir(dir)
	return c, nil
}

// ParseCluster reads the text of a cluster file. Unknown keys are errors.
func ParseCluster(data []byte) (*Cluster, error) {
	c := &Cluster{Dir: "cluster", Timeout: "3s"}
	d := toml.NewDecoder(bytes.NewReader(data)).DisallowUnknownFields()
	if err := d.Decode(c); err != nil {
		e := fault.New("config", "", "invalid cluster file")
		var strict *toml.StrictMissingError
		var syntax *toml.DecodeError
		switch {
		case errors.As(err, &strict) && len(strict.Errors) > 0:
			row, _ := strict.Errors[0].Position()
			e.Where = fmt.Sprintf("line %d", row)
			e.What = fmt.Sprintf("the key %q is unknown", strings.Join(strict.Errors[0].Key(), "."))
			e.Hint = "docs/reference/configuration.md lists the valid keys"
		case errors.As(err, &syntax):
			row, col := syntax.Position()
			e.Where = fmt.Sprintf("line %d, column %d", row, col)
			e.Err = errors.New(strings.TrimPrefix(syntax.Error(), "toml: "))
		default:
			e.Err = err
		}
		return nil, e
	}
	return c, c.check()
}

func (c *Cluster) check() error {
	bad := func(at, format string, args ...any) error {
		return fault.New("config", at, fmt.Sprintf(format, args...))
	}
	if !certs.ValidName(c.Name) {
		return bad("name", "%q is not a valid name, such as milepost.example/demo", c.Name)
	}
	if d, err := ParseTimeout(c.Timeout); err != nil || d <= 0 {
		return bad("timeout", "%q is not a duration from 100ms to 60s", c.Timeout)
	}
	if level := c.firstLevel(); level < 1 || level > verify.FeatureLevel {
		return bad("feature_level", "this version supports feature levels 1 to %d, not %d", verify.FeatureLevel, level)
	}
	if n := len(c.Governs.Names); n == 0 || c.Governs.Threshold < 1 || c.Governs.Threshold > n {
		return bad("governors",
			"the threshold must be between 1 and the number of governors (%d), not %d", n, c.Governs.Threshold)
	}
	names := map[string]bool{}
	for i, g := range c.Governs.Names {
		if !certs.ValidName(g) || names[g] {
			return bad(fmt.Sprintf("governors.names[%d]", i), "%q is an invalid or duplicate name", g)
		}
		names[g] = true
	}
	members := map[string]bool{}
	central := c.CentralSupport == ""
	for i, m := range c.Members {
		central = central || m.Name == c.CentralSupport && slices.Contains(m.Kind, "MFR")
		at := fmt.Sprintf("member[%d]", i)
		if !certs.ValidName(m.Name) || members[m.Name] {
			return bad(at+".name", "%q is an invalid or duplicate name; use a name such as dealer.example/lyon", m.Name)
		}
		members[m.Name] = true
		if len(m.Admins) < 2 {
			return bad(at+".admins", "a member needs at least two administrators")
		}
	}
	if !central {
		return bad("central_support", "%q is not one of the members, or not of kind MFR", c.CentralSupport)
	}
	ids, addresses := map[string]bool{}, map[string]bool{}
	voters := 0
	for i, n := range c.Nodes {
		at := fmt.Sprintf("node[%d]", i)
		switch {
		case n.ID == "" || ids[n.ID] || !codeID(n.ID):
			return bad(at+".id", "%q is an invalid or duplicate ID; use a-z, 0-9 and _", n.ID)
		case !members[n.Member]:
			return bad(at+".member", "%q is not one of the members above", n.Member)
		case !validAddress(n.Address) || addresses[n.Address]:
			return bad(at+".address", "%q is not host:port, or is a duplicate", n.Address)
		case n.Listen != "" && !validAddress(n.Listen):
			return bad(at+".listen", "%q is not host:port", n.Listen)
		case n.TLSKey != "" && !validPin(n.TLSKey):
			return bad(at+".tls_key", "%.20q... is not the pin of a TLS key", n.TLSKey)
		}
		ids[n.ID], addresses[n.Address] = true, true
		if n.Votes {
			voters++
		}
	}
	if voters == 0 {
		return bad("node", "at least one node must vote")
	}
	return nil
}

// firstLevel returns the feature level at which a new log starts.
func (c *Cluster) firstLevel() int64 {
	if c.FeatureLevel == nil {
		return 1
	}
	return *c.FeatureLevel
}

func codeID(s string) bool {
	return len(s) <= 32 && s[0] >= 'a' && s[0] <= 'z' && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz0123456789_") == ""
}

// ValidID reports whether s is a valid node ID: up to 32 characters from a-z, 0-9 and _, starting with a letter.
func ValidID(s string) bool { return s != "" && codeID(s) }

func validAddress(s string) bool {
	_, _, err := SplitAddress(s)
	return err == nil
}

// SplitAddress splits an address into host and port, both of which are required.
func SplitAddress(s string) (host string, port int, err error) {
	host, text, err := net.SplitHostPort(s)
	port, perr := strconv.Atoi(text)
	if err != nil || host == "" || perr != nil || port <= 0 || port > 65535 {
		return "", 0, fault.New("usage", "", fmt.Sprintf("%q is not host:port", s)).
			WithHint("for example, node.dealer.example:7401")
	}
	return host, port, nil
}

// CheckReachable rejects a wildcard address such as 0.0.0.0:7401, which peers cannot connect to. The error code is
// "field".
func CheckReachable(address string) error {
	host, _, err := SplitAddress(address)
	if err != nil {
		return err
	}
	if ip, err := netip.ParseAddr(host); err == nil && ip.Unmap().IsUnspecified() {
		return fault.New("field", "", address+" is not an address that other nodes can reach").
			WithHint("use the host name or address that peers connect to; " +
				"set the bind address with `listen` in the [[node]] table")
	}
	return nil
}

// CheckRegistered applies CheckReachable if a record adds a node or changes a node's address. The map "nodes" holds
// the current registrations. The check is advisory: a wildcard address that is already on the log does not stop a
// node.
func CheckRegistered(r *record.Record, nodes map[string]*verify.Node) error {
	address := r.Body.Get("address").Str
	if now := nodes[r.Body.Get("id").Str]; r.Type != rectype.NodeAdded && r.Type != rectype.NodeChanged || now != nil &&
		now.Address == address {
		return nil
	}
	return CheckReachable(address)
}

func validPin(s string) bool {
	_, err := certs.ParsePin(s)
	return err == nil
}

// Node returns the configuration of node id.
func (c *Cluster) Node(id string) (*NodeConfig, error) {
	var ids []string
	for i := range c.Nodes {
		if c.Nodes[i].ID == id {
			return &c.Nodes[i], nil
		}
		ids = append(ids, c.Nodes[i].ID)
	}
	return nil, fault.New("config", c.path, fmt.Sprintf("the cluster file has no node %q", id)).
		WithHint("the nodes are " + strings.Join(ids, ", "))
}

// MemberNames lists the members of the cluster file.
func (c *Cluster) MemberNames() []string {
	var names []string
	for _, m := range c.Members {
		names = append(names, m.Name)
	}
	return names
}

// Path returns a path below the cluster's directory.
func (c *Cluster) Path(elem ...string) string {
	dir := c.Dir
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(filepath.Dir(c.path), dir)
	}
	return filepath.Join(append([]string{dir}, elem...)...)
}

// SetDir overrides the directory for keys, the genesis file and data.
func (c *Cluster) SetDir(dir string) { c.Dir = dir; c.path = "./" }

// FoundingPath returns the path of the genesis file.
func (c *Cluster) FoundingPath() string {
	if c.Founding != "" {
		return c.Path(c.Founding)
	}
	return c.Path("founding.json")
}

// PolicyPath returns the path of the trust policy.
func (c *Cluster) PolicyPath() string {
	if c.Trust != "" {
		return c.Path(c.Trust)
	}
	return c.Path("trust.policy")
}

// DataPath returns a node's data directory.
func (c *Cluster) DataPath(id string) string { return c.Path("data", id) }

func ParseTimeout(s string) (time.Duration, error) {
	d, err := time.ParseDuration(s)
	if err == nil && (d < 100*time.Millisecond || d > time.Minute) {
		err = errors.New("out of range")
	}
	return d, err
}
