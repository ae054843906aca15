package datadir

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"
	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/rejoin"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// RestoreOptions specifies a backup and the node to initialise from it.
type RestoreOptions struct {
	Cluster  *cluster.Cluster
	ID       string // ID of the node that receives the data
	Backup   string // backup directory
	Rejoin   bool   // treat the node as having run before, even if nothing shows that it has
	Policy   *verify.Policy
	Now      time.Time
	Progress func(doing string, done, total uint64) // may be nil

	Keys DocumentKeys // keys needed to copy the backup's documents, if it has any

	Wrap func(io.Writer) io.Writer // lets tests simulate a full disk
}

// Restore creates a node's data directory from any node's backup. It copies the files, compares them with the
// manifest, and runs Check and Audit on the copy before moving it into place. Documents in the backup are
// re-encrypted for the node.
//
// The source node's vote, cosignatures and unapplied ledger entries are dropped. A node that has run before may have
// voted or cosigned since the backup, so it is marked as by Rejoin. Codes: restore_same_node, restore_other_log,
// restore_wrong, backup_missing, backup_damaged, backup_version, dir_not_empty, disk_full.
func Restore(ctx context.Context, opt RestoreOptions) (*AuditReport, error) {
	if _, err := opt.Cluster.Node(opt.ID); err != nil {
		return nil, err
	}
	founding, err := cluster.ReadFounding(opt.Cluster.FoundingPath())
	if err != nil {
		return nil, err
	}
	m, err := ReadManifest(opt.Backup)
	if err != nil {
		return nil, err
	}
	if m.Origin != founding.Origin {
		return nil, fault.New("restore_other_log", opt.Backup, "the backup belongs to the log "+m.Origin).
			WithHint("this cluster's genesis file belongs to " + founding.Origin)
	}
	head, err := m.head()
	if err != nil {
		return nil, err
	}
	hasRun, err := opt.hasRun(m, head, founding)
	if err != nil {
		return nil, err
	}
	opt.Rejoin = opt.Rejoin || hasRun
	if err := mustHaveNoData(opt.Cluster, opt.ID); err != nil {
		return nil, err
	}
	s, err := stage(opt.Cluster.DataPath(opt.ID))
	if err != nil {
		return nil, err
	}
	defer s.drop()
	for _, f := range m.Files {
		if err := opt.copy(f, s.tmp); err != nil {
			return nil, err
		}
	}
	rep, err := opt.verify(ctx, s.tmp, m)
	if err != nil {
		return nil, err
	}
	if err := opt.disown(s.tmp, m); err != nil {
		return nil, err
	}
	if rep.Documents, err = importDocuments(ctx, opt.Cluster, opt.ID, opt.Backup, s.tmp, opt.Keys); err != nil {
		return nil, err
	}
	if opt.Rejoin {
		if err := rejoin.Mark(s.tmp); err != nil {
			return nil, err
		}
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return rep, s.place()
}

// hasRun reports whether the manifest, the genesis or the first-start marker shows that the node may already have
// voted or cosigned.
func (opt *RestoreOptions) hasRun(m *Manifest, head *certs.Note, founding *cluster.Founding) (bool, error) {
	initial := slices.ContainsFunc(founding.Nodes(), func(v jcs.Value) bool { return v.Get("id").Str == opt.ID })
	cosigned := slices.ContainsFunc(head.Sigs, func(s certs.Sig) bool { return s.Name == record.NodeName(m.Origin, opt.ID) })
	if opt.ID == m.Node || initial || cosigned {
		return true, nil
	}
	return opt.Cluster.Begun(opt.ID, founding.Origin)
}

func (opt *RestoreOptions) reportProgress(doing string, done, total uint64) {
	if opt.Progress != nil {
		opt.Progress(doing, done, total)
	}
}

// copy copies one file and compares the result with the manifest.
func (opt *RestoreOptions) copy(f ManifestFile, to string) error {
	opt.reportProgress("copying "+f.Name, 0, 1)
	path := filepath.Join(opt.Backup, f.Name)
	in, err := os.Open(path)
	if err != nil {
		return backupDamaged(path, "cannot read the file").Because(errors.Unwrap(err))
	}
	defer in.Close()
	// One extra byte is enough to detect an oversized file.
	size, sum, err := hashedFile(filepath.Join(to, f.Name), io.LimitReader(in, f.Size+1), opt.Wrap)
	if err != nil {
		return err
	}
	if size != f.Size || sum != f.SHA256 {
		return backupDamaged(path, "the file does not match the manifest")
	}
	return nil
}

// verify checks and replays the copy.
func (opt *RestoreOptions) verify(ctx context.Context, dir string, m *Manifest) (*AuditReport, error) {
	mismatch := func(what string) error {
		return fault.New("restore_wrong", opt.Backup, what).
			WithHint("the backup is intact, but its data is invalid: use another node's backup, and investigate the node that made this one")
	}
	check, err := Check(ctx, dir, CheckOptions{Node: m.Node, Progress: func(done, total uint64) { opt.reportProgress("checking", done, total) }})
	if err != nil {
		return nil, err
	}
	if len(check.Damage) > 0 {
		return nil, mismatch(check.Damage[0].String())
	}
	rep, err := Audit(ctx, dir, AuditOptions{
		Policy: opt.Policy, Checkpoint: []byte(m.Checkpoint), Now: opt.Now, Temp: filepath.Dir(dir),
		Progress: func(done, total uint64) { opt.reportProgress("replaying", done, total) },
	})
	if err != nil {
		return nil, err
	}
	switch {
	case len(rep.Wrong) > 0:
		return nil, mismatch(strings.Join(rep.Wrong, "; "))
	case !rep.Quorum:
		return nil, mismatch("the backup's checkpoint is not cosigned by a quorum")
	case rep.Origin != m.Origin || rep.Size != m.TreeSize || rep.Root != m.Root:
		return nil, mismatch(fmt.Sprintf("the ledger gives size %d and root %s, but the manifest specifies %d and %s", rep.Size, rep.Root, m.TreeSize, m.Root))
	}
	return rep, nil
}

// disown removes the source node's own state from the copy. It sets opt.Rejoin if the copy lists the node as a voter.
func (opt *RestoreOptions) disown(dir string, m *Manifest) error {
	ledger, err := store.Open(filepath.Join(dir, LedgerFile), store.Config{})
	if err != nil {
		return err
	}
	err = opt.disownLedger(dir, ledger, m)
	if err := errors.Join(err, ledger.Close()); err != nil {
		return err
	}
	return newHeads(dir)
}

func (opt *RestoreOptions) disownLedger(dir string, ledger *store.Store, m *Manifest) error {
	tree, err := log.Open(filepath.Join(dir, TreeFile), log.Config{ReadOnly: true, Ledger: fsm.LedgerNotes{Store: ledger}})
	if err != nil {
		return err
	}
	defer tree.Close()
	if index, term := tree.Applied(); index != m.Applied || term != m.AppliedTerm {
		return backupDamaged(TreeFile, fmt.Sprintf("the tree has applied entry %d of term %d, but the manifest specifies entry %d of term %d", index, term, m.Applied, m.AppliedTerm))
	}
	at, err := fsm.AppliedState(tree)
	if err != nil {
		return err
	}
	for _, server := range at.Configuration.Servers {
		if string(server.ID) == opt.ID && server.Suffrage == raft.Voter {
			opt.Rejoin = true
		}
	}
	st, err := fsm.Open(tree, m.Origin)
	if err != nil {
		return err
	}
	if g := st.Auth.Governance; g != nil && g.Gone(opt.ID) {
		return fault.New("node_removed", "", "governance has removed this node").WithHint("node IDs cannot be reused; register a new one")
	}
	if opt.Rejoin && len(at.Configuration.Servers) == 1 {
		if err := requirePeers(opt.Cluster, opt.ID); err != nil {
			return err
		}
	}
	return ledger.Disown(m.Applied)
}

// newHeads replaces heads.db with a copy that has only the published checkpoint and the bridges, without the source
// node's cosignatures.
func newHeads(dir string) (err error) {
	path := filepath.Join(dir, heads.File)
	if err := os.Rename(path, path+".from"); err != nil {
		return fmt.Errorf("rename the source node's heads.db: %w", err)
	}
	from, err := bolt.Open(path+".from", 0o400, &bolt.Options{ReadOnly: true, Timeout: time.Second})
	if err != nil {
		return fmt.Errorf("read the source node's heads.db: %w", err)
	}
	h, err := heads.Open(dir)
	if err != nil {
		return errors.Join(err, from.Close())
	}
	err = h.DB.Update(func(to *bolt.Tx) error {
		return from.View(func(tx *bolt.Tx) error {
			for _, name := range [][]byte{heads.PublishedBucket, heads.BridgesBucket, heads.TimestampsBucket} {
				if tx.Bucket(name) == nil {
					continue
				}
				bucket, err := to.CreateBucketIfNotExists(name)
				if err != nil {
					return err
				}
				if err := tx.Bucket(name).ForEach(bucket.Put); err != nil {
					return err
				}
			}
			return nil
		})
	})
	h.Close()
	if err := errors.Join(err, from.Close()); err != nil {
		return fmt.Errorf("create heads.db: %w", store.WriteError(err))
	}
	if err := os.Remove(path + ".from"); err != nil {
		return fmt.Errorf("delete the source node's heads.db: %w", err)
	}
	return nil
}
