package limits

import (
	"bytes"

	"github.com/milepost-log/milepost/verify"
)

// EssentialBridges omits each bridge that has the same checkpoint as the next bridge. That checkpoint satisfies all the
// policies involved, so a verifier can skip directly to the last of them. The registrations of a large cluster's
// initial nodes therefore need only one bridge in a proof file.
//
// Verifiers reject a file with more than verify.MaxBridges bridges, and `policy refresh` may add one. The oldest bridges
// are omitted to stay within that limit, which affects only verifiers that still have one of the oldest policies.
func EssentialBridges(bridges [][]byte) (essential [][]byte) {
	checkpoint := func(bridge []byte) []byte {
		_, note, _ := bytes.Cut(bridge, []byte("\n\n"))
		return note
	}
	for i, bridge := range bridges {
		if i == len(bridges)-1 || !bytes.Equal(checkpoint(bridge), checkpoint(bridges[i+1])) {
			essential = append(essential, bridge)
		}
	}
	return essential[max(0, len(essential)-(verify.MaxBridges-1)):]
}
