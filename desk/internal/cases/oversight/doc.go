// Package oversight computes per-member statistics for an auditor, from every vehicle that the desk knows.
//
// A vehicle's owner can see each read of its history, so histories are read only when a user requests the
// statistics. The computation, called a count, runs as a background job. The job stores its totals and the vehicles
// behind them together with its position in the list of vehicles, so no vehicle is missed or counted twice after a
// restart. Package fleet defines what is counted. The figures come from a node's responses, without verifying proofs.
//
// A pattern compares the share of a member's vehicles that show some event with the share among other members of the
// same kind. The comparison assumes that vehicles are independent, and that these members have similar stock. A
// pattern is a reason to investigate, not a finding.
package oversight
