package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/node/lifecycle"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/datadir"
)

// BackupPlan says which backups a node makes by itself. Each is checked, and the
// oldest goes once the newest is in place.
type BackupPlan struct {
	Dir   string        // "" for none
	Every time.Duration // counted from the newest one there, also after a restart
	Keep  int

	Documents bool // include this node's documents
}

// Backups take no more than half of the time of a disk: after each piece they
// rest for as long as it took. Pieces are synced one by one, for else the
// system would write out all at once, and keep the ledger waiting.
const (
	backupPiece = 4 << 20 // bytes
	backupRetry = 10 * time.Minute
	backupFirst = 10 * time.Second // until a new log has something to back up
)

// keepBackups makes backups until ctx ends.
func (n *Node) keepBackups(ctx context.Context, plan BackupPlan) {
	newest := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "milepost_backup_timestamp_seconds", Help: "When the newest backup that this node has made by itself was begun, seconds since 1970 UTC; 0 if there is none."})
	failed := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "milepost_backup_failed", Help: "1 if the last backup that was due could not be made, 0 if not."})
	n.metrics.Registry.MustRegister(newest, failed)
	datadir.DropPartial(plan.Dir, n.id)
	for {
		kept, err := datadir.KeptBackups(plan.Dir, n.id)
		if err == nil && len(kept) > 0 {
			newest.Set(float64(kept[0].Made.Unix()))
		}
		wait := datadir.NextKept(kept, plan.Every, n.now())
		if !lifecycle.Sleep(ctx, wait) {
			return
		}
		if err == nil {
			err = n.backUp(ctx, plan)
		}
		switch {
		case ctx.Err() != nil:
			return
		case fault.Code(err) == "no_head":
			wait = backupFirst
		case err != nil:
			n.log.Error("backup failed", "err", err)
			failed.Set(1)
			wait = min(plan.Every, backupRetry)
		default:
			failed.Set(0)
			wait = 0
		}
		if !lifecycle.Sleep(ctx, wait) {
			return
		}
	}
}

// backUp makes one backup, and deletes those that are too many.
func (n *Node) backUp(ctx context.Context, plan BackupPlan) error {
	if err := durable.MkdirAll(plan.Dir, 0o700); err != nil {
		return fault.New("file", plan.Dir, "the directory of backups cannot be made").Because(err)
	}
	if err := n.roomForBackup(plan); err != nil {
		return err
	}
	begun, last := n.now(), time.Now()
	rest := func(uint64, uint64) {
		if took := time.Since(last); took > 10*time.Millisecond {
			lifecycle.Sleep(ctx, took)
			last = time.Now()
		}
	}
	m, err := datadir.Backup(ctx, datadir.BackupOptions{
		Cluster: n.cluster, ID: n.id, Dir: datadir.KeptDir(plan.Dir, n.id, begun), Now: n.now, Stream: n.streamBackup, Progress: rest,
		Documents: plan.Documents, Passphrase: func() ([]byte, error) { return n.keys.Passphrase(), nil },
		Wrap: func(w io.Writer) io.Writer { return &gentleWriter{w: w, rest: func() { rest(0, 0) }} },
	})
	if err != nil {
		return err
	}
	n.log.Info("a backup was made", "size", m.TreeSize)
	kept, err := datadir.KeptBackups(plan.Dir, n.id)
	for i := max(plan.Keep, 1); err == nil && i < len(kept); i++ {
		err = kept[i].Remove()
	}
	if err != nil {
		n.log.Warn("cannot delete old backup", "err", err)
	}
	return nil
}

// roomForBackup refuses a backup after which the node could have too little room
// itself, for the two may share a disk. Older backups are left: they may be the
// last ones.
func (n *Node) roomForBackup(plan BackupPlan) error {
	dir := plan.Dir
	free, size, err := n.disk.SpaceAt(dir)
	need := n.disk.Usage().Used + n.disk.Reserve()
	if plan.Documents {
		need += uint64(n.papers.Size())
	}
	if err != nil || size == 0 || free >= need {
		return nil // where it can't be told, the copy finds out
	}
	return fault.New("disk_full", dir, fmt.Sprintf("a backup needs %d MiB there, and %d are free", need>>20, free>>20)).
		WithHint("make room there, keep fewer backups (--backup-keep), or put them on another disk")
}

// streamBackup hands the data of this node to take, as GET /v1/backup does.
func (n *Node) streamBackup(take func(io.Reader) error) error {
	if !n.backingUp.CompareAndSwap(false, true) {
		return fault.New("backup_busy", "", "another backup of this node is under way").WithHint("wait until it is done")
	}
	defer n.backingUp.Store(false)
	b, err := n.liveBackup()
	if err != nil {
		if b != nil {
			b.Release()
		}
		return err
	}
	r, w := io.Pipe()
	// The databases can't be closed while they are read: a disk for backups that
	// hangs must not hold that up.
	defer context.AfterFunc(n.life.Context(), func() { w.CloseWithError(api.ErrStopping) })()
	read := make(chan struct{})
	if !n.life.Go(func() {
		defer close(read)
		defer b.Release()
		w.CloseWithError(b.Write(w, n.now()))
	}) {
		b.Release()
		return api.ErrStopping
	}
	err = take(r)
	r.CloseWithError(errors.New("the copy has ended"))
	<-read
	return err
}

// gentleWriter syncs and rests after each piece.
type gentleWriter struct {
	w    io.Writer
	n    int
	rest func()
}

func (g *gentleWriter) Write(p []byte) (int, error) {
	n, err := g.w.Write(p)
	if g.n += n; err == nil && g.n >= backupPiece {
		g.n = 0
		if f, ok := g.w.(interface{ Sync() error }); ok {
			err = f.Sync()
		}
		g.rest()
	}
	return n, err
}
