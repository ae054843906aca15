package apps

import (
	"fmt"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/cmd/milepost/internal/members"
	"github.com/milepost-log/milepost/desk"
)

func deskRegisterCommand() *cli.Command {
	return &cli.Command{
		Name: "register", Usage: "register all of a desk's pending keys and roles on the log", ArgsUsage: "FILE",
		Description: "Download FILE from the desk's People page, and run this command where the admin key is stored.\n" +
			"It also revokes the keys and roles of closed accounts. It skips changes that are already on the log.\n" +
			"FILE may also be the request that one account downloads from its home page.",
		Flags:  members.AdminFlags(&cli.BoolFlag{Name: "dry-run", Usage: "list the changes without submitting them"}),
		Action: registerDeskAccounts,
	}
}

func registerDeskAccounts(c *cli.Context) error {
	args, err := command.Operands(c, 1, 1, "one file of requests")
	if err != nil {
		return err
	}
	data, err := files.Read(args[0], desk.MaxRequestBytes)
	if err != nil {
		return err
	}
	requests, err := desk.ParseRequests(data)
	if err != nil {
		return err
	}
	a, err := members.Administer(c)
	if err != nil {
		return err
	}
	if err := requests.Apply(a.Administration); err != nil {
		return err
	}
	switch {
	case len(a.Notes) == 0:
		fmt.Fprintln(c.App.Writer, "all keys and roles are up to date")
	case c.Bool("dry-run"):
		fmt.Fprintf(c.App.Writer, "%s\nnothing was sent\n", strings.Join(a.Said, "\n"))
	default:
		return a.Send()
	}
	return nil
}
