package limits

import (
	"fmt"

	"github.com/milepost-log/milepost/certs/fault"
)

const (
	// MaxInitialNodes is the largest number of nodes in a new log. A record that changes the nodes repeats the whole
	// trust policy, which takes 2 kB per node. The limit leaves space for the node that a replacement adds temporarily.
	MaxInitialNodes = 25

	maxGovernors = 32
)

// nodeAdvice is the hint for a log that has too many nodes.
const nodeAdvice = "use fewer nodes: a member needs only a desk, which connects to other members' nodes; " +
	"see docs/guides/operator/sizing.md"

// PolicyTooLarge explains why a record that changes the nodes exceeds the size limit for records.
func PolicyTooLarge(cause error) error {
	return fault.New("too_large", "", "the trust policy for these nodes is too large for a record").
		Because(cause).WithHint(nodeAdvice)
}

// CheckBootstrap returns an error with code too_large if a log cannot start with these numbers of governors, members
// and nodes. maxMembers depends on the file that has to hold the admissions.
func CheckBootstrap(governors, members, nodes, maxMembers int) error {
	exceeded := func(what string, count, limit int) *fault.Error {
		return fault.New("too_large", "",
			fmt.Sprintf("the cluster file lists %d %s, but a log can start with at most %d", count, what, limit))
	}
	switch {
	case nodes > MaxInitialNodes:
		return exceeded("nodes", nodes, MaxInitialNodes).WithHint(nodeAdvice)
	case governors > maxGovernors:
		return exceeded("governors", governors, maxGovernors).WithHint("let each governor represent a group of members")
	case members > maxMembers:
		return exceeded("members", members, maxMembers).WithHint("list the members that operate nodes, and admit " +
			"the others once the log runs with `milepost member propose member.admitted`")
	}
	return nil
}
