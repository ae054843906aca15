package proposal

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/internal/limits"
	"github.com/milepost-log/milepost/node/internal/quorum"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/governance"
)

// Read reads a proposal from a file.
func Read(path string) (*record.Proposal, error) {
	data, err := files.Read(path, record.MaxLongProposal)
	if err != nil {
		return nil, err
	}
	p, err := record.ParseProposal(data)
	if err != nil {
		return nil, fault.New(fault.Code(err), path, err.Error()).WithHint(fault.Hint(err))
	}
	return p, nil
}

// Show prints a proposal's changes and signature status. Each record is compared with the state that the earlier ones
// leave. Several admissions are shown as a table after the other records, except in a genesis.
func Show(out io.Writer, p *record.Proposal, state *governance.State, now time.Time) {
	fmt.Fprintf(out, "Log: %s\n", record.LogName(p.Records[0].Record.Origin))
	if state != nil {
		state = state.Clone()
	}
	admissions := 0
	for _, r := range p.Records {
		if r.Record.Type == rectype.MemberAdmitted {
			admissions++
		}
	}
	tabulate := admissions > 1 && p.Records[0].Record.Type != rectype.LogGenesis
	table := &admissionTable{}
	for _, r := range p.Records {
		obstacle := obstacleTo(r, state, now)
		if tabulate && r.Record.Type == rectype.MemberAdmitted {
			table.rows = append(table.rows, admissionRow{r.Record, cmp.Or(obstacle, signatures(r))})
		} else {
			fmt.Fprintf(out, "\n%s\n", strings.TrimSuffix(r.Record.Type, "/1"))
			for _, line := range append(governance.Changes(r.Record, state), downgradeWarning(r.Record, state), obstacle, signatures(r)) {
				if line != "" {
					fmt.Fprintf(out, "  %s\n", line)
				}
			}
		}
		if state != nil && obstacle == "" {
			state.Apply(r.AsIfSigned(), now)
		}
	}
	if tabulate {
		table.print(out)
		if others := len(p.Records) - admissions; others > 0 {
			fmt.Fprintf(out, "  WARNING: the proposal has other decisions too, which are shown above the table: %d\n", others)
		}
	}
}

// obstacleTo explains why the log would not add a record now. It returns "" if the log would, or if state is nil.
func obstacleTo(r *record.Proposed, state *governance.State, now time.Time) string {
	if state == nil {
		return ""
	}
	if index, ok := state.Find(r.Record); ok {
		return fmt.Sprintf("this is on the log already, at log index %d", index)
	}
	if err := Refuses(state, r, now); err != nil {
		return fmt.Sprintf("THE LOG WOULD REFUSE THIS NOW: %v [%s]", err, fault.Code(err))
	}
	return ""
}

// downgradeWarning returns a warning if earlier versions might be unable to apply a record, and otherwise "". The state
// is nil for a signer who works offline.
func downgradeWarning(r *record.Record, state *governance.State) string {
	isNew := func(name string) bool {
		return state == nil || !slices.Contains(state.Authority.Governance.Rules.Types, name)
	}
	switch {
	case r.Type == rectype.FeatureRaised:
		return "Raising the level permanently ends the option to downgrade nodes. " +
			"Released verifiers that do not know the level will refuse new proof files."
	case r.Type == rectype.RulesPublished && slices.ContainsFunc(r.Body.Get("types").Strings(), isNew):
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
	if err := limits.CheckRecord(p.Record, state.Authority); err != nil {
		return err
	}
	return quorum.Check(p.AsIfSigned(), state.Authority.Governance)
}

// signatures lists who has and has not signed a record.
func signatures(r *record.Proposed) string {
	missing := strings.Join(r.Missing(), ", ")
	if r.Needed() < len(r.Missing()) {
		missing = fmt.Sprintf("any %d of %s", r.Needed(), missing)
	}
	var signed []string
	for _, s := range r.Sigs {
		signed = append(signed, s.Name)
	}
	switch {
	case r.Needed() == 0:
		return "signed by " + strings.Join(signed, ", ") + ": complete"
	case len(signed) == 0:
		return "not signed yet by " + missing
	}
	return "signed by " + strings.Join(signed, ", ") + "; not yet by " + missing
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
