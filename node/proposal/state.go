package proposal

import (
	"context"
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify/governance"
)

// listFrom is the number of names above which listing all members is cheaper than requesting each name.
const listFrom = 8

// FetchState fetches and replays the governance history and the histories of the named members. It ignores names that
// are empty or not admitted.
func FetchState(ctx context.Context, node *client.Client, names ...string) (*governance.State, error) {
	names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == "" })
	if len(names) > listFrom {
		var members []*client.MemberAnswer
		if err := client.Again(ctx, func() (err error) { members, err = node.Members(ctx); return err }); err != nil {
			return nil, err
		}
		admitted := map[string]bool{}
		for _, m := range members {
			admitted[m.Name] = true
		}
		names = slices.DeleteFunc(names, func(name string) bool { return !admitted[name] })
	}
	var history []client.HistoryEntry
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		entries, err := memberHistory(ctx, node, name)
		if err != nil {
			return nil, err
		}
		history = append(history, entries...)
	}
	// Fetch the governance history last, so that it covers every record of the members.
	g, err := governanceHistory(ctx, node)
	if err != nil {
		return nil, err
	}
	var entries []governance.Entry
	for _, e := range slices.Concat(g.History, history) {
		entries = append(entries, governance.Entry{Index: e.Index, Time: e.Time, Note: []byte(e.Note)})
	}
	return governance.Replay(g.Origin, entries, node.Address)
}

func governanceHistory(ctx context.Context, node *client.Client) (g *client.GovernanceAnswer, err error) {
	err = client.Again(ctx, func() (err error) { g, err = node.Governance(ctx, true); return err })
	return g, err
}

// memberHistory returns no entries if there is no such member.
func memberHistory(ctx context.Context, node *client.Client, name string) ([]client.HistoryEntry, error) {
	var m *client.MemberAnswer
	err := client.Again(ctx, func() (err error) { m, err = node.Member(ctx, name, true); return err })
	if fault.Code(err) == "no_member" {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return m.History, nil
}
