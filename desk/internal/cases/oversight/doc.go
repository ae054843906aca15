// Package oversight computes per-member statistics for an auditor, from every vehicle that the desk knows.
//
// A vehicle's owner can see each read of its history, so histories are read only when a user requests the
// statistics. The computation, called a count, runs as a background job. The job stores its totals together with its
// position in the list of vehicles, so no vehicle is missed or counted twice after a restart. Package scorecard
// defines the statistics. They are computed from a node's responses, without verifying proofs.
package oversight
