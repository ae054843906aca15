package datadir

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/verify"
)

// A backup is a directory with consistent copies of raft.db, tree.db and heads.db, described by manifest.json. It
// may also contain documents, but never keys.
const (
	manifestFile   = "manifest.json"
	manifestFormat = "milepost/backup@v1"
	maxManifest    = 1 << 20 // bytes
)

// Manifest describes a backup.
type Manifest struct {
	Format      string         `json:"format"` // milepost/backup@v1
	Version     string         `json:"version"`
	Origin      string         `json:"origin"`
	Node        string         `json:"node"` // ID of the source node
	Made        string         `json:"made"` // RFC 3339, by the node's clock
	TreeSize    uint64         `json:"tree_size"`
	Root        string         `json:"root"` // root hash at TreeSize, in hex
	Applied     uint64         `json:"applied"`
	AppliedTerm uint64         `json:"applied_term"`
	LedgerLast  uint64         `json:"ledger_last"` // index of the last entry in raft.db; at least Applied
	Checkpoint  string         `json:"checkpoint"`  // the published checkpoint with its signatures; its size is at most TreeSize
	Files       []ManifestFile `json:"files"`       // in the order of backupFiles
	Sum         string         `json:"manifest_sha256"`

	// Documents is set only in the result of Backup. It is not part of manifest.json, whose format is fixed.
	Documents *DocumentReport `json:"documents,omitempty"`
}

// ManifestFile is one file of a backup.
type ManifestFile struct {
	Name   string `json:"name"`
	Format string `json:"format"`
	Size   int64  `json:"size"` // bytes
	SHA256 string `json:"sha256"`
}

// backupFiles are the files of a backup and their formats, in the order in
// which they are read from a running node: see liveBackup.
var backupFiles = []ManifestFile{
	{Name: heads.File, Format: "milepost/heads@v1"},
	{Name: TreeFile, Format: "milepost/tree@v1"},
	{Name: LedgerFile, Format: "milepost/ledger@v1"},
}

// Bytes returns the canonical encoding of the manifest, including a hash of its other fields.
func (m *Manifest) Bytes() []byte {
	c := *m
	c.Sum, c.Documents = "", nil
	data, err := json.MarshalIndent(&c, "", "  ")
	if err != nil {
		panic(err) // the manifest contains only strings and numbers
	}
	h := sha256.Sum256(data)
	c.Sum = hex.EncodeToString(h[:])
	if data, err = json.MarshalIndent(&c, "", "  "); err != nil {
		panic(err)
	}
	return append(data, '\n')
}

func backupDamaged(where, what string) *fault.Error {
	return fault.New("backup_damaged", where, what).WithHint("use another backup; this one has changed since it was written")
}

// ParseManifest reads manifest.json strictly. Codes: backup_damaged,
// backup_version.
func ParseManifest(data []byte) (*Manifest, error) {
	m := new(Manifest)
	if err := json.Unmarshal(data, m); err != nil {
		return nil, backupDamaged(manifestFile, "cannot parse the manifest").Because(err)
	}
	if m.Format != manifestFormat {
		return nil, fault.New("backup_version", manifestFile, fmt.Sprintf("the backup has the format %.40q, but this version reads %s", m.Format, manifestFormat)).
			WithHint("use the version of milepost that wrote the backup, or a newer one")
	}
	if !bytes.Equal(m.Bytes(), data) {
		return nil, backupDamaged(manifestFile, "the manifest does not match its own hash")
	}
	if len(m.Files) != len(backupFiles) {
		return nil, backupDamaged(manifestFile, "the manifest does not list the expected files")
	}
	for i, f := range m.Files {
		if f.Name != backupFiles[i].Name {
			return nil, backupDamaged(manifestFile, "the manifest does not list the expected files")
		}
		if f.Format != backupFiles[i].Format {
			return nil, fault.New("backup_version", f.Name, fmt.Sprintf("the file has the format %.40q, but this version reads %s", f.Format, backupFiles[i].Format)).
				WithHint("use the version of milepost that wrote the backup, or a newer one")
		}
	}
	return m, nil
}

// ReadManifest reads the manifest of a backup. Codes: backup_missing and
// those of ParseManifest.
func ReadManifest(dir string) (*Manifest, error) {
	path := filepath.Join(dir, manifestFile)
	f, err := os.Open(path)
	if err != nil {
		return nil, fault.New("backup_missing", dir, "the directory contains no backup").Because(err).
			WithHint("specify a directory created by `milepost node backup`")
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxManifest))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return ParseManifest(data)
}

// head parses the manifest's checkpoint and checks its origin and size.
func (m *Manifest) head() (*certs.Note, error) {
	c, note, err := verify.ParseCheckpoint([]byte(m.Checkpoint))
	if err == nil && (c.Origin != m.Origin || c.Size > m.TreeSize) {
		err = fmt.Errorf("the checkpoint is for %s at size %d", c.Origin, c.Size)
	}
	if err != nil {
		return nil, backupDamaged(manifestFile, "the checkpoint does not match the manifest").Because(err)
	}
	return note, nil
}

// hashedFile writes a stream to a new private file, syncs it, and returns its size and SHA-256. It fails with
// disk_full or the stream's own error.
func hashedFile(path string, from io.Reader, wrap func(io.Writer) io.Writer) (size int64, sum string, err error) {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return 0, "", fmt.Errorf("create %s: %w", path, store.WriteError(err))
	}
	var to io.Writer = f
	if wrap != nil {
		to = wrap(to)
	}
	h := sha256.New()
	size, err = io.Copy(io.MultiWriter(to, h), from)
	if err == nil {
		err = f.Sync()
	}
	if cerr := f.Close(); err == nil {
		err = cerr
	}
	if err != nil {
		return size, "", fmt.Errorf("write %s: %w", path, store.WriteError(err))
	}
	return size, hex.EncodeToString(h.Sum(nil)), nil
}

// staged is a temporary directory that is renamed to its destination once complete. The destination must be absent
// or empty.
type staged struct {
	tmp, dir string
	placed   bool
}

// stage creates the temporary directory for dir. Codes: dir_not_empty, file, disk_full.
func stage(dir string) (*staged, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	if err := mustBeEmpty(dir); err != nil {
		return nil, err
	}
	parent := filepath.Dir(dir)
	if err := durable.MkdirAll(parent, 0o700); err != nil {
		return nil, fault.New("file", parent, "cannot create the directory").Because(err)
	}
	tmp, err := os.MkdirTemp(parent, "."+filepath.Base(dir)+".partial-")
	if err != nil {
		return nil, fault.New("file", parent, "the directory is not writable").Because(store.WriteError(err))
	}
	return &staged{tmp: tmp, dir: dir}, nil
}

func mustBeEmpty(dir string) error {
	entries, err := os.ReadDir(dir)
	switch {
	case os.IsNotExist(err):
		return nil
	case err != nil:
		return fault.New("file", dir, "the path is not a readable directory").Because(err)
	case len(entries) > 0:
		return fault.New("dir_not_empty", dir, "the directory is not empty, and was left unchanged").
			WithHint("specify a directory that does not exist yet")
	}
	return nil
}

// place durably renames the directory to its destination.
func (s *staged) place() error {
	if err := durable.SyncDir(s.tmp); err != nil {
		return err
	}
	if err := os.Remove(s.dir); err != nil && !os.IsNotExist(err) { // removes only an empty directory
		return fault.New("dir_not_empty", s.dir, "the directory is not empty, and was left unchanged").Because(err)
	}
	if err := os.Rename(s.tmp, s.dir); err != nil {
		return fault.New("file", s.dir, "cannot move the directory into place").Because(err)
	}
	s.placed = true
	return durable.SyncDir(filepath.Dir(s.dir))
}

// drop removes the temporary directory unless it has already been renamed to its destination.
func (s *staged) drop() {
	if !s.placed {
		os.RemoveAll(s.tmp)
	}
}
