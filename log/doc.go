// Package log stores the Merkle log and its index of histories in one bbolt file, tree.db. For each record it stores
// the leaf hash, author, ID and subjects (the histories that the record belongs to). Record contents, permissions,
// replication and checkpoint signing are handled elsewhere.
//
// # Guarantees
//
//   - The leaves form an RFC 6962 tree. Each batch of records is followed by a seal (see package verify), whose
//     index root commits to every history at that point. The same sequence of Add and Seal calls produces the same
//     tree on every node.
//   - Transactions are atomic and are synced before Commit returns. Leaves, indices, the ledger position and
//     application state are always consistent with each other.
//   - A View is an immutable snapshot taken after a seal. It does not block the writer.
//   - The time and I/O per record are logarithmic in the size of the log. Memory use is about 5 bytes per subject,
//     regardless of the number of records, plus a limited amount for Config.Journal. Open does not read the leaves.
//
// # Assumptions
//
//   - The disk honours fsync, and the file system preserves bbolt's write order: data pages first, then the
//     checksummed meta page.
//   - The process can map 256 GiB or four times the file size, whichever is larger. With less address space (ulimit
//     -v), the file reaches its limit sooner; Commit then fails until the process restarts.
//   - One goroutine in one process writes. Views are released promptly, because the file grows while they pin its
//     pages.
//   - The ledger, which stores the record bytes, is at least as recent as this file. Bytes read from it are verified
//     against the tree.
//
// # Caller responsibilities
//
// The state machine validates and orders records before calling Add, and uses Lookup to detect duplicates. After
// ErrBroken the process must restart, and resumes from the last commit. A lost or corrupt file is rebuilt by
// replaying the ledger. Open verifies only the tree's right edge and the index leaves; full verification requires an
// audit.
//
// # Limits
//
// Open scans every history. From about 10^7 subjects, the scan will be slow enough to justify storing the trie's
// slots (see trie.go) in the file.
package log
