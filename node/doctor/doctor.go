package doctor

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/health"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

// Possible results of a check, from best to worst.
const (
	OK      = "ok"
	Warning = "warning"
	Wrong   = "wrong"
)

// Line is the result of one check.
type Line struct {
	State string `json:"state"` // ok, warning or wrong
	About string `json:"about"` // config, founding, policy, files, keys, member, data, port, disk, clock, peer, tree, version, outside, desk
	Says  string `json:"says"`
	Do    string `json:"do,omitempty"` // suggested remedy
}

// doctor checks one machine. A field remains nil if the check that sets it fails.
type doctor struct {
	Options
	ctx      context.Context
	cl       *cluster.Cluster
	founding *cluster.Founding
	id       string              // local node ID; empty if there is no local node
	peer     *client.Client      // client for a reachable node
	dialErr  error               // reason why peer is nil, if connecting failed
	now      []client.NodeAnswer // nodes currently registered on the log

	lines []Line
}

// Options configures Examine.
type Options struct {
	Config, Dir string   // cluster file, and an optional override of its dir setting
	Node        string   // node ID; empty selects the node whose keys are on this machine
	Member      string   // member to authenticate as; empty uses the node's identity
	Strangers   []string // unrecognised MILEPOST_* environment variables
	Passphrase  func() ([]byte, error)
	Now         func() time.Time
}

// Examine runs all checks.
func Examine(ctx context.Context, opt Options) *Report {
	d := &doctor{Options: opt, ctx: ctx, id: opt.Node}
	d.examine()
	r := &Report{State: OK, Lines: d.lines}
	for _, l := range d.lines {
		if l.State == Wrong || l.State == Warning && r.State == OK {
			r.State = l.State
		}
	}
	return r
}

// Report holds the check results. State is the worst state of any line.
type Report struct {
	State string `json:"state"`
	Lines []Line `json:"lines"`
}

// Print writes the report in human-readable form.
func (r *Report) Print(w io.Writer) {
	for _, l := range r.Lines {
		fmt.Fprintf(w, "%-8s %-9s %s\n", l.State, l.About, l.Says)
		if l.Do != "" {
			fmt.Fprintf(w, "%-18s -> %s\n", "", l.Do)
		}
	}
}

func (d *doctor) addFinding(state, about, do, format string, args ...any) {
	d.lines = append(d.lines, Line{state, about, fmt.Sprintf(format, args...), do})
}

func (d *doctor) ok(about, format string, args ...any) { d.addFinding(OK, about, "", format, args...) }

// fails records a failed check, using the error's hint as the remedy.
func (d *doctor) fails(about string, err error) {
	d.addFinding(Wrong, about, files.Advice(err), "%s [%s]", err, fault.Code(err))
}

func (d *doctor) examine() {
	var err error
	if d.cl, err = cluster.LoadIn(d.Config, d.Dir); err != nil {
		d.fails("config", err)
		return
	}
	d.ok("config", "%s: %s, %d members, %d nodes", d.Config, d.cl.Name, len(d.cl.Members), len(d.cl.Nodes))
	for _, name := range d.Strangers {
		d.addFinding(Warning, "config", "correct the name, or unset it", "unknown environment variable %s", name)
	}
	d.examineFounding()
	d.findNode()
	if d.id != "" {
		d.examineOwners()
	}
	d.connect()
	if d.id == "" && d.Member != "" {
		d.examineMember()
	}
	if d.id != "" {
		d.examineAddress()
		d.examineKeys()
		d.examineDisk()
		d.examinePort()
	}
	if d.founding != nil {
		d.examinePeers()
		d.examineOutside()
	}
}

func (d *doctor) examineFounding() {
	var err error
	if d.founding, err = cluster.ReadFounding(d.cl.FoundingPath()); err != nil {
		d.founding = nil
		d.fails("founding", err)
	} else {
		d.ok("founding", "%s", record.LogName(d.founding.Origin))
		if path.Dir(d.founding.Origin) != d.cl.Name {
			d.addFinding(Wrong, "founding", "use a cluster file and a genesis file from the same log",
				"the genesis file is for %s, but the cluster file is for %s", d.founding.Origin, d.cl.Name)
		}
	}
	p, err := cluster.ReadPolicy(d.cl.PolicyPath())
	switch {
	case err != nil:
		d.fails("policy", err)
		if errors.Is(err, fs.ErrNotExist) {
			d.lines[len(d.lines)-1].Do = "`milepost cluster policy -o " + d.cl.PolicyPath() + "` downloads the current policy"
		}
		return
	case d.founding != nil && p.Logs()[0].Name() != d.founding.Origin:
		d.addFinding(Wrong, "policy",
			"get the policy of this log: `milepost cluster policy`", "the policy is for %s", p.Logs()[0].Name())
	case p.Tolerates() == 0 && len(d.cl.NodesHere()) == 0 && d.id == "":
		// Only the governors can change the policy, so this is not a fault of a member's machine.
		d.ok("policy", "%d of %d nodes, tolerates no dishonest node", p.Quorum(), p.Of())
	case p.Tolerates() == 0:
		d.addFinding(Warning, "policy", "see docs/design/threat-model.md, Quorums",
			"%d of %d nodes: the policy tolerates no dishonest node", p.Quorum(), p.Of())
	default:
		d.ok("policy", "%d of %d nodes, tolerates %d dishonest", p.Quorum(), p.Of(), p.Tolerates())
	}
}

// findNode determines which node runs on this machine.
func (d *doctor) findNode() {
	if d.id != "" {
		if _, err := d.cl.Node(d.id); err != nil {
			d.fails("config", err)
			d.id = ""
		}
		return
	}
	switch here := d.cl.NodesHere(); len(here) {
	case 0:
		if d.findMember() {
			return
		}
		d.addFinding(Warning, "keys", "set up a node with `milepost node init`, or pass --node ID to list its missing keys",
			"no node keys found in %s: checking only the other nodes", d.cl.Path("keys"))
	case 1:
		d.id = here[0]
	default:
		d.addFinding(Warning, "keys",
			"select a node with --node; in production, each machine should hold only its own node's keys",
			"found the keys of %s: checking %s", strings.Join(here, ", "), here[0])
		d.id = here[0]
	}
}

// registered returns the public key that the genesis lists for this node and the given use. It returns "" if the
// node joined later.
func (d *doctor) registered(use string) string {
	if d.founding == nil {
		return ""
	}
	for _, n := range d.founding.Nodes() {
		if n.Get("id").Str == d.id {
			return n.Get(use + "_key").Str
		}
	}
	return ""
}

func (d *doctor) examineKeys() {
	if info, err := os.Stat(d.cl.Path("keys")); err == nil && info.Mode().Perm()&0o022 != 0 {
		d.addFinding(Wrong, "keys", "chmod 700 "+d.cl.Path("keys"), "other users can write to %s", d.cl.Path("keys"))
	}
	entry, _ := d.cl.Node(d.id)
	now := d.currentKeys()
	for _, use := range []string{keyfile.UseLog, keyfile.UseCosigner, keyfile.UseTLS} {
		path := d.cl.KeyPath("node/"+d.id, use)
		k, err := keyfile.ReadKeyFile(path, d.Passphrase)
		if err != nil {
			d.fails("keys", err)
			if errors.Is(err, fs.ErrNotExist) {
				d.lines[len(d.lines)-1].Do = "restore the key file from your backup; if it is lost, " +
					"register a new key (see docs/guides/operator/governance.md)"
			}
			continue
		}
		public, err := k.Public()
		if err != nil {
			d.fails("keys", err)
			continue
		}
		_, nextErr := os.Stat(d.cl.NextKeyPath("node/"+d.id, use))
		switch want, known := now[use]; {
		case known && want != public:
			if next, err := keyfile.ReadKeyFile(d.cl.NextKeyPath("node/"+d.id, use), d.Passphrase); err == nil {
				if p, _ := next.Public(); p == want {
					d.ok("keys", "%s of %s: the next key, %s, is in force", use, d.id, governance.KeyID(want))
					continue
				}
			}
			d.addFinding(Wrong, "keys",
				"find the file of that key, or ask the governors to register this one (docs/guides/operator/governance.md)",
				"%s of %s is %s, the log has %s in force", use, d.id, governance.KeyID(public), governance.KeyID(want))
		case !known && d.registered(use) != "" && d.registered(use) != public:
			d.addFinding(Warning, "keys", "run the check again when a node is reachable",
				"%s of %s is %s, but the genesis has %s: the key may have been rotated", use, d.id,
				governance.KeyID(public), governance.KeyID(d.registered(use)))
		case nextErr == nil:
			d.addFinding(Warning, "keys", "the key takes effect once the governors have registered it",
				"the next %s key of %s is awaiting registration", use, d.id)
		default:
			d.ok("keys", "%s of %s: %s", use, d.id, governance.KeyID(public))
		}
	}
	if _, err := keyfile.ReadKeyFile(d.cl.KeyPath(entry.Member, keyfile.UseRecord), d.Passphrase); errors.Is(err, os.ErrNotExist) {
		d.addFinding(Warning, "keys", "to serve reads with a grant, store the member's record key with the node's keys",
			"the record key of %s is not here, so reads that use a grant are refused", entry.Member)
	} else if err != nil {
		d.fails("keys", err)
	}
}

// examineAddress compares the node's address in the cluster file with the registered address that its peers use.
func (d *doctor) examineAddress() {
	for _, n := range d.now {
		if entry, err := d.cl.Node(d.id); err == nil && n.ID == d.id && n.Address != entry.Address {
			d.addFinding(Warning, "config",
				"correct the address in the [[node]] table and restart the node, "+
					"or ask the governors to register it (see docs/guides/operator/operations.md)",
				"%s is registered at %s, but the cluster file has %s", d.id, n.Address, entry.Address)
		}
	}
}

// connect finds a reachable node and fetches the current node list.
func (d *doctor) connect() {
	var err error
	switch {
	case d.Member != "":
		d.peer, err = d.cl.Dial(d.ctx, d.Member, "", d.Passphrase)
	case d.id != "":
		d.peer, err = d.cl.DialAsNode(d.ctx, d.id, d.Passphrase)
	default:
		return
	}
	if err != nil {
		d.peer, d.dialErr = nil, err
		return
	}
	d.now, _ = health.NodesNow(d.ctx, d.peer) // on failure, the nodes in the genesis file are used instead
}

// currentKeys maps each key use to the local node's registered public key. It returns nil if no node was reachable.
func (d *doctor) currentKeys() map[string]string {
	for _, n := range d.now {
		if n.ID == d.id {
			return map[string]string{keyfile.UseLog: n.Log, keyfile.UseCosigner: n.Cosigner, keyfile.UseTLS: n.TLS}
		}
	}
	return nil
}

// nearestExistingDir returns dir or its nearest ancestor that exists.
func nearestExistingDir(dir string) string {
	for {
		if info, err := os.Stat(dir); err == nil && info.IsDir() || filepath.Dir(dir) == dir {
			return dir
		}
		dir = filepath.Dir(dir)
	}
}

// examineVersion checks that this binary supports the log's feature level and matches a peer's version.
func (d *doctor) examineVersion(st *client.Status, id string) {
	switch {
	case st.Level > verify.FeatureLevel:
		d.addFinding(Wrong, "version", "install a newer milepost",
			"the log is at feature level %d, but this version supports only %d", st.Level, verify.FeatureLevel)
	case st.Version != client.Build():
		d.addFinding(Warning, "version", "upgrade all nodes to the newer version, one at a time",
			"%s runs %s, but this binary is %s", id, st.Version, client.Build())
	default:
		d.ok("version", "%s, same as %s; feature level %d of %d supported", client.Build(), id, st.Level, verify.FeatureLevel)
	}
}
