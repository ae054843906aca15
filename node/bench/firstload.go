package bench

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/node/bulk"
	"github.com/milepost-log/milepost/record/importer"
)

// FirstLoad holds the results of importing a member's history into a new three-voter log, and of a fourth node
// catching up. Rates are in records per second.
type FirstLoad struct {
	Records int     `json:"records"`
	Import  float64 `json:"import_per_s"`   // end-to-end rate of `record import`
	Lag     float64 `json:"lag_s"`          // maximum replication lag during the import
	Bulk    float64 `json:"bulk_per_s"`     // bulk rate after the import, with pre-signed records
	CatchUp float64 `json:"catch_up_per_s"` // catch-up rate of a node joining under bulk load
	Grows   float64 `json:"grows_per_s"`    // append rate while that node catches up
}

func firstLoad(ctx context.Context, cfg *Config) (out FirstLoad, err error) {
	b, err := newLoad(ctx, cfg, "import")
	if err != nil {
		return out, err
	}
	defer b.close()
	out.Records = cfg.Grow[len(cfg.Grow)-1]
	cfg.Progress("importing %d readings", out.Records)
	if err := b.importFile(ctx, filepath.Join(cfg.Dir, "readings.csv"), &out); err != nil {
		return out, err
	}
	cfg.Progress("a fresh node joins under load")
	full := shape{clients: bulkInflight, records: bulkRecords}
	p, err := b.phase(ctx, full, cfg.Seconds)
	if err != nil {
		return out, err
	}
	out.Bulk = p.Acked
	return out, b.joinUnder(ctx, full, 2*cfg.Seconds, &out)
}

// writeReadings writes a table in date order, as workshop systems do, so each vehicle's ten rows are far apart.
func writeReadings(f *os.File, rows int) error {
	w := bufio.NewWriter(f)
	fmt.Fprintln(w, "vehicle,event_time,value,unit")
	const years = 10
	cars, first := max(rows/years, 1), time.Now().UTC().AddDate(-years-1, 0, 0)
	step := years * 365 * 24 * time.Hour / time.Duration(rows)
	for i := range rows {
		vin := strings.TrimPrefix(vehicle(i%cars), "vehicle/")
		fmt.Fprintf(w, "%s,%s,%d,km\n", vin, first.Add(time.Duration(i)*step).Format(time.RFC3339), 15_000*(1+i/cars)+i%997)
	}
	if err := w.Flush(); err != nil {
		return err
	}
	_, err := f.Seek(0, io.SeekStart)
	return err
}

func (b *load) importFile(ctx context.Context, path string, out *FirstLoad) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	defer f.Close()
	if err := writeReadings(f, out.Records); err != nil {
		return err
	}
	start := time.Now()
	how := bulk.Options{Path: path, Client: b.clients[b.leader], Member: b.generator.authors[0],
		Signer: b.generator.signers[0], Origin: b.generator.origin, Zone: time.UTC, Now: time.Now}
	if how.Reader, err = importer.NewReader(f, importer.Options{Author: how.Member}); err != nil {
		return err
	}
	over, lag := make(chan struct{}), make(chan time.Duration)
	go func() { lag <- b.longestLag(over) }()
	var output strings.Builder
	refused, err := bulk.Import(ctx, how, &output, &output)
	close(over)
	out.Import, out.Lag = round(float64(out.Records)/time.Since(start).Seconds()), round((<-lag).Seconds())
	if err != nil {
		return err
	}
	if refused > 0 {
		return fmt.Errorf("rows were refused: %s", &output)
	}
	b.acked += out.Records
	return b.agree(ctx)
}

// longestLag polls the nodes until the channel is closed. It returns the longest time that the slowest node took to
// reach a tree size after the fastest node had reached it.
func (b *load) longestLag(over <-chan struct{}) (longest time.Duration) {
	type reached struct {
		size uint64
		at   time.Time
	}
	var awaited []reached
	for tick := time.Tick(20 * time.Millisecond); ; {
		select {
		case <-over:
			return longest
		case <-tick:
		}
		var sizes []uint64
		for _, n := range b.cluster.Nodes {
			sizes = append(sizes, n.Status().TreeSize)
		}
		awaited = append(awaited, reached{slices.Max(sizes), time.Now()})
		longest = max(longest, time.Since(awaited[0].at))
		awaited = slices.DeleteFunc(awaited, func(r reached) bool { return r.size <= slices.Min(sizes) })
	}
}

// joinUnder adds an empty node while the cluster is under load.
func (b *load) joinUnder(ctx context.Context, s shape, seconds float64, out *FirstLoad) error {
	note, err := registration(b.cluster.Cluster)
	if err != nil {
		return err
	}
	leader := b.cluster.Nodes[b.leader]
	var start time.Time
	var before uint64
	s.begins = func() error {
		if err := b.cluster.Run(joiner); err != nil {
			return err
		}
		_, err := b.clients[b.leader].Submit(ctx, note)
		b.policy = leader.Policy() // the new policy includes the joining node
		start, before = time.Now(), leader.Status().TreeSize
		return err
	}
	if _, err := b.phase(ctx, s, seconds); err != nil {
		return err
	}
	took := time.Since(start).Seconds()
	out.CatchUp = round(float64(b.cluster.Nodes[joiner].Status().TreeSize) / took)
	out.Grows = round(float64(leader.Status().TreeSize-before) / took)
	return nil
}
