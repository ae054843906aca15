package node

import (
	"net/http"
	"strconv"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/store"
)

// stallTimeout is how long a backup waits for a client that has stopped reading. The wait is limited because the
// databases grow while the backup's read transactions are open.
const stallTimeout = time.Minute

// getBackup streams the node's data. The client must authenticate with the node's own TLS key. Anyone with that key
// can already impersonate the node, so backups need no separate permission or port.
func (n *Node) getBackup(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	if c.Node == nil || c.Node.ID != n.id || c.Pin != n.keys.Identity().Pin() {
		return fault.New("forbidden", "", "only the node's own TLS key may request a backup").
			WithHint("run `milepost node backup` where the node runs")
	}
	if !n.backingUp.CompareAndSwap(false, true) {
		return fault.New("backup_busy", "", "another backup of this node is in progress").WithHint("wait until it is done")
	}
	defer n.backingUp.Store(false)
	b, err := n.liveBackup()
	if b != nil {
		defer b.Release()
	}
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/x-tar")
	if err := b.Write(&deadlineWriter{w, http.NewResponseController(w)}, n.now()); err != nil {
		// The status has been sent. The client detects the truncation because the manifest is missing.
		n.log.Warn("backup interrupted", "err", err)
		panic(http.ErrAbortHandler)
	}
	return nil
}

// deadlineWriter renews the deadline for each write, so that a long response succeeds and a stalled one fails.
type deadlineWriter struct {
	w http.ResponseWriter
	c *http.ResponseController
}

func (p *deadlineWriter) Write(b []byte) (int, error) {
	if err := p.c.SetWriteDeadline(time.Now().Add(stallTimeout)); err != nil {
		return 0, err
	}
	return p.w.Write(b)
}

// getLedger serves a committed ledger entry in its stored form, so that a peer can repair or rebuild its own copy.
func (n *Node) getLedger(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	index, err := strconv.ParseUint(r.PathValue("index"), 10, 63)
	if err != nil || strconv.FormatUint(index, 10) != r.PathValue("index") {
		return fault.New("request_form", "index", "expected the index of a ledger entry")
	}
	if index == 0 || index > max(n.state.Bound.Load(), n.raft.CommitIndex()) {
		return fault.New("behind", "", "this node has not applied that ledger entry yet").WithHint("ask another node")
	}
	stored, err := n.ledger.Stored(index)
	if err != nil {
		return err
	}
	if n.hooks.ledgerEntry != nil {
		stored = n.hooks.ledgerEntry(stored)
	}
	if len(stored) > store.MaxEntry {
		return fault.New("too_large", "", "the ledger entry exceeds the size limit of a response")
	}
	return api.WriteText(w, "application/octet-stream", stored)
}
