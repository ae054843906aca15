package bench

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"text/tabwriter"
)

// Print writes the figures in human-readable form.
func (f *Figures) Print(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(out, "Three voting nodes in one process over TLS, quorum three of three, all synced and checked.")
	fmt.Fprintln(w, "requests in flight\trecords each\tacknowledged/s\tp50 ms\tp99 ms\tCPU µs/record\t")
	var flights []int
	for s := range f.Inflight {
		n, _ := strconv.Atoi(s)
		flights = append(flights, n)
	}
	slices.Sort(flights)
	for _, n := range flights {
		row(w, n, 1, f.Inflight[strconv.Itoa(n)])
	}
	row(w, bulkInflight, bulkRecords, f.Bulk)
	w.Flush()
	fmt.Fprintf(out,
		"\nThis disk: %.0f fdatasync/s of 4 KiB. One core of this processor: %.0f Ed25519 checks/s (circl),\n",
		f.Fdatasync, f.Ed25519)
	fmt.Fprintf(out, "%.0f with the expanded keys that nodes use. Bulk throughput is %.2f times the circl rate;\n",
		f.Expanded, f.Bulk.Acked/f.Ed25519)
	fmt.Fprintln(out, "use this ratio to compare machines.")
	if g := f.Grow; g != nil {
		g.print(w, out)
	}
	return w.Flush()
}

func row(w io.Writer, flight, records int, p Phase) {
	fmt.Fprintf(w, "%d\t%d\t%.0f\t%.1f\t%.1f\t%.0f\t\n", flight, records, p.Acked, p.P50, p.P99, p.CPU)
}

func (g *Growth) print(w *tabwriter.Writer, out io.Writer) {
	fmt.Fprintf(out, "\nSingle node, without network, readings of %d vehicles:\n", vehicles)
	fmt.Fprintln(w, "records in the log\tµs/record\tCPU µs/record\t")
	for _, a := range g.Appends {
		fmt.Fprintf(w, "%d\t%.1f\t%.1f\t\n", a.Records, a.Wall, a.CPU)
	}
	w.Flush()
	fmt.Fprintf(out,
		"The last size costs %.2f times the first (%.2f in wall time). Go heap and stacks: %.1f MB. Restart: %.2f s.\n",
		g.Flat, g.Appends[len(g.Appends)-1].Wall/g.Appends[0].Wall, g.Heap, g.Restart)
	fmt.Fprintf(out, "Disk space per record: %.0f bytes in raft.db, %.0f in tree.db.\n", g.RaftDB, g.TreeDB)
	fmt.Fprintf(out, "The proof of a history of %d records: made in %.1f ms, verified in %.1f ms, %d bytes.\n",
		g.History, g.ProofMake, g.Verify, g.ProofSize)
	fmt.Fprintf(out, "A fresh node joins in %.1f s, %.1f MB over the network. Its restart: %.2f s.\n", g.Join,
		g.JoinBytes, g.JoinRestart)
	l := g.FirstLoad
	fmt.Fprintf(out,
		"\nImport of %d readings into three voters, including signing: %.0f/s. Maximum replication lag: %.2f s.\n",
		l.Records, l.Import, l.Lag)
	fmt.Fprintf(out,
		"Bulk rate after the import: %.0f/s. A joining node catches up at %.0f/s while the log grows at %.0f/s.\n",
		l.Bulk, l.CatchUp, l.Grows)
}
