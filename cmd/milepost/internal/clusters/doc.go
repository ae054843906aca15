// Package clusters implements the commands that concern all the nodes of a log: `cluster` and `monitor`.
//
// They bootstrap a log, report its status, and guide changes of membership and upgrades. A change that needs the
// governors is only drafted here; package members signs and applies it.
package clusters
