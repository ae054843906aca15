package datadir

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/record"
)

const (
	documentsDir = "documents" // subdirectory of a data directory or backup

	// inventoryFile stores the number of documents in a backup, so that missing documents are noticed. It lists no
	// checksums, because the log already contains each document's digest.
	inventoryFile = "documents.json"
	maxInventory  = 1024 // bytes
)

type inventory struct {
	Documents int `json:"documents"`
}

// DocumentKeys gives access to the keys that are needed to move documents between nodes.
type DocumentKeys struct {
	Source     string                 // the source node's documents key file; empty to search the cluster's key directory
	Passphrase func() ([]byte, error) // for encrypted key files; may be called several times
}

// DocumentReport counts the outcomes of copying documents. Each copy is verified against its record.
type DocumentReport struct {
	Copied     int `json:"copied"`
	Erased     int `json:"erased"`     // skipped because the destination's log has erased them
	Unknown    int `json:"unknown"`    // skipped because the destination's log does not have their record
	Unreadable int `json:"unreadable"` // corrupt, missing, or encrypted under a key that is not available
}

// ImportDocuments copies documents to the node with the given ID, which must be stopped. The source is another
// node's data directory or a backup, and is not changed. Repeating an import is safe. The report is nil if the
// source has no documents.
func ImportDocuments(ctx context.Context, c *cluster.Cluster, id, from string, keys DocumentKeys) (*DocumentReport, error) {
	if _, err := c.Node(id); err != nil {
		return nil, err
	}
	if _, err := os.Stat(filepath.Join(from, documentsDir)); err != nil {
		return nil, fault.New("data_dir", from, "the directory has no documents subdirectory").
			WithHint("specify a node's data directory, or a backup made with --documents")
	}
	return importDocuments(ctx, c, id, from, c.DataPath(id), keys)
}

// importDocuments copies the documents from one directory to the data directory of node id, and re-encrypts them for
// that node.
func importDocuments(ctx context.Context, c *cluster.Cluster, id, from, to string, keys DocumentKeys) (*DocumentReport, error) {
	expected, err := readInventory(from)
	if err != nil {
		return nil, err
	}
	source, names, err := openSourceDocuments(c, from, keys)
	if err != nil || len(names)+expected == 0 {
		return nil, err
	}
	key, err := destinationKey(c, id, keys.Passphrase)
	if err != nil {
		return nil, err
	}
	report, err := copyDocuments(ctx, source, names, to, key, nil)
	if err != nil {
		return nil, err
	}
	report.Unreadable += max(expected-len(names), 0)
	return report, nil
}

// backUpDocuments adds a node's documents to a backup that already contains its databases. It reads the files
// directly, which is safe while the node runs because the node replaces them atomically.
func (opt *BackupOptions) backUpDocuments(ctx context.Context, from, to string) (*DocumentReport, error) {
	key, err := keyfile.ReadKeyFile(opt.Cluster.KeyPath("node/"+opt.ID, keyfile.UseDocuments), opt.Passphrase)
	if err != nil {
		return nil, err
	}
	source, err := openDocuments(from, key)
	if err != nil {
		return nil, err
	}
	names, err := source.Names()
	if err != nil {
		return nil, err
	}
	report, err := copyDocuments(ctx, source, names, to, key, opt.Progress)
	if err != nil {
		return nil, err
	}
	data, err := json.Marshal(inventory{Documents: report.Copied})
	if err != nil {
		return nil, err
	}
	return report, store.WriteError(durable.WriteFile(filepath.Join(to, inventoryFile), append(data, '\n'), 0o600))
}

// readInventory returns the number of documents that a backup should have, or 0 if there is no inventory.
func readInventory(dir string) (int, error) {
	path := filepath.Join(dir, inventoryFile)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	var inv inventory
	data, err := files.Read(path, maxInventory)
	if err == nil {
		err = json.Unmarshal(data, &inv)
	}
	if err != nil {
		return 0, backupDamaged(path, "cannot read the document inventory").Because(err)
	}
	return max(inv.Documents, 0), nil
}

// openDocuments opens the document store in a data directory or backup. Members' quotas do not apply, because the
// documents have already been accepted.
func openDocuments(dir string, key *keyfile.Key) (*documents.Store, error) {
	return documents.Open(documents.Config{Dir: filepath.Join(dir, documentsDir), Key: key.Seed, Share: math.MaxInt64, Shared: true})
}

// openSourceDocuments opens a store with the key that decrypts its documents. It fails if keys.Source names the wrong
// key. If keys.Source is empty and the key directory has no matching key, the documents are treated as unreadable. That
// is not an error, because the log must still be restored.
func openSourceDocuments(c *cluster.Cluster, dir string, keys DocumentKeys) (*documents.Store, []documents.Name, error) {
	locked, err := openDocuments(dir, new(keyfile.Key))
	if err != nil {
		return nil, nil, err
	}
	names, err := locked.Names()
	if err != nil || len(names) == 0 {
		return locked, nil, err
	}
	unlock := func(path string) (*documents.Store, error) {
		key, err := keyfile.ReadKeyFile(path, keys.Passphrase)
		if err != nil {
			return nil, err
		}
		source, err := openDocuments(dir, key)
		if err == nil && !slices.ContainsFunc(names, source.Has) {
			err = fault.New("no_document_key", path, "the key decrypts none of the documents in "+dir).
				WithHint("specify keys/node_ID.documents.key of the node that stored them")
		}
		return source, err
	}
	if keys.Source != "" {
		source, err := unlock(keys.Source)
		return source, names, err
	}
	entries, _ := os.ReadDir(c.Path("keys")) // without the directory there are no keys to try
	for _, entry := range entries {
		if strings.HasSuffix(entry.Name(), "."+keyfile.UseDocuments+".key") {
			if source, err := unlock(c.Path("keys", entry.Name())); err == nil {
				return source, names, nil
			}
		}
	}
	return locked, names, nil
}

// destinationKey reads or creates a node's documents key. A new key file is encrypted with the same passphrase as
// the node's TLS key.
func destinationKey(c *cluster.Cluster, id string, passphrase func() ([]byte, error)) (*keyfile.Key, error) {
	path := c.KeyPath("node/"+id, keyfile.UseDocuments)
	key, err := keyfile.ReadKeyFile(path, passphrase)
	if !errors.Is(err, fs.ErrNotExist) {
		return key, err
	}
	var secret []byte
	_, err = keyfile.ReadKeyFile(c.KeyPath("node/"+id, keyfile.UseTLS), func() (_ []byte, err error) {
		if passphrase != nil {
			secret, err = passphrase()
		}
		return secret, err
	})
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	genesis, err := cluster.ReadFounding(c.FoundingPath())
	if err != nil {
		return nil, err
	}
	if key, err = keyfile.NewKey(keyfile.UseDocuments, record.NodeName(genesis.Origin, id), rand.Reader); err != nil {
		return nil, err
	}
	return key, key.WriteFile(path, secret)
}

// copyDocuments copies documents into the destination directory. It skips a document if the destination's copy of
// the log has no record of it, or records its erasure. The progress callback may be nil.
func copyDocuments(ctx context.Context, source *documents.Store, names []documents.Name, to string, key *keyfile.Key,
	progress func(done, total uint64)) (*DocumentReport, error) {
	report := new(DocumentReport)
	return report, new(Survivor).open(to, func(_ *store.Store, view *log.View) error {
		destination, err := openDocuments(to, key)
		if err != nil {
			return err
		}
		for i, name := range names {
			if err := ctx.Err(); err != nil {
				return err
			}
			if err := report.copyDocument(view, source, destination, name); err != nil {
				return err
			}
			if progress != nil {
				progress(uint64(i+1), uint64(len(names)))
			}
		}
		return nil
	})
}

// copyDocument copies one document and counts the outcome.
func (r *DocumentReport) copyDocument(view *log.View, source, destination *documents.Store, name documents.Name) error {
	d, err := findDocument(view, name)
	if err != nil {
		return err
	}
	if d == nil {
		r.Unknown++
		return nil
	}
	erasedBy, err := view.State(fsm.ErasedState + d.Leaf + "/" + d.Sum)
	if err != nil {
		return err
	}
	if erasedBy != nil {
		r.Erased++
		return nil
	}
	f, err := source.Open(d)
	if err != nil {
		r.Unreadable++
		return nil
	}
	defer f.Close()
	r.Copied++
	return destination.Put(d, f.Key, f)
}

// findDocument returns the log's description of a document, or nil if no record names it.
func findDocument(view *log.View, name documents.Name) (*documents.Document, error) {
	hash, err := hex.DecodeString(name.Leaf)
	if err != nil || len(hash) != 32 {
		return nil, nil
	}
	index, found, err := view.Find([32]byte(hash))
	if err != nil || !found || view.IsSeal(index+1) {
		return nil, err
	}
	note, err := view.Leaf(index)
	if err != nil {
		return nil, err
	}
	rec, err := record.Open(note)
	if err != nil {
		return nil, err
	}
	d, _ := documents.Find(rec, name.Sum) // Find fails only if the record has no such digest
	return d, nil
}
