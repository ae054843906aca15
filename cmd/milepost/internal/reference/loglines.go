package reference

// LogMessage documents a message in a node's diagnostic log.
type LogMessage struct {
	Text   string // the message as logged
	former string // the wording used by earlier releases, if different
	Advice string // the cause or remedy, in Markdown with links relative to docs/
}

// FindLogMessage looks up a message by its current or former wording, so that `milepost explain` also works on
// logs written by earlier releases.
func FindLogMessage(text string) (LogMessage, bool) {
	for _, m := range LogMessages {
		if text == m.Text || text != "" && text == m.former {
			return m, true
		}
	}
	return LogMessage{}, false
}

// LogMessages lists the messages that need an explanation. The advice also appears in docs/reference/log-messages.md.
var LogMessages = []LogMessage{
	{
		Text:   "waiting for peers to confirm the tree",
		Advice: "the node is [returning after a lost disk](guides/operator/operations.md#a-lost-disk); the error names what it needs",
	},
	{
		Text:   "outside party is failing",
		Advice: "records are unaffected; see [outside witnesses and timestamps](guides/operator/witnesses.md#failures)",
	},
	{
		Text:   "cannot read the submission key",
		Advice: "correct the owner, mode or passphrase of the [key's file](guides/operator/witnesses.md#the-submission-key)",
	},
	{
		Text: "cannot load pending decisions",
		Advice: "holds.json is damaged, so this node does not [protect signed decisions](guides/operator/governance.md#chained-decisions); " +
			"run `milepost member apply` again for each pending proposal",
	},
	{
		Text:   "backup failed",
		former: "no backup could be made",
		Advice: "the node retries within ten minutes",
	},
	{
		Text:   "backup interrupted",
		former: "a backup broke off",
		Advice: "the client disconnected, or this node's disk is full",
	},
	{
		Text:   "bootstrap record rejected",
		former: "a record of the founding was refused",
		Advice: "the genesis file does not match the log",
	},
	{
		Text:   "caller throttled",
		former: "a caller is cut short",
		Advice: "the caller exceeded the [request limits](guides/operator/operations.md#limits)",
	},
	{
		Text:   "cannot change Raft configuration",
		former: "Raft's servers did not change",
		Advice: "the node retries automatically",
	},
	{
		Text:   "cannot close tree.db",
		former: "tree.db stays open",
		Advice: "a reader was still active at shutdown",
	},
	{
		Text:   "cannot delete old backup",
		former: "an old backup could not be deleted",
		Advice: "delete the backup manually",
	},
	{
		Text:   "cannot import policy bridges from leader",
		former: "the leader's bridges were not taken",
		Advice: "the node retries automatically",
	},
	{
		Text:   "cannot list the grants ended by a sale",
		former: "which grants a sale ended can't be told",
		Advice: "the grants have still ended; `milepost access list` shows them",
	},
	{
		Text:   "cannot load pending read records",
		former: "reads that waited to be written down can't be read",
		Advice: "`reads.json` is corrupt, so the reads that were queued in it will not be recorded on the log",
	},
	{
		Text:   "cannot open metrics port",
		former: "there are no metrics: their port can't be opened",
		Advice: "the node retries automatically",
	},
	{
		Text:   "cannot read ledger position",
		former: "the ledger does not say how far it is",
		Advice: "raft.db is unreadable; run `milepost node check`",
	},
	{
		Text:   "cannot read progress marker",
		former: "how far this node had come is not known",
		Advice: "the node still checks its progress with its peers",
	},
	{
		Text:   "cannot repair corrupt ledger entry; cosigning is suspended",
		former: "a damaged ledger entry could not be mended; nothing is cosigned until it is",
		Advice: "start any peers that are down; if the repair still fails, [restore this node](guides/operator/operations.md#a-damaged-node)",
	},
	{
		Text:   "cannot save corruption marker",
		former: "the damage could not be noted on disk",
		Advice: "the node will not remember the corruption after a restart",
	},
	{
		Text:   "cannot save election delay marker",
		former: "the node may lead again at once",
		Advice: "after stopping with `no_majority`, the node should let another node lead, but it may be re-elected immediately",
	},
	{
		Text:   "cannot save first-start marker",
		former: "could not mark that this node has begun",
		Advice: "`keys/` is read-only, so the node may fail to detect [missing data](guides/operator/operations.md#a-lost-disk)",
	},
	{
		Text:   "cannot save pending read records",
		former: "reads that are not written down yet can't be kept",
		Advice: "new reads are refused until the queue can be saved; check the free disk space",
	},
	{
		Text:   "cannot save progress marker",
		former: "could not mark how far this node has come",
		Advice: "the node may fail to detect a [restore from stale data](guides/operator/operations.md#a-node-restored-from-stale-data)",
	},
	{
		Text:   "cannot save rejected checkpoint",
		former: "a refused head could not be kept",
		Advice: "check that the evidence directory is writable",
	},
	{
		Text:   "cannot store policy change checkpoint",
		former: "a head that changes the policy could not be kept",
		Advice: "the node retries automatically",
	},
	{
		Text:   "cannot submit pending read records yet",
		former: "who read without a grant can't be written down yet",
		Advice: "check that a majority of voters is running and that this node has the member's record key",
	},
	{
		Text:   "cannot transfer leadership",
		former: "leadership could not be handed over",
		Advice: "this node was removed while it was the leader",
	},
	{
		Text:   "cannot update Raft timeouts",
		former: "raft keeps its timeouts",
		Advice: "elections may start sooner than the configured `timeout`",
	},
	{
		Text:   "cannot write evidence",
		former: "evidence could not be written",
		Advice: "check that the evidence directory is writable",
	},
	{
		Text:   "checkpoint conflicts with the local tree",
		former: "a tree head contradicts this node's tree",
		Advice: "**investigate immediately**: a node is dishonest or has lost data",
	},
	{
		Text:   "corruption found on disk",
		former: "damage was found on this node's disk",
		Advice: "**investigate immediately**: the disk or memory [is failing](guides/operator/operations.md#a-damaged-node)",
	},
	{
		Text:   "database has a corrupt meta page and may be one transaction behind",
		former: "a database has a broken meta page and may be one transaction behind",
		Advice: "the cause is a power failure or [disk corruption](guides/operator/operations.md#a-damaged-node)",
	},
	{
		Text:   "deferring election: this node's last proposal did not reach a majority",
		former: "lets another node lead: what this one had to propose found no majority",
		Advice: "logged at startup after the node stopped with `no_majority`",
	},
	{
		Text:   "disk nearly full; rejecting records",
		former: "the disk is nearly full: no records are taken",
		Advice: "free space is below `--min-free`; both values are in bytes",
	},
	{
		Text:   "document is corrupt",
		former: "a document is damaged",
		Advice: "the local copy will be replaced from a peer; check the disk",
	},
	{
		Text:   "document storage is disabled: the key is unavailable",
		former: "this node keeps no documents: the key for them can't be had",
		Advice: "check `keys/node_<id>.documents.key`",
	},
	{
		Text:   "documents have only one copy",
		former: "documents are at one node only",
		Advice: "no other member's node is accepting copies; `documents` is the number of documents that await a second copy",
	},
	{
		Text:   "the queue of read records is full",
		former: "reads without a grant are not written down: too many wait",
		Advice: "`reads` is the number of reads that were refused; previous versions served them without a record",
	},
	{
		Text:   "removed node retains documents that it did not transfer",
		Advice: "copy them to a current node with `milepost node import-documents`, then delete the directory",
	},
	{
		Text:   "removing a node without transferring its documents",
		Advice: "keep that node's data until the remaining nodes have [replaced its copies](guides/staff/documents.md#removing-a-node)",
	},
	{
		Text:   "unreadable documents await replacement",
		Advice: "peers replace them automatically; if the warning persists, restore `keys/node_<id>.documents.key`",
	},
	{
		Text:   "dropped record of a read without a grant",
		former: "a read without a grant is not written down",
		Advice: "[`code`](reference/errors.md) gives the reason why the log permanently rejected the record",
	},
	{
		Text:   "invalid cosignature from peer",
		former: "a node's cosignature is none",
		Advice: "logged by the leader; the peer is faulty or dishonest",
	},
	{
		Text:   "leader tried to rewrite final entries",
		former: "a leader wants to rewrite what is final",
		Advice: "**investigate immediately**: this node stops; see [the procedure](guides/operator/operations.md#a-damaged-node)",
	},
	{
		Text:   "no reachable node has an intact copy of a corrupt document",
		former: "no node that answers has a whole copy of a damaged document",
		Advice: "start the nodes that are down, or ask the author to upload the document again",
	},
	{
		Text:   "node is stopping after a fatal error",
		former: "the node stops",
		Advice: "the node stops because it could not continue without violating the log's guarantees",
	},
	{
		Text:   "node was restored from stale data",
		former: "this node was set back: its files are older than it is",
		Advice: "the values are ledger indices. The node catches up automatically; `/readyz` lists the peers that it needs",
	},
	{
		Text:   "not ready to accept records",
		former: "not ready: records can't be sent here",
		Advice: "this is normal at startup until a leader is elected",
	},
	{
		Text:   "peer did not cosign",
		former: "no cosignature",
		Advice: "logged by the leader once a minute",
	},
	{
		Text:   "peer rejected this node's checkpoint",
		former: "a node refuses a head of this one",
		Advice: "check the peer's diagnostic log",
	},
	{
		Text:   "proposals suspended",
		former: "nothing is proposed",
		Advice: "this node is the leader and its clock is wrong",
	},
	{
		Text:   "reads with a grant are disabled: the member's record key is unavailable",
		former: "reads by grant are refused here: they are written down with the member's record key",
		Advice: "install the member's record key on this node",
	},
	{
		Text:   "refused to cosign: root differs from the local tree",
		former: "refused to cosign a root that is not this tree's",
		Advice: "**investigate immediately**: a node is dishonest or has lost data",
	},
	{
		Text:   "refused to store a ledger entry",
		Advice: "check the clocks of this node and the leader (`peer`)",
	},
	{
		Text:   "rejected checkpoint",
		former: "a head was refused",
		Advice: "the checkpoint is not valid for this log",
	},
	{
		Text:   "rejected checkpoint from leader",
		former: "the leader's head was refused",
		Advice: "the node retries automatically",
	},
	{
		Text:   "rejected cluster membership proof",
		former: "a proof of the nodes was refused",
		Advice: "the server at that address is dishonest or belongs to a different log",
	},
	{
		Text:   "rejected read: cannot record grant use",
		former: "a read by grant was refused: it can't be written down",
		Advice: "install the member's record key on this node",
	},
	{
		Text:   "rejected request from peer",
		former: "a node's request was refused",
		Advice: "the code `old_size` is normal after a change of leader",
	},
	{
		Text:   "repaired corrupt ledger entry",
		former: "a damaged ledger entry was mended",
		Advice: "check the disk",
	},
	{
		Text:   "request failed",
		Advice: "an internal error occurred in the node",
	},
	{
		Text:   "restarting Raft: a leadership transfer is blocking writes",
		Advice: "writes resume after the next election; see [consensus](design/consensus.md#known-library-issues)",
	},
	{
		Text:   "restarting Raft: its last index no longer matches the ledger",
		former: "raft is started again, its last index is not the ledger's any more",
		Advice: "the node restarts Raft after it has rejected a ledger entry",
	},
	{
		Text:   "skipped invalid record in ledger",
		former: "a record of the ledger is skipped",
		Advice: "the client that submitted the record was told why. A joining node logs these messages again as it replays the ledger. Many such messages suggest a dishonest leader",
	},
	{
		Text:   "suppressed Raft log messages",
		former: "more lines of Raft's were left out",
		Advice: "Raft logged more than 20 messages per second, which suggests a flood of requests",
	},
	{
		Text:   "system clock jumped; checking log progress with peers",
		former: "the machine's clock has jumped, as after a sleep: this node asks the others how far the log is",
		Advice: "unless the machine was suspended, synchronise its clock with a time service",
	},
	{
		Text:   "too many concurrent requests from peer",
		former: "a node sends too much at a time",
		Advice: "if the message repeats a hundred times or more, the peer is flooding this node",
	},
	{
		Text:   "transferring leadership: most peers cannot reach this node",
		former: "another node is to lead: most of the others do not reach this one",
		Advice: "check this node's port and its registered address",
	},
	{
		Text:   "updated peers from a proof ahead of the local tree",
		former: "the nodes of now, by a proof that is ahead of this node's tree",
		Advice: "peers rotated keys or changed address while this node was offline",
	},
}
