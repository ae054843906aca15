package proposal

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/internal/capacity"
	"github.com/milepost-log/milepost/internal/node/quorum"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/governance"
)

// Read reads a proposal from a file.
func Read(path string) (*record.Proposal, error) {
	data, err := files.Read(path, record.MaxProposal)
	if err != nil {
		return nil, err
	}
	p, err := record.ParseProposal(data)
	if err != nil {
		return nil, fault.New(fault.Code(err), path, err.Error()).WithHint(fault.Hint(err))
	}
	return p, nil
}

// Show prints a proposal's changes and signature status.
func Show(out io.Writer, p *record.Proposal, state *governance.State, now time.Time) {
	fmt.Fprintf(out, "Log: %s\n", record.LogName(p.Records[0].Record.Origin))
	for _, r := range p.Records {
		fmt.Fprintf(out, "\n%s\n", strings.TrimSuffix(r.Record.Type, "/1"))
		for _, l := range governance.Changes(r.Record, state) {
			fmt.Fprintf(out, "  %s\n", l)
		}
		if warning := downgradeWarning(r.Record, state); warning != "" {
			fmt.Fprintf(out, "  %s\n", warning)
		}
		if state != nil {
			if index, ok := state.Find(r.Record); ok {
				fmt.Fprintf(out, "  this is on the log already, at log index %d\n", index)
			} else if err := Refuses(state, r, now); err != nil {
				fmt.Fprintf(out, "  THE LOG WOULD REFUSE THIS NOW: %v [%s]\n", err, fault.Code(err))
			}
		}
		fmt.Fprintf(out, "  %s\n", signatures(r))
	}
}

// downgradeWarning returns a warning if earlier versions might be unable to apply a record, and otherwise "". The state
// is nil for a signer who works offline.
func downgradeWarning(r *record.Record, state *governance.State) string {
	isNew := func(name string) bool {
		return state == nil || !slices.Contains(state.Authority.Governance.Rules.Types, name)
	}
	switch {
	case r.Type == "feature.raised/1":
		return "Raising the level permanently ends the option to downgrade nodes or verifiers to a version without it."
	case r.Type == "rules.published/1" && slices.ContainsFunc(r.Body.Get("types").Strings(), isNew):
		return "Enabling a new record type permanently ends the option to downgrade nodes to a version without it."
	}
	return ""
}

// Refuses returns the reason why the log would reject a proposed record now, or nil.
func Refuses(state *governance.State, p *record.Proposed, now time.Time) error {
	if err := cluster.CheckRegistered(p.AsIfSigned(), state.Authority.Governance.Nodes); err != nil {
		return err
	}
	if err := state.Refuses(p, now); err != nil {
		return err
	}
	if err := capacity.CheckRecord(p.Record, state.Authority); err != nil {
		return err
	}
	return quorum.Check(p.AsIfSigned(), state.Authority.Governance)
}

// signatures lists who has and has not signed a record.
func signatures(r *record.Proposed) string {
	missing := r.Missing()
	var signed []string
	for _, s := range r.Sigs {
		signed = append(signed, s.Name)
	}
	switch {
	case len(missing) == 0:
		return "signed by " + strings.Join(signed, ", ") + ": complete"
	case len(signed) == 0:
		return "not signed yet by " + strings.Join(missing, ", ")
	}
	return "signed by " + strings.Join(signed, ", ") + "; not yet by " + strings.Join(missing, ", ")
}

// ReadCopies reads copies of one proposal and merges their signatures.
func ReadCopies(paths []string) (p *record.Proposal, err error) {
	for _, path := range paths {
		copied, err := Read(path)
		if err != nil {
			return nil, err
		}
		if p == nil {
			p = copied
		} else if err := p.Merge(copied); err != nil {
			return nil, fault.New(fault.Code(err), paths[0]+" and "+path, err.Error())
		}
	}
	return p, nil
}
