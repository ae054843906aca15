// Package oversight computes per-member statistics for an auditor, from every vehicle that the desk knows.
//
// Each read of a history is visible to the vehicle's owner, so histories are read only when a user starts a count.
// The count runs as a job that stores its figures together with its position, so no vehicle is missed or counted
// twice after a restart. Package scorecard defines the figures. They are computed from a node's responses, which are
// trusted.
package oversight
