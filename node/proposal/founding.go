package proposal

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/internal/limits"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

// Files that the coordinator creates in the collection directory.
const (
	originFile   = "origin.json"
	proposalFile = "genesis.proposal"
)

// Founded prints a summary of a completed bootstrap.
func Founded(out io.Writer, cl *cluster.Cluster, f *cluster.Founding, config string) error {
	p, err := verify.ParsePolicy([]byte(verify.PolicyText(f.PolicyRecord())))
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "  fingerprint  %s   publish this where everyone can find it\n", record.Fingerprint(f.Origin))
	fmt.Fprintf(out, "  governors    %d, of whom %d must sign\n", len(cl.Governs.Names), cl.Governs.Threshold)
	fmt.Fprintf(out, "  members      %d\n", len(cl.Members))
	fmt.Fprintf(out, "  quorum       %d of %d nodes; tolerates %d dishonest\n", p.Quorum(), p.Of(), p.Tolerates())
	fmt.Fprintf(out, "  founding     %s   every node needs it\n", cl.FoundingPath())
	fmt.Fprintf(out, "  policy       %s   everyone who checks a proof needs it\n", cl.PolicyPath())
	for _, w := range governance.ThresholdWarnings(cl.Governs.Threshold, len(cl.Governs.Names)) {
		fmt.Fprintf(out, "  %s\n", w)
	}
	fmt.Fprintf(out, "Next: milepost node run --config %s --node %s\n", config, cl.Nodes[0].ID)
	return nil
}

// Gathering coordinates a bootstrap between remote founders, whose files are collected in a directory.
type Gathering struct {
	Cluster *cluster.Cluster
	Config  string // path of the cluster file
	Dir     string
	Out     io.Writer // receives progress messages and next steps
	Now     time.Time

	// The fields After and Seed are set only for a recovery. They hold the previous log's surviving data and the ID
	// of the node that starts with that data.
	After *datadir.Survivor
	Seed  string

	requests []*cluster.Request
	missing  []string
}

// Next advances the bootstrap as far as the collected files allow.
func (g *Gathering) Next() error {
	if err := g.Cluster.Unfounded(); err != nil {
		return err
	}
	members := len(g.Cluster.Members)
	if g.After != nil {
		members = 0 // a recovered log inherits its members
	}
	err := limits.CheckBootstrap(len(g.Cluster.Governs.Names), members, len(g.Cluster.Nodes), record.MaxProposalRecords-1)
	if err != nil {
		return err
	}
	if info, err := os.Stat(g.Dir); err != nil || !info.IsDir() {
		return fault.New("file", g.Dir, "there is no such directory").
			WithHint("create the directory and put the founders' files in it")
	}
	if err := g.read(); err != nil {
		return err
	}
	founding, origin, err := g.founding()
	if err != nil || origin == "" {
		return err
	}
	paths, err := g.proposalPaths()
	if err != nil {
		return err
	}
	p, err := g.proposal(founding, origin, paths[""])
	if err != nil || p == nil {
		return err
	}
	missing := map[string]bool{}
	for _, r := range p.Records {
		for _, name := range r.Missing() {
			missing[name] = true
		}
	}
	if len(missing) > 0 {
		g.printLine("The genesis is in %s. Not signed yet by: %s", g.path(proposalFile),
			strings.Join(slices.Sorted(maps.Keys(missing)), ", "))
		g.printLine("Each signer runs milepost member sign %s --key KEYFILE and returns the file to %s.", proposalFile, g.Dir)
		g.printLine("Without a key, `milepost member sign %s` only displays it. "+
			"Signers may use separate copies named *.proposal.", proposalFile)
		return nil
	}
	f, err := g.registerRemaining(p, paths)
	if err != nil || f == nil {
		return err
	}
	if err := f.Write(g.Cluster); err != nil {
		return err
	}
	g.printLine("Founded %s", f.Origin)
	if g.After != nil {
		return nil
	}
	return Founded(g.Out, g.Cluster, f, g.Config)
}

func (g *Gathering) printLine(format string, args ...any) {
	fmt.Fprintf(g.Out, format+"\n", args...)
}

func (g *Gathering) path(name string) string { return filepath.Join(g.Dir, name) }

// Begun reports whether the log's origin has been determined.
func (g *Gathering) Begun() bool {
	_, err := os.Stat(g.path(originFile))
	return !errors.Is(err, fs.ErrNotExist)
}

// read loads all requests in the directory.
func (g *Gathering) read() error {
	paths, err := filepath.Glob(g.path("*.request"))
	if err != nil {
		return err
	}
	sort.Strings(paths)
	from := map[string]string{}
	for _, path := range paths {
		q, err := ReadRequest(path)
		if err != nil {
			return err
		}
		who := q.Kind + " " + q.Name
		if other := from[who]; other != "" {
			return fault.New("request_twice", path, fmt.Sprintf("a second request from %s; the first is %s", who, other)).
				WithHint("ask the sender by telephone which is correct, and remove the other")
		}
		if !g.expected(q) {
			return fault.New("request_other", path, "the cluster file does not list "+who)
		}
		from[who] = path
		g.requests = append(g.requests, q)
	}
	return nil
}

func (g *Gathering) expected(q *cluster.Request) bool {
	switch q.Kind {
	case cluster.AskGovernor:
		for _, n := range g.Cluster.Governs.Names {
			if n == q.Name {
				return true
			}
		}
	case cluster.AskMember:
		for _, m := range g.Cluster.Members {
			if m.Name == q.Name {
				return true
			}
		}
	case cluster.AskNode:
		for _, n := range g.Cluster.Nodes {
			if n.ID == q.Name {
				return true
			}
		}
	}
	return false
}

func (g *Gathering) has(kind, name string) bool {
	for _, q := range g.requests {
		if q.Kind == kind && q.Name == name {
			return true
		}
	}
	return false
}

// founding performs the first step of the bootstrap. Once all governor keys have arrived, it sets the governors and
// threshold, which determine the origin.
func (g *Gathering) founding() (founding jcs.Value, origin string, err error) {
	data, err := os.ReadFile(g.path(originFile))
	if err == nil {
		return g.parseFounding(data)
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return founding, "", fault.New("file", g.path(originFile), "cannot read the file").Because(err)
	}
	var missing []string
	for _, name := range g.Cluster.Governs.Names {
		if g.After == nil && !g.has(cluster.AskGovernor, name) {
			missing = append(missing, name)
		}
	}
	if len(missing) > 0 {
		g.printLine("Step 1: the governors' keys. Missing in %s: %s", g.Dir, strings.Join(missing, ", "))
		g.printLine("Each governor runs: milepost member request governor NAME -o FILE.request")
		return founding, "", nil
	}
	if g.After != nil {
		founding, origin, err = g.After.FoundingWith(g.Cluster, g.requests)
	} else {
		founding, origin, err = cluster.NewFounding(g.Cluster, g.requests)
	}
	if err != nil {
		return founding, "", err
	}
	if err := files.Write(g.path(originFile), g.foundingFile(founding, origin), 0o644); err != nil {
		return founding, "", err
	}
	g.printLine("The governors are fixed, and so is the origin of the log: %s", origin)
	for _, v := range founding.Get("governors").List {
		g.printLine("  %s, key %s", v.Get("name").Str, governance.KeyID(v.Get("key").Str))
	}
	g.printLine("  %d of %d must sign each later change", founding.Get("threshold").Int, len(g.Cluster.Governs.Names))
	for _, w := range governance.ThresholdWarnings(g.Cluster.Governs.Threshold, len(g.Cluster.Governs.Names)) {
		g.printLine("  %s", w)
	}
	return founding, origin, nil
}

func (g *Gathering) foundingFile(founding jcs.Value, origin string) []byte {
	v := jcs.Make(jcs.Field{Name: "founding", Value: founding}, jcs.Field{Name: "origin", Value: jcs.Text(origin)})
	return append(v.Bytes(), '\n')
}

// parseFounding parses the file written in the first step of the bootstrap, and checks that its governors and
// threshold still match the cluster file and requests.
func (g *Gathering) parseFounding(data []byte) (founding jcs.Value, origin string, err error) {
	path := g.path(originFile)
	v, err := jcs.Read(data)
	if err != nil {
		return founding, "", fault.New("founding", path, "cannot parse the file").Because(err)
	}
	founding, origin = v.Get("founding"), v.Get("origin").Str
	if !bytes.Equal(g.foundingFile(founding, origin), data) || record.Origin(g.Cluster.Name, founding) != origin {
		return founding, "", fault.New("founding", path, "the file has been modified since step 1").
			WithHint("remove the file to start again; all requests must then be recreated")
	}
	changed := fault.New("founding", path, "governors or threshold have changed since the origin was fixed").
		WithHint("undo that, or remove " + path + " to start again; all requests must then be recreated")
	if int(founding.Get("threshold").Int) != g.Cluster.Governs.Threshold ||
		len(founding.Get("governors").List) != len(g.Cluster.Governs.Names) {
		return founding, "", changed
	}
	for _, q := range g.requests {
		if q.Kind != cluster.AskGovernor {
			continue
		}
		same := false
		for _, v := range founding.Get("governors").List {
			same = same || v.Get("name").Str == q.Name && v.Get("key").Str == q.Keys[0].Public
		}
		if !same {
			return founding, "", changed
		}
	}
	return founding, origin, nil
}

// proposal performs steps 2 and 3. It drafts the genesis once all requests have arrived, and later merges the
// signatures from all copies.
func (g *Gathering) proposal(founding jcs.Value, origin string, paths []string) (*record.Proposal, error) {
	if len(paths) > 0 {
		p, err := ReadCopies(paths)
		if err != nil {
			return nil, err
		}
		if first := p.Records[0].Record; first.Type != rectype.LogGenesis || first.Origin != origin {
			return nil, fault.New("proposal_other", paths[0], "the proposal is not the genesis of "+origin)
		}
		if g.After != nil {
			if err := g.After.Check(p.Records[0], g.Now); err != nil {
				return nil, fault.Refuse(fault.New(fault.Code(err), paths[0], err.Error()).
					WithHint("if the surviving node has run since this was drafted, remove the proposals, " +
						"then draft and sign again"))

			}
		}
		return p, files.Write(g.path(proposalFile), p.Bytes(), 0o644)
	}
	for _, n := range g.Cluster.Nodes {
		if !g.has(cluster.AskNode, n.ID) {
			g.missing = append(g.missing, "node "+n.ID)
		}
	}
	for _, m := range g.Cluster.Members {
		if g.After == nil && !g.has(cluster.AskMember, m.Name) {
			g.missing = append(g.missing, "member "+m.Name)
		}
	}
	if len(g.missing) > 0 {
		g.printLine("Step 2: requests. Missing in %s: %s", g.Dir, strings.Join(g.missing, ", "))
		if g.After == nil {
			g.printLine("Each member: milepost member request member NAME --origin %s -o FILE.request", origin)
		}
		g.printLine("Each node:   milepost member request node ID --origin %s -o FILE.request", origin)
		return nil, nil
	}
	var p *record.Proposal
	var err error
	if g.After != nil {
		p, err = g.After.Genesis(g.Cluster, founding, g.Seed, g.requests, g.Now)
	} else {
		p, err = cluster.Genesis(g.Cluster, founding, g.requests, g.Now)
	}
	if err != nil {
		return nil, err
	}
	if err := files.Write(g.path(proposalFile), p.Bytes(), 0o644); err != nil {
		return nil, err
	}
	g.printLine("Step 3: the governors sign this proposal.")
	Show(g.Out, p, nil, g.Now)
	g.printLine("")
	return p, nil
}

// Survey prints a summary of a log's surviving data and possible losses.
func (g *Gathering) Survey(from string) {
	s := g.After
	g.printLine("Surviving data in %s, replayed and verified:", from)
	g.printLine("  log          %s", s.Origin)
	g.printLine("  size         %d leaves, root %s", s.Size, verify.Hex(s.Root))
	g.printLine("  last record  %s", verify.FormatLogTime(s.SealTime))
	g.printLine("  newest head  size %d is the largest that this node has cosigned or seen cosigned", s.Published)
	g.printLine("Possible losses: any later records that the lost nodes acknowledged.")
	g.printLine("This node cannot detect them. Any receipt, proof file or checkpoint of a size above %d proves a loss:", s.Size)
	g.printLine("ask members and witnesses, and check whether another surviving node has a larger tree.")
	if s.Beyond > 0 {
		g.printLine("%d records in the ledger are not known to be final and will not be carried over. "+
			"Their authors must sign them again.", s.Beyond)
	}
	g.printLine("")
}
