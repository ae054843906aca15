package node

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/limits"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// documentsDir is where a node stores documents, within its data directory.
const documentsDir = "documents"

// A node accepts documents only while its free disk space is at least documentSpaceFactor times the configured
// minimum. As the disk fills, the node therefore rejects documents before it rejects records.
const documentSpaceFactor = 4

func (n *Node) openDocuments(cfg Config) error {
	var noKey error
	key, err := n.documentsKey()
	if err != nil {
		n.log.Warn("document storage is disabled: the key is unavailable", "err", err)
		key = new(keyfile.Key)
		noKey = fault.New("no_document_key", "", "node "+n.id+" cannot store or open documents: its documents key is unavailable").
			WithHint("use another node; this node's diagnostic log gives the reason")
	}
	s, err := documents.Open(documents.Config{Dir: filepath.Join(n.dir, documentsDir), Key: key.Seed, Share: cfg.DocumentShare, Room: n.checkDocumentSpace, NoKey: noKey})
	if err != nil {
		return err
	}
	n.documents = documents.NewCopies(documents.Copies{
		Store: s, ID: n.id, Nodes: n.documentPeers, Find: n.findDocument, Log: n.log,
		Settle: cfg.DocumentRepairDelay,
	})
	return nil
}

// forgetDocuments deletes the documents that this node transferred before it was removed. It retains any others,
// because they may be the last copies.
func (n *Node) forgetDocuments() {
	if n.documents != nil {
		if err := n.documents.EraseTransferred(); err != nil {
			n.log.Error("cannot delete the documents of the removed node", "err", err)
		}
	}
	dir := filepath.Join(n.dir, documentsDir)
	if _, err := os.Stat(dir); err == nil {
		n.log.Warn("removed node retains documents that it did not transfer", "dir", dir)
	}
}

// documentWarnings returns warnings if copies of documents are missing, or if the log's rules do not enable erasure
// or read logging.
func (n *Node) documentWarnings() (warnings []client.ErrorBody) {
	for _, err := range n.documents.Warnings() {
		warnings = append(warnings, api.ErrorBody(err))
	}
	n.state.WithAuthority(func(a *verify.Authority) {
		if a.Governance == nil {
			return
		}
		if err := limits.CheckSafeguards(&a.Governance.Rules); err != nil {
			warnings = append(warnings, api.ErrorBody(err))
		}
	})
	return warnings
}

// documentsKey reads or creates the node's documents key, which encrypts the keys of the individual documents. Its
// file uses the same passphrase as the node's other keys.
func (n *Node) documentsKey() (*keyfile.Key, error) {
	path := n.cluster.KeyPath("node/"+n.id, keyfile.UseDocuments)
	k, err := keyfile.ReadKeyFile(path, func() ([]byte, error) { return n.keys.Passphrase(), nil })
	if !errors.Is(err, fs.ErrNotExist) {
		return k, err
	}
	if k, err = keyfile.NewKey(keyfile.UseDocuments, record.NodeName(n.origin, n.id), rand.Reader); err != nil {
		return nil, err
	}
	return k, k.WriteFile(path, n.keys.Passphrase())
}

// checkDocumentSpace fails if storing size bytes would leave too little free space.
func (n *Node) checkDocumentSpace(size int64) error {
	if d := n.disk.Usage(); d.Least > 0 && d.Free < documentSpaceFactor*d.Least+uint64(size) {
		return fault.New("disk_full", "", fmt.Sprintf("%d MiB are free on the disk of node %s, which needs %d MiB to accept documents", d.Free>>20, n.id, documentSpaceFactor*d.Least>>20)).
			WithHint("free some disk space, or upload the document to another node")
	}
	return nil
}

// documentPeers returns this node's member, and the peers that can store copies.
func (n *Node) documentPeers() (member string, others []documents.Peer) {
	nodes, seen := n.NodesNow(), n.peers.Statuses()
	for _, l := range n.peers.Links() {
		if v := nodes[l.ID]; v != nil {
			s, looked := seen[l.ID]
			// A rejoining peer responds, but would hold up each copy until the request times out.
			up := looked && s.Err == nil && s.Report.Role != "stopped"
			others = append(others, documents.Peer{ID: l.ID, Member: v.Member, Up: up, Client: l.Client})
		}
	}
	if own := nodes[n.id]; own != nil {
		member = own.Member
	}
	return member, others
}

// findDocument looks a document up in the published tree.
func (n *Node) findDocument(name documents.Name) (d *documents.Document, size uint64, err error) {
	leaf, err := hex.DecodeString(name.Leaf)
	if err != nil || len(leaf) != 32 {
		return nil, 0, fault.New("no_record", "", "invalid leaf hash")
	}
	err = n.heads.View(func(h *heads.Head) error {
		index, ok, err := h.View.Find([32]byte(leaf))
		if err != nil {
			return err
		}
		if !ok {
			return fault.New("no_record", "", "the log has no record with this leaf hash")
		}
		note, err := h.View.Leaf(index)
		if err != nil {
			return err
		}
		rec, err := record.Open(note)
		if err != nil {
			return err
		}
		size = h.Size
		if d, err = documents.Find(rec, name.Sum); err != nil {
			return err
		}
		return n.api.Gone(name)
	})
	return d, size, err
}
