// Package oversight computes an auditor's table of members from every vehicle that the desk knows.
//
// Owners can see who reads their vehicle, so histories are read only when a user asks for a count. The count runs as a
// job, and stores its figures together with its position: after a restart no vehicle is missed or counted twice.
// The figures rest on a node's responses; package scorecard defines them.
package oversight
