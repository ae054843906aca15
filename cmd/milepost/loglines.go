package main

// logMessage documents a message in a node's diagnostic log.
type logMessage struct {
	text   string // the message as logged
	former string // the wording used by earlier releases, if different
	advice string // the cause or remedy, in Markdown with links relative to docs/
}

// findLogMessage looks up a message by its current or former wording, so that `milepost explain` also works on
// logs written by earlier releases.
func findLogMessage(text string) (logMessage, bool) {
	for _, m := range logMessages {
		if text == m.text || text != "" && text == m.former {
			return m, true
		}
	}
	return logMessage{}, false
}

// logMessages lists the messages that need an explanation. The advice also appears in docs/reference/log-messages.md.
var logMessages = []logMessage{
	{
		text:   "waiting for peers to confirm the tree",
		advice: "the node is [returning after a lost disk](guides/operator/operations.md#a-lost-disk); the error names what it needs",
	},
	{
		text:   "outside party is failing",
		advice: "records are unaffected; see [outside witnesses and timestamps](guides/operator/witnesses.md#failures)",
	},
	{
		text: "cannot load pending decisions",
		advice: "holds.json is damaged, so this node does not [protect signed decisions](guides/operator/governance.md#chained-decisions); " +
			"run `milepost member apply` again for each pending proposal",
	},
	{
		text:   "backup failed",
		former: "no backup could be made",
		advice: "the node retries within ten minutes",
	},
	{
		text:   "backup interrupted",
		former: "a backup broke off",
		advice: "the client disconnected, or this node's disk is full",
	},
	{
		text:   "bootstrap record rejected",
		former: "a record of the founding was refused",
		advice: "the genesis file does not match the log",
	},
	{
		text:   "caller throttled",
		former: "a caller is cut short",
		advice: "the caller exceeded the [request limits](guides/operator/operations.md#limits)",
	},
	{
		text:   "cannot change Raft configuration",
		former: "Raft's servers did not change",
		advice: "the node retries automatically",
	},
	{
		text:   "cannot close tree.db",
		former: "tree.db stays open",
		advice: "a reader was still active at shutdown",
	},
	{
		text:   "cannot delete old backup",
		former: "an old backup could not be deleted",
		advice: "delete the backup manually",
	},
	{
		text:   "cannot import policy bridges from leader",
		former: "the leader's bridges were not taken",
		advice: "the node retries automatically",
	},
	{
		text:   "cannot list the grants ended by a sale",
		former: "which grants a sale ended can't be told",
		advice: "the grants have still ended; `milepost access list` shows them",
	},
	{
		text:   "cannot load pending read records",
		former: "reads that waited to be written down can't be read",
		advice: "`reads.json` is corrupt, so the reads that were queued in it will not be recorded on the log",
	},
	{
		text:   "cannot open metrics port",
		former: "there are no metrics: their port can't be opened",
		advice: "the node retries automatically",
	},
	{
		text:   "cannot read ledger position",
		former: "the ledger does not say how far it is",
		advice: "raft.db is unreadable; run `milepost node check`",
	},
	{
		text:   "cannot read progress marker",
		former: "how far this node had come is not known",
		advice: "the node still checks its progress with its peers",
	},
	{
		text:   "cannot repair corrupt ledger entry; cosigning is suspended",
		former: "a damaged ledger entry could not be mended; nothing is cosigned until it is",
		advice: "start any peers that are down; if the repair still fails, [restore this node](guides/operator/operations.md#a-damaged-node)",
	},
	{
		text:   "cannot save corruption marker",
		former: "the damage could not be noted on disk",
		advice: "the node will not remember the corruption after a restart",
	},
	{
		text:   "cannot save election delay marker",
		former: "the node may lead again at once",
		advice: "after stopping with `no_majority`, the node should let another node lead, but it may be re-elected immediately",
	},
	{
		text:   "cannot save first-start marker",
		former: "could not mark that this node has begun",
		advice: "`keys/` is read-only, so the node may fail to detect [missing data](guides/operator/operations.md#a-lost-disk)",
	},
	{
		text:   "cannot save pending read records",
		former: "reads that are not written down yet can't be kept",
		advice: "new reads are refused until the queue can be saved; check the free disk space",
	},
	{
		text:   "cannot save progress marker",
		former: "could not mark how far this node has come",
		advice: "the node may fail to detect a [restore from stale data](guides/operator/operations.md#a-node-restored-from-stale-data)",
	},
	{
		text:   "cannot save rejected checkpoint",
		former: "a refused head could not be kept",
		advice: "check that the evidence directory is writable",
	},
	{
		text:   "cannot store policy change checkpoint",
		former: "a head that changes the policy could not be kept",
		advice: "the node retries automatically",
	},
	{
		text:   "cannot submit pending read records yet",
		former: "who read without a grant can't be written down yet",
		advice: "check that a majority of voters is running and that this node has the member's record key",
	},
	{
		text:   "cannot transfer leadership",
		former: "leadership could not be handed over",
		advice: "this node was removed while it was the leader",
	},
	{
		text:   "cannot update Raft timeouts",
		former: "raft keeps its timeouts",
		advice: "elections may start sooner than the configured `timeout`",
	},
	{
		text:   "cannot write evidence",
		former: "evidence could not be written",
		advice: "check that the evidence directory is writable",
	},
	{
		text:   "checkpoint conflicts with the local tree",
		former: "a tree head contradicts this node's tree",
		advice: "**investigate immediately**: a node is dishonest or has lost data",
	},
	{
		text:   "corruption found on disk",
		former: "damage was found on this node's disk",
		advice: "**investigate immediately**: the disk or memory [is failing](guides/operator/operations.md#a-damaged-node)",
	},
	{
		text:   "database has a corrupt meta page and may be one transaction behind",
		former: "a database has a broken meta page and may be one transaction behind",
		advice: "the cause is a power failure or [disk corruption](guides/operator/operations.md#a-damaged-node)",
	},
	{
		text:   "deferring election: this node's last proposal did not reach a majority",
		former: "lets another node lead: what this one had to propose found no majority",
		advice: "logged at startup after the node stopped with `no_majority`",
	},
	{
		text:   "disk nearly full; rejecting records",
		former: "the disk is nearly full: no records are taken",
		advice: "free space is below `--min-free`; both values are in bytes",
	},
	{
		text:   "document is corrupt",
		former: "a document is damaged",
		advice: "the local copy will be replaced from a peer; check the disk",
	},
	{
		text:   "document storage is disabled: the key is unavailable",
		former: "this node keeps no documents: the key for them can't be had",
		advice: "check `keys/node_<id>.documents.key`",
	},
	{
		text:   "documents have only one copy",
		former: "documents are at one node only",
		advice: "no other member's node is accepting copies; `documents` is the number of documents that await a second copy",
	},
	{
		text:   "the queue of read records is full",
		former: "reads without a grant are not written down: too many wait",
		advice: "`reads` is the number of reads that were refused; previous versions served them without a record",
	},
	{
		text:   "removed node retains documents that it did not transfer",
		advice: "copy them to a current node with `milepost node import-documents`, then delete the directory",
	},
	{
		text:   "removing a node without transferring its documents",
		advice: "keep that node's data until the remaining nodes have [replaced its copies](guides/staff/documents.md#removing-a-node)",
	},
	{
		text:   "unreadable documents await replacement",
		advice: "peers replace them automatically; if the warning persists, restore `keys/node_<id>.documents.key`",
	},
	{
		text:   "dropped record of a read without a grant",
		former: "a read without a grant is not written down",
		advice: "[`code`](reference/errors.md) gives the reason why the log permanently rejected the record",
	},
	{
		text:   "invalid cosignature from peer",
		former: "a node's cosignature is none",
		advice: "logged by the leader; the peer is faulty or dishonest",
	},
	{
		text:   "leader tried to rewrite final entries",
		former: "a leader wants to rewrite what is final",
		advice: "**investigate immediately**: this node stops; see [the procedure](guides/operator/operations.md#a-damaged-node)",
	},
	{
		text:   "no reachable node has an intact copy of a corrupt document",
		former: "no node that answers has a whole copy of a damaged document",
		advice: "start the nodes that are down, or ask the author to upload the document again",
	},
	{
		text:   "node is stopping after a fatal error",
		former: "the node stops",
		advice: "the node stops because it could not continue without violating the log's guarantees",
	},
	{
		text:   "node was restored from stale data",
		former: "this node was set back: its files are older than it is",
		advice: "the values are ledger indices. The node catches up automatically; `/readyz` lists the peers that it needs",
	},
	{
		text:   "not ready to accept records",
		former: "not ready: records can't be sent here",
		advice: "this is normal at startup until a leader is elected",
	},
	{
		text:   "peer did not cosign",
		former: "no cosignature",
		advice: "logged by the leader once a minute",
	},
	{
		text:   "peer rejected this node's checkpoint",
		former: "a node refuses a head of this one",
		advice: "check the peer's diagnostic log",
	},
	{
		text:   "proposals suspended",
		former: "nothing is proposed",
		advice: "this node is the leader and its clock is wrong",
	},
	{
		text:   "reads with a grant are disabled: the member's record key is unavailable",
		former: "reads by grant are refused here: they are written down with the member's record key",
		advice: "install the member's record key on this node",
	},
	{
		text:   "refused to cosign: root differs from the local tree",
		former: "refused to cosign a root that is not this tree's",
		advice: "**investigate immediately**: a node is dishonest or has lost data",
	},
	{
		text:   "refused to store a ledger entry",
		advice: "check the clocks of this node and the leader (`peer`)",
	},
	{
		text:   "rejected checkpoint",
		former: "a head was refused",
		advice: "the checkpoint is not valid for this log",
	},
	{
		text:   "rejected checkpoint from leader",
		former: "the leader's head was refused",
		advice: "the node retries automatically",
	},
	{
		text:   "rejected cluster membership proof",
		former: "a proof of the nodes was refused",
		advice: "the server at that address is dishonest or belongs to a different log",
	},
	{
		text:   "rejected read: cannot record grant use",
		former: "a read by grant was refused: it can't be written down",
		advice: "install the member's record key on this node",
	},
	{
		text:   "rejected request from peer",
		former: "a node's request was refused",
		advice: "the code `old_size` is normal after a change of leader",
	},
	{
		text:   "repaired corrupt ledger entry",
		former: "a damaged ledger entry was mended",
		advice: "check the disk",
	},
	{
		text:   "request failed",
		advice: "an internal error occurred in the node",
	},
	{
		text:   "restarting Raft: a leadership transfer is blocking writes",
		advice: "writes resume after the next election; see [consensus](design/consensus.md#known-library-issues)",
	},
	{
		text:   "restarting Raft: its last index no longer matches the ledger",
		former: "raft is started again, its last index is not the ledger's any more",
		advice: "the node restarts Raft after it has rejected a ledger entry",
	},
	{
		text:   "skipped invalid record in ledger",
		former: "a record of the ledger is skipped",
		advice: "the client that submitted the record was told why. A joining node logs these messages again as it replays the ledger. Many such messages suggest a dishonest leader",
	},
	{
		text:   "suppressed Raft log messages",
		former: "more lines of Raft's were left out",
		advice: "Raft logged more than 20 messages per second, which suggests a flood of requests",
	},
	{
		text:   "system clock jumped; checking log progress with peers",
		former: "the machine's clock has jumped, as after a sleep: this node asks the others how far the log is",
		advice: "unless the machine was suspended, synchronise its clock with a time service",
	},
	{
		text:   "too many concurrent requests from peer",
		former: "a node sends too much at a time",
		advice: "if the message repeats a hundred times or more, the peer is flooding this node",
	},
	{
		text:   "transferring leadership: most peers cannot reach this node",
		former: "another node is to lead: most of the others do not reach this one",
		advice: "check this node's port and its registered address",
	},
	{
		text:   "updated peers from a proof ahead of the local tree",
		former: "the nodes of now, by a proof that is ahead of this node's tree",
		advice: "peers rotated keys or changed address while this node was offline",
	},
}
