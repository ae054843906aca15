package cluster

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
)

// SetQuorum chooses how many of the initial nodes must cosign a checkpoint of the log that is about to be
// bootstrapped. It must be more than half of them, so that any two quorums share a node.
func (c *Cluster) SetQuorum(quorum int) error {
	if least, most := len(c.Nodes)/2+1, len(c.Nodes); quorum < least || quorum > most {
		return fault.New("usage", "", fmt.Sprintf("the quorum must be between %d and %d nodes, not %d", least, most, quorum))
	}
	c.quorum = quorum
	return nil
}

// withQuorum puts the chosen quorum, if any, into the lines of the default policy for all initial nodes.
func (c *Cluster) withQuorum(lines []string) []string {
	for i, line := range lines {
		if words := strings.Fields(line); c.quorum > 0 && words[0] == "group" {
			words[2] = strconv.Itoa(c.quorum)
			lines[i] = strings.Join(words, " ")
		}
	}
	return lines
}
