package disk

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/datadir"
)

// Config configures a Monitor.
type Config struct {
	ID       string // this node's ID
	Dir      string // data directory
	MinFree  int64  // bytes that must stay free; zero or less disables the limit
	Measure  func(path string) (free, size uint64, err error)
	Watchdog *Watchdog
	Log      *slog.Logger

	// ClusterShortage returns an error if too few other nodes have space for new records.
	ClusterShortage func() *fault.Error
}

// Monitor caches the latest measurement of the data disk.
type Monitor struct {
	cfg   Config
	usage atomic.Pointer[client.Disk]
	full  atomic.Pointer[fault.Error] // nil while there is enough space
}

// NewMonitor returns a monitor. Call Check before Usage.
func NewMonitor(cfg Config) *Monitor { return &Monitor{cfg: cfg} }

// Usage returns the latest measurement, which callers must not modify.
func (m *Monitor) Usage() *client.Disk { return m.usage.Load() }

// SpaceAt returns the free space and total size, in bytes, of the file system that contains the given path.
func (m *Monitor) SpaceAt(path string) (free, size uint64, err error) { return m.cfg.Measure(path) }

// Reserve returns the free space, in bytes, at which a node with a full disk accepts records again.
func (m *Monitor) Reserve() uint64 { return uint64(max(m.cfg.MinFree, 0) / 4 * 5) }

// Check measures the disk and updates Usage and Err.
func (m *Monitor) Check() {
	last, d := m.Usage(), m.measure()
	if m.cfg.MinFree > 0 && d.Size > 0 {
		d.Least = uint64(m.cfg.MinFree)
		was := last != nil && last.Short
		d.Short = d.Free < d.Least || was && d.Free < d.Least+d.Least/4
		switch {
		case d.Short && !was:
			m.cfg.Log.Error("disk nearly full; rejecting records", "free", d.Free, "least", d.Least)
		case was && !d.Short:
			m.cfg.Log.Info("disk space is sufficient again", "free", d.Free, "least", d.Least)
		}
	}
	m.usage.Store(d)
	m.full.Store(m.shortage())
}

// Err returns an error if this node or too many of its peers lack the disk space for new records.
func (m *Monitor) Err() error {
	if err := m.full.Load(); err != nil {
		return err
	}
	return nil
}

func (m *Monitor) measure() *client.Disk {
	defer m.cfg.Watchdog.Begin("statfs")()
	d := &client.Disk{Files: map[string]uint64{}}
	d.Free, d.Size, _ = m.cfg.Measure(m.cfg.Dir)
	for _, name := range datadir.Databases {
		if info, err := os.Stat(filepath.Join(m.cfg.Dir, name)); err == nil {
			d.Files[name] = uint64(info.Size())
			d.Used += uint64(info.Size())
		}
	}
	return d
}

func (m *Monitor) shortage() *fault.Error {
	d := m.Usage()
	if !d.Short {
		return m.cfg.ClusterShortage()
	}
	return fault.New("disk_full", "",
		fmt.Sprintf("%d MiB are free on the disk of node %s, which needs %d MiB to accept records", d.Free>>20,
			m.cfg.ID, d.Least>>20)).
		WithHint("free space on that node, which then resumes automatically; submit to another node in the meantime")
}
