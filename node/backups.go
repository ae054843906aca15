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
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
)

// BackupPlan configures automatic backups. An old backup is deleted only after a new one has been verified.
type BackupPlan struct {
	Dir string // backup directory; empty disables automatic backups
	// Every is the interval between backups. It is counted from the newest backup in Dir, so a restart does not
	// reset it.
	Every time.Duration
	Keep  int

	Documents bool // include this node's documents
}

// After writing a chunk, a backup pauses for as long as the write took, so it occupies the disk for at most half of
// the time. Each chunk is synced separately, because one large flush would delay ledger writes.
const (
	backupChunk = 4 << 20 // bytes
	backupRetry = 10 * time.Minute
	backupFirst = 10 * time.Second // retry interval while a new log has no checkpoint
)

// keepBackups makes backups until ctx ends.
func (n *Node) keepBackups(ctx context.Context, plan BackupPlan) {
	newest := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "milepost_backup_timestamp_seconds", Help: "Start of the latest automatic backup, in seconds since 1970 UTC; 0 if there is none."})
	failed := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "milepost_backup_failed", Help: "1 if the latest automatic backup failed, otherwise 0."})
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

// backUp makes one backup, then deletes all but the newest plan.Keep backups.
func (n *Node) backUp(ctx context.Context, plan BackupPlan) error {
	if err := durable.MkdirAll(plan.Dir, 0o700); err != nil {
		return fault.New("file", plan.Dir, "cannot create the backup directory").Because(err)
	}
	if err := n.checkBackupSpace(plan); err != nil {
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
		Wrap: func(w io.Writer) io.Writer { return &throttledWriter{w: w, rest: func() { rest(0, 0) }} },
	})
	if err != nil {
		return err
	}
	n.log.Info("backup completed", "size", m.TreeSize)
	kept, err := datadir.KeptBackups(plan.Dir, n.id)
	for i := max(plan.Keep, 1); err == nil && i < len(kept); i++ {
		err = kept[i].Remove()
	}
	if err != nil {
		n.log.Warn("cannot delete old backup", "err", err)
	}
	return nil
}

// checkBackupSpace refuses a backup that could leave the node short of space, since the backups and the node's data may
// share a disk. It never deletes older backups to make space.
func (n *Node) checkBackupSpace(plan BackupPlan) error {
	dir := plan.Dir
	free, size, err := n.disk.SpaceAt(dir)
	need := n.disk.Usage().Used + n.disk.Reserve()
	if plan.Documents {
		need += uint64(n.documents.Size())
	}
	if err != nil || size == 0 || free >= need {
		return nil // if the free space is unknown, attempt the backup
	}
	return fault.New("disk_full", dir, fmt.Sprintf("a backup needs %d MiB there, and %d are free", need>>20, free>>20)).
		WithHint("free some space, keep fewer backups (--backup-keep), or use another disk")
}

// streamBackup passes the callback the same stream that GET /v1/backup serves.
func (n *Node) streamBackup(take func(io.Reader) error) error {
	if !n.backingUp.CompareAndSwap(false, true) {
		return fault.New("backup_busy", "", "another backup of this node is in progress").WithHint("wait until it is done")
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
	// Abort the backup when the node stops. The databases cannot be closed during a backup, so a hung backup disk
	// would otherwise block the shutdown.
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

// throttledWriter syncs and pauses after each chunk.
type throttledWriter struct {
	w    io.Writer
	n    int
	rest func()
}

func (g *throttledWriter) Write(p []byte) (int, error) {
	n, err := g.w.Write(p)
	if g.n += n; err == nil && g.n >= backupChunk {
		g.n = 0
		if f, ok := g.w.(interface{ Sync() error }); ok {
			err = f.Sync()
		}
		g.rest()
	}
	return n, err
}
