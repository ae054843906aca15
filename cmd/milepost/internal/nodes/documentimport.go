package nodes

import (
	"cmp"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/datadir"
)

var documentsKeyFlag = &cli.StringFlag{
	Name: "documents-key", Usage: "the source node's documents key `FILE`, if it is not in the key directory",
}

func documentKeys(c *cli.Context) datadir.DocumentKeys {
	return datadir.DocumentKeys{Source: c.String("documents-key"), Passphrase: sync.OnceValues(command.Passphrase(c))}
}

func importDocumentsCommand(node cli.Flag) *cli.Command {
	return &cli.Command{
		Name: "import-documents", Usage: "copy documents from another node's data directory or backup", ArgsUsage: "DIR",
		Description: "Stop the destination node first. Each document is verified against its record and encrypted under this\n" +
			"node's key. Erased documents are skipped. DIR is not changed, and it is safe to repeat the command.\n" +
			"Exit status: 0 complete, 1 some documents could not be copied, 2 the import failed.",
		Flags:  []cli.Flag{command.ConfigFlag, command.DirFlag, node, documentsKeyFlag, command.JSONFlag},
		Action: importDocuments,
	}
}

func importDocuments(c *cli.Context) error {
	args, err := command.Operands(c, 1, 1, "one data directory or backup")
	if err != nil {
		return err
	}
	cl, id, err := ownNode(c)
	if err != nil {
		return err
	}
	report, err := datadir.ImportDocuments(c.Context, cl, id, args[0], documentKeys(c))
	if err != nil {
		return err
	}
	report = cmp.Or(report, new(datadir.DocumentReport))
	if !c.Bool("json") {
		printDocuments(c, report)
	} else if err := json.NewEncoder(c.App.Writer).Encode(report); err != nil {
		return err
	}
	if report.Unreadable+report.Unknown > 0 {
		return fault.Refuse(command.ErrShown)
	}
	return nil
}

// printDocuments summarises a copy of documents. The report is nil if the source had none.
func printDocuments(c *cli.Context, report *datadir.DocumentReport) {
	if report == nil {
		fmt.Fprintln(c.App.Writer, "Documents: the source contains none.")
		return
	}
	fmt.Fprintf(c.App.Writer, "Documents: %d copied and verified, %d skipped as erased.\n", report.Copied, report.Erased)
	if report.Unknown > 0 {
		fmt.Fprintf(c.App.Writer, "Not copied, because this copy of the log lacks their records: %d.\n", report.Unknown)
	}
	if report.Unreadable > 0 {
		fmt.Fprintf(c.App.ErrWriter, "warning: documents that are corrupt, missing or encrypted under another key: %d\n"+
			"  hint: keep the source; with the right key, run `milepost node import-documents DIR --documents-key FILE`\n",
			report.Unreadable)
	}
}
