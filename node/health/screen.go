package health

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

// Screen renders the overview for a terminal. A healthy five-node cluster fits in 24 lines. Lines are truncated to
// the given number of columns, unless that number is 0.
func (o *Overview) Screen(columns int) string {
	var b strings.Builder
	cut := func(s string, rest int) string { // rest is the width already used
		if columns == 0 {
			return s
		}
		return clip(s, max(columns-rest, 14))
	}
	line := func(format string, args ...any) {
		b.WriteString(strings.TrimRight(fmt.Sprintf(format, args...), " ") + "\n")
	}
	if o.anyUp() {
		line("%s", record.LogName(o.Origin))
		leader := "There is no leader."
		if o.Leader != "" {
			leader = fmt.Sprintf("%s leads (term %d).", o.Leader, o.Term)
		}
		head := "No checkpoint has a quorum yet."
		if o.Published > 0 {
			head = fmt.Sprintf("%d leaves in the checkpoint cosigned at %s.", o.Published, o.AsOf)
		}
		line("%s %s", leader, head)
		line("Quorum: %d of %d nodes, tolerates %d dishonest; %d cosign.  Raft: %d of %d voters up.  Feature level %d.",
			o.Quorum, o.Cosigners, o.Tolerates, o.Cosigning, o.VotersUp, o.Voters, o.Level)
		line("%s", o.Reserve())
		line("")
	}
	line("%-12s %-10s %-6s %10s %8s  %-14s %9s %10s  %s", "NODE", "ROLE", "READY", "LEAVES", "LAG", "COSIGNS", "CLOCK",
		"DISK FREE", "VERSION")
	for i := range o.Nodes {
		v := &o.Nodes[i]
		st := v.Status
		if st == nil {
			why := ""
			if v.Votes {
				// The row of a node that is down has no ROLE column, so mention here that the node is a voter.
				why = ", a voter"
			}
			if v.Error != nil {
				why += ": " + v.Error.Error
			}
			line("%-12s %s", v.Node, cut(v.State+why, 14))
			continue
		}
		cosigns, ready, free := "yes", "yes", "?"
		if v.Silent != nil {
			if cosigns = "no: " + v.Silent.Error.Code; columns > 0 {
				cosigns = clip(cosigns, 14)
			}
		}
		if v.Silent == nil && !o.cosigns(v) {
			cosigns = "no"
		}
		if len(st.NotReady) > 0 {
			ready = "NO"
		}
		if st.Disk.Size > 0 {
			free = Bytes(st.Disk.Free)
		}
		line("%-12s %-10s %-6s %10d %8d  %-14s %7.1f s %10s  %s", v.Node, st.Role, ready, st.TreeSize, v.Lag, cosigns,
			v.Clock, free, st.Version)
	}
	line("")
	if len(o.UpgradeSteps) > 0 {
		line("Pending upgrade steps:")
		for i, step := range o.UpgradeSteps {
			line("  %d. %s", i+1, step)
		}
		line("    -> `milepost cluster upgrade` drafts the proposals; applying them ends the option to downgrade")
		line("       Released verifiers refuse the proof files of a log whose feature level they do not know.")
		line("")
	}
	if len(o.Findings) == 0 {
		line("All is well.")
		return b.String()
	}
	line("Needs attention:")
	for _, f := range o.Findings {
		line("  %s", cut(f.String(), 2))
		if f.Hint != "" {
			line("    -> %s", cut(f.Hint, 7))
		}
	}
	return b.String()
}

// clip truncates s to the given width.
func clip(s string, columns int) string {
	r := []rune(s)
	if len(r) <= columns {
		return s
	}
	return string(r[:columns-1]) + "…"
}

func (f Finding) String() string {
	s := f.Says + " [" + f.Code + "]"
	if f.Node != "" {
		s = f.Node + ": " + s
	}
	return s
}

// row renders the overview as a single line, for output that is not a terminal.
func (o *Overview) row() string {
	leader := o.Leader
	if leader == "" {
		leader = "none"
	}
	parts := []string{fmt.Sprintf("%s leader %s, published %d, %d of %d nodes up, %d cosign", o.Time, leader,
		o.Published, o.Up(), len(o.Nodes), o.Cosigning)}
	for _, f := range o.Findings {
		parts = append(parts, f.String())
	}
	return strings.Join(parts, "; ") + "\n"
}

// Watch prints an overview immediately and at every tick until ctx is cancelled. On a terminal it redraws the
// screen; otherwise it appends a line. If any poll except the first fails, Watch prints the error and continues.
func Watch(ctx context.Context, out io.Writer, columns int, asJSON bool, tick <-chan time.Time, poll func(context.Context) (*Overview, error)) error {
	for first := true; ; first = false {
		o, err := poll(ctx)
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil && first:
			return err
		case err != nil && asJSON:
			err = json.NewEncoder(out).Encode(client.ErrorBody{Code: fault.Code(err), Error: err.Error(),
				Hint: fault.Hint(err)})
		case err != nil:
			_, err = fmt.Fprintf(out, "%v\n", err)
		case asJSON:
			err = json.NewEncoder(out).Encode(o)
		case columns > 0:
			// Overwrite the screen and then clear the remainder, to avoid flicker. Disable line wrapping, which
			// would scroll a narrow terminal.
			text := strings.ReplaceAll(o.Screen(columns), "\n", "\x1b[K\n")
			_, err = fmt.Fprintf(out, "\x1b[?7l\x1b[H%s\x1b[K%s (Ctrl-C to quit)\x1b[?7h\x1b[J", text, o.Time)
		default:
			_, err = io.WriteString(out, o.row())
		}
		if err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			if columns > 0 {
				fmt.Fprintln(out)
			}
			return nil
		case <-tick:
		}
	}
}
