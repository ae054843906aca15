package datadir

import (
	"archive/tar"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	bolt "go.etcd.io/bbolt"
)

// BackupOptions specifies the node to back up and the destination.
type BackupOptions struct {
	Cluster    *cluster.Cluster
	ID         string // node ID
	Dir        string // destination, which must be new or empty
	Passphrase func() ([]byte, error)
	Now        func() time.Time // nil for time.Now

	// Documents includes the node's documents, encrypted under its documents key.
	Documents bool

	// Stream supplies the data of a node that runs in this process. It is nil otherwise.
	Stream func(take func(io.Reader) error) error
	// Progress is called while the copy is checked; it may be nil.
	Progress func(done, total uint64)

	Wrap func(io.Writer) io.Writer // optional wrapper for each database file's writer
}

// Backup makes a consistent copy of a node's data and adds a manifest. The copy must pass Check before it is moved
// into place. If the node is running, Backup streams the data from it, authenticating with the node's own TLS key.
// Otherwise it reads the files directly. Codes: data_dir, no_head, damaged, backup_busy, backup_damaged,
// dir_not_empty, disk_full, unreachable, and key file errors.
func Backup(ctx context.Context, opt BackupOptions) (*Manifest, error) {
	if _, err := opt.Cluster.Node(opt.ID); err != nil {
		return nil, err
	}
	if opt.Now == nil {
		opt.Now = time.Now
	}
	data := opt.Cluster.DataPath(opt.ID)
	if _, err := os.Stat(filepath.Join(data, LedgerFile)); err != nil {
		return nil, fault.New("data_dir", data, "the directory has no raft.db").WithHint("run the command where the node runs")
	}
	s, err := stage(opt.Dir)
	if err != nil {
		return nil, err
	}
	defer s.drop()
	var m *Manifest
	if err := opt.stream(ctx, data, func(r io.Reader) (err error) { m, err = opt.Take(s.tmp, r); return err }); err != nil {
		return nil, err
	}
	if err := flushCopy(s.tmp, m); err != nil {
		return nil, err
	}
	rep, err := Check(ctx, s.tmp, CheckOptions{Node: opt.ID, Progress: opt.Progress})
	if err != nil {
		return nil, err
	}
	if len(rep.Damage) > 0 {
		return nil, rep.Damage[0].Fault()
	}
	if rep.Origin != m.Origin || rep.Size != m.TreeSize || rep.Root != m.Root {
		return nil, backupDamaged(TreeFile, fmt.Sprintf("the tree has size %d and root %s, but the manifest specifies %d and %s", rep.Size, rep.Root, m.TreeSize, m.Root))
	}
	if opt.Documents {
		if m.Documents, err = opt.backUpDocuments(ctx, data, s.tmp); err != nil {
			return nil, err
		}
	}
	return m, s.place()
}

// flushCopy flushes the journal of the copied tree, so that the previous version of milepost, which cannot read a
// journal, can also restore the backup.
func flushCopy(dir string, m *Manifest) error {
	path := filepath.Join(dir, TreeFile)
	tree, err := log.Open(path, log.Config{})
	if err != nil {
		return nil // ignore the error here, because Check will report it
	}
	if tree.Flushed() {
		return tree.Close()
	}
	if err := errors.Join(tree.Flush(), tree.Close()); err != nil {
		return store.WriteError(err)
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	h := sha256.New()
	f := &m.Files[slices.IndexFunc(m.Files, func(f ManifestFile) bool { return f.Name == TreeFile })]
	if f.Size, err = io.Copy(h, file); err != nil {
		return err
	}
	f.SHA256 = hex.EncodeToString(h.Sum(nil))
	data := m.Bytes()
	if err := json.Unmarshal(data, m); err != nil { // updates m.Sum
		return err
	}
	return store.WriteError(durable.WriteFile(filepath.Join(dir, manifestFile), data, 0o600))
}

// stream opens the backup stream of a running or stopped node, and passes it to the callback.
func (opt *BackupOptions) stream(ctx context.Context, data string, take func(io.Reader) error) error {
	if opt.Stream != nil {
		return opt.Stream(take)
	}
	release, err := store.Hold(filepath.Join(data, LedgerFile))
	switch {
	case fault.Code(err) == "data_in_use":
		return opt.ask(ctx, take)
	case err != nil:
		return err
	}
	defer release()
	return opt.read(data, take)
}

// ask requests the backup stream from the running node.
func (opt *BackupOptions) ask(ctx context.Context, take func(io.Reader) error) error {
	return opt.Cluster.ToSelf(opt.ID, opt.Passphrase, func(c *client.Client) error { return c.Stream(ctx, "/v1/backup", take) })
}

// read produces the backup stream from a stopped node's files.
func (opt *BackupOptions) read(data string, take func(io.Reader) error) error {
	b, err := openBackup(data, opt.ID)
	if err != nil {
		return err
	}
	defer b.Release()
	r, w := io.Pipe()
	done := make(chan struct{})
	go func() { defer close(done); w.CloseWithError(b.Write(w, opt.Now())) }()
	err = take(r)
	r.CloseWithError(errors.New("the copy has ended"))
	<-done
	return err
}

// Take writes a backup stream to a directory and verifies it against the manifest. The manifest comes last, so a
// missing manifest reveals a truncated stream.
func (opt *BackupOptions) Take(dir string, r io.Reader) (*Manifest, error) {
	t := tar.NewReader(r)
	next := func(name string) error {
		h, err := t.Next()
		if err == nil && h.Name != name {
			err = fmt.Errorf("found %.40q where %s was expected", h.Name, name)
		}
		if err != nil {
			return interrupted(name, err)
		}
		return nil
	}
	var got []ManifestFile
	for _, f := range backupFiles {
		if err := next(f.Name); err != nil {
			return nil, err
		}
		size, sum, err := hashedFile(filepath.Join(dir, f.Name), streamed{t, f.Name}, opt.Wrap)
		if err != nil {
			return nil, err
		}
		f.Size, f.SHA256 = size, sum
		got = append(got, f)
	}
	if err := next(manifestFile); err != nil {
		return nil, err
	}
	data, err := io.ReadAll(io.LimitReader(t, maxManifest))
	if err != nil {
		return nil, interrupted(manifestFile, err)
	}
	m, err := ParseManifest(data)
	if err != nil {
		return nil, err
	}
	for i, f := range got {
		if m.Files[i] != f {
			return nil, backupDamaged(f.Name, "the file does not match the manifest")
		}
	}
	if m.Node != opt.ID {
		return nil, backupDamaged(manifestFile, "the backup belongs to node "+m.Node)
	}
	if err := durable.WriteFile(filepath.Join(dir, manifestFile), data, 0o600); err != nil {
		return nil, fmt.Errorf("write %s: %w", manifestFile, store.WriteError(err))
	}
	return m, nil
}

func interrupted(name string, err error) error {
	return fault.New("unexpected", name, "the backup stream was interrupted").Because(err).WithHint("take the backup again")
}

// streamed reads one file of a backup stream, and marks read errors so that they are not mistaken for disk errors.
type streamed struct {
	io.Reader
	name string
}

func (s streamed) Read(b []byte) (int, error) {
	n, err := s.Reader.Read(b)
	if err != nil && err != io.EOF {
		err = interrupted(s.name, err)
	}
	return n, err
}

// Source is a consistent snapshot of a node's data.
type Source struct {
	Node, Origin string
	Checkpoint   []byte
	heads        *bolt.Tx
	tree         *log.View
	ledger       *store.Snapshot
	ends         []func()
}

func (b *Source) Release() {
	for i := len(b.ends) - 1; i >= 0; i-- {
		b.ends[i]()
	}
}

// Begin snapshots the three databases. The caller must call Release, even after an error.
func (b *Source) Begin(heads *bolt.DB, tree *log.Log, ledger *store.Store) (err error) {
	if b.heads, err = heads.Begin(false); err != nil {
		return fmt.Errorf("read heads.db: %w", err)
	}
	b.ends = append(b.ends, func() { b.heads.Rollback() })
	if b.tree = tree.View(); b.tree == nil {
		return fault.New("no_head", "", "the tree is empty")
	}
	b.ends = append(b.ends, b.tree.Release)
	if b.ledger, err = ledger.Snapshot(); err != nil {
		return err
	}
	b.ends = append(b.ends, b.ledger.Release)
	return nil
}

// openBackup snapshots a data directory that is not in use.
func openBackup(dir, id string) (b *Source, err error) {
	b = &Source{Node: id}
	defer func() {
		if err != nil {
			b.Release()
		}
	}()
	ledger, err := store.Open(filepath.Join(dir, LedgerFile), store.Config{ReadOnly: true})
	if err != nil {
		return b, err
	}
	b.ends = append(b.ends, func() { ledger.Close() })
	tree, err := log.Open(filepath.Join(dir, TreeFile), log.Config{ReadOnly: true, Ledger: fsm.LedgerNotes{Store: ledger}})
	if err != nil {
		return b, err
	}
	b.ends = append(b.ends, func() { tree.Close() })
	b.Origin = tree.Origin()
	db, err := bolt.Open(filepath.Join(dir, heads.File), 0o400, &bolt.Options{ReadOnly: true, Timeout: time.Second})
	if err != nil {
		return b, fmt.Errorf("open heads.db: %w", err)
	}
	b.ends = append(b.ends, func() { db.Close() })
	b.Checkpoint = heads.SavedHead(db)
	if len(b.Checkpoint) == 0 {
		return b, fault.New("no_head", dir, "the node has no cosigned checkpoint").WithHint("there is nothing to back up yet")
	}
	return b, b.Begin(db, tree, ledger)
}

// Write streams the backup as a tar archive that ends with the manifest.
func (b *Source) Write(w io.Writer, now time.Time) error {
	applied, term, err := b.tree.Applied()
	if err != nil {
		return err
	}
	m := &Manifest{
		Format: manifestFormat, Version: client.Build(), Origin: b.Origin, Node: b.Node, Made: record.FormatUTC(now),
		TreeSize: b.tree.Size, Root: verify.Hex(b.tree.Root), Applied: applied, AppliedTerm: term, LedgerLast: b.ledger.Last, Checkpoint: string(b.Checkpoint),
	}
	if _, err := m.head(); err != nil {
		return err
	}
	t := tar.NewWriter(w)
	for i, from := range []struct {
		size    int64
		writeTo func(io.Writer) (int64, error)
	}{
		{b.heads.Size(), b.heads.WriteTo}, {b.tree.FileSize(), b.tree.WriteTo}, {b.ledger.Size(), b.ledger.WriteTo},
	} {
		f := backupFiles[i]
		if err := t.WriteHeader(&tar.Header{Name: f.Name, Mode: 0o600, Size: from.size, ModTime: now}); err != nil {
			return fmt.Errorf("write the backup: %w", err)
		}
		h := sha256.New()
		if _, err := from.writeTo(io.MultiWriter(t, h)); err != nil {
			return fmt.Errorf("write the backup of %s: %w", f.Name, err)
		}
		f.Size, f.SHA256 = from.size, hex.EncodeToString(h.Sum(nil))
		m.Files = append(m.Files, f)
	}
	data := m.Bytes()
	if err := t.WriteHeader(&tar.Header{Name: manifestFile, Mode: 0o600, Size: int64(len(data)), ModTime: now}); err != nil {
		return fmt.Errorf("write the backup: %w", err)
	}
	if _, err := t.Write(data); err != nil {
		return fmt.Errorf("write the backup: %w", err)
	}
	return t.Close()
}
