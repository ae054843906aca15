package proposal

import (
	"bytes"
	"path/filepath"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record"
)

// proposalPaths groups the collected proposals by the ID of the node that they register. All other proposals are taken
// to be copies of the genesis, and are listed under the empty string.
func (g *Gathering) proposalPaths() (map[string][]string, error) {
	paths, err := filepath.Glob(g.path("*.proposal"))
	if err != nil {
		return nil, err
	}
	byNode := map[string][]string{}
	for _, path := range paths {
		p, err := Read(path)
		if err != nil {
			return nil, err
		}
		id := ""
		if r := p.Records[0].Record; r.Type == rectype.NodeAdded {
			id = r.Body.Get("id").Str
		}
		byNode[id] = append(byNode[id], path)
	}
	return byNode, nil
}

// registerRemaining performs step 4, which registers the nodes for which the signed genesis had no space. It returns
// nil while a registration lacks signatures.
func (g *Gathering) registerRemaining(signed *record.Proposal, paths map[string][]string) (*cluster.Founding, error) {
	for {
		f, err := cluster.Founded(signed)
		if err != nil {
			return nil, err
		}
		draft, err := f.NextNode(g.Cluster, g.requests, g.Now)
		if err != nil || draft == nil {
			return f, err
		}
		id := draft.Record.Body.Get("id").Str
		p := &record.Proposal{Records: []*record.Proposed{draft}}
		if copies := paths[id]; len(copies) > 0 {
			if p, err = ReadCopies(copies); err != nil {
				return nil, err
			}
			if len(p.Records) != 1 || !bytes.Equal(p.Records[0].Record.Body.Bytes(), draft.Record.Body.Bytes()) {
				return nil, fault.New("proposal_other", copies[0],
					"the proposal does not match the genesis and the request of node "+id).
					WithHint("remove the file and run this command again to draft a new proposal")
			}
		}
		if missing := p.Records[0].Missing(); len(missing) > 0 {
			name := "node-" + id + ".proposal"
			if err := files.Write(g.path(name), p.Bytes(), 0o644); err != nil {
				return nil, err
			}
			g.printLine("Step 4: %d of %d nodes are registered. The governors sign for the others one at a time.",
				len(f.Nodes()), len(g.Cluster.Nodes))
			g.printLine("The next registration is in %s. Not signed yet by: %s", g.path(name), strings.Join(missing, ", "))
			g.printLine("Each signer runs milepost member sign %s --key KEYFILE and returns the file to %s.", name, g.Dir)
			return nil, nil
		}
		signed.Records = append(signed.Records, p.Records[0])
	}
}
