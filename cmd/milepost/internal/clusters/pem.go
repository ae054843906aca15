package clusters

import (
	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
)

func certificatesCommand() *cli.Command {
	return &cli.Command{
		Name: "certificates", Usage: "export all node certificates as PEM, for programs that cannot pin keys",
		Description: "Connects to every node and checks its pinned key. Use the file as the program's CA bundle, with\n" +
			"milepost as the server name. Export it again after a node's TLS key is rotated.",
		Flags: command.ClientFlags(command.OutFlag), Action: writeCertificates,
	}
}

func writeCertificates(c *cli.Context) error {
	if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	cl, err := command.LoadCluster(c)
	if err != nil {
		return err
	}
	nodes, err := statusNodes(c, cl)
	if err != nil {
		return err
	}
	var all []byte
	for _, n := range nodes {
		if n.State == "removed" || n.State == "unregistered" {
			continue
		}
		if n.Client == nil {
			return n.Why
		}
		pem, err := n.Client.Certificate(c.Context)
		if err != nil {
			return fault.New(fault.Code(err), n.ID, err.Error()).WithHint("all nodes must be running: " + fault.Hint(err))
		}
		all = append(all, pem...)
	}
	return command.Write(c, c.String("o"), all)
}
