// Package disk detects a nearly full or unresponsive data disk.
//
// When free space falls below the configured minimum, Monitor reports an error, and the node rejects new records and
// gives up leadership. The node still stores replicated entries, so the minimum must leave space for the entries that
// arrive before the leader notices the shortage. The error clears once free space is 25% above the minimum. If the disk
// fills up completely, the node stops with disk_full and loses nothing that it has stored.
//
// Watchdog stops a node whose disk hangs. It assumes that every database write is announced with Begin.
package disk
