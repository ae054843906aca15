package nodes

import (
	"fmt"
	"io"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/verify"
)

// These flags supply peer checkpoints to `audit` and `node check`. Stale data is internally consistent, so missing
// records can be detected only by comparison with a peer.
var (
	askFlag = &cli.BoolFlag{Name: "ask",
		Usage: "compare the data with the latest checkpoints of the other nodes (the default without DATA-DIR)"}
	checkpointFlag = &cli.StringFlag{Name: "checkpoint", Usage: "verify the data against another node's checkpoint in `FILE`"}
)

// peerCheckpoints fetches the peers' checkpoints for comparison with the given node's data. The ID is empty if the
// node is unknown.
func peerCheckpoints(c *cli.Context, id string) ([]datadir.Elsewhere, error) {
	if c.Args().Present() && !c.Bool("ask") {
		return nil, nil
	}
	cl, err := command.LoadCluster(c)
	if err != nil {
		return nil, err
	}
	return datadir.AskHeads(c.Context, cl, id), nil
}

// suppliedCheckpoint reads the file given by --checkpoint. It returns nil if the flag is not set.
func suppliedCheckpoint(c *cli.Context) ([]byte, error) {
	if path := c.String("checkpoint"); path != "" {
		return files.Read(path, verify.MaxCheckpoint)
	}
	return nil, nil
}

// staleDataWarning returns a message if the node was restored from stale data. Otherwise it returns "". It also returns
// "" if the user named a data directory, because that directory may be a copy.
func staleDataWarning(c *cli.Context, id string) string {
	if c.Args().Present() || id == "" {
		return ""
	}
	cl, err := command.LoadCluster(c)
	if err == nil {
		err = node.SetBack(cl, id)
	}
	if fault.Code(err) != "set_back" {
		return ""
	}
	return err.Error()
}

// printCheckPassed reports that the data is intact, and whether the comparison with peers showed any missing
// records.
func printCheckPassed(out io.Writer, dir string, size uint64, back string, held []datadir.Held) {
	var fit []string
	ahead := datadir.Held{}
	for _, h := range held {
		fit = append(fit, fmt.Sprintf("%s (%d leaves)", h.From, h.Size))
		if h.Missing > ahead.Missing {
			ahead = h
		}
	}
	switch {
	case back != "":
		fmt.Fprintf(out, "SET BACK: %s. The data is intact up to size %d. Restore newer files if you have them;\n"+
			"otherwise start the node, and it will download the missing entries from its peers.\n", back, size)
	case len(held) == 0:
		fmt.Fprintf(out, "ALL IS WELL in %s up to size %d, where it ends. No peer checkpoint was compared, so\n"+
			"newer records may be missing. Query the peers with --ask, or supply --checkpoint.\n", dir, size)
	case ahead.Missing > 0:
		fmt.Fprintf(out, "ALL IS WELL in %s up to size %d, where it ends. %d more leaves are in the checkpoint from %s;\n"+
			"the node will download them when it starts.\n", dir, size, ahead.Missing, ahead.From)
	default:
		fmt.Fprintf(out, "ALL IS WELL in %s. Nothing is missing compared with the latest checkpoints of %s.\n", dir,
			strings.Join(fit, ", "))
	}
}
