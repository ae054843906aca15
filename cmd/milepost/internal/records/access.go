package records

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/access"
)

// AccessCommand returns `milepost access`.
func AccessCommand() *cli.Command {
	var known verify.Rules
	for _, t := range record.Types() {
		known.Types = append(known.Types, t.Name)
	}
	table := ""
	for _, r := range access.Readers {
		table += fmt.Sprintf("  %-8s %s; basis %s\n", r.Who, record.ScopeWords(r.Scope(&known)), r.Basis)
	}
	return &cli.Command{
		Name: "access", Usage: "grant, list and revoke access to a vehicle's history",
		Subcommands: []*cli.Command{
			{
				Name: "grant", Usage: "give a member or the holder of a link temporary access to a vehicle's history", ArgsUsage: "[LABEL=VIN|VIN]...",
				Description: "For dealers and manufacturers. Check the requester's entitlement first. --for selects the scope:\n" + table +
					"--link generates a secret and prints it once, as a command and as a link for a phone. The log stores only\n" +
					"its SHA-256. Anyone with the secret can read until the grant ends. To see each use, run\n" +
					"`milepost access list VIN`.\n" +
					"To grant individual record types or years, use `milepost record new access.granted`.",
				Flags: command.ClientFlags(command.KeyFlag, command.ActorFlag, command.VehiclesFlag, webFlag,
					&cli.StringFlag{Name: "to", Usage: "the `MEMBER` that may read"},
					&cli.BoolFlag{Name: "link", Usage: "create a secret link for someone without an account"},
					&cli.StringFlag{Name: "for", Usage: "the kind of `READER`: " + access.ReaderNames()},
					&cli.IntFlag{Name: "days", Value: 30, Usage: "duration of the grant in `DAYS`"},
					&cli.StringFlag{Name: "basis", Usage: "the `BASIS` for the grant, if not the default for --for: " + record.Lookup(rectype.AccessGranted).Field("basis").Words()},
					&cli.StringFlag{Name: "documents", Usage: "the `DOCUMENTS` that you checked, such as registration,identity; required for the basis ownership_papers"},
					&cli.BoolFlag{Name: "open-documents", Usage: "also share the photos, reports and invoices of your own records"}),
				Action: grantAccess,
			},
			{
				Name: "list", Usage: "list a vehicle's grants and logged reads", ArgsUsage: "VIN",
				Description: "For the vehicle's dealers, its manufacturer and auditors. An owner passes the secret of an owner's link\n" +
					"with --grant. Reads that need no grant are logged once per member and day, within a few seconds.\n" +
					"The list marks grants, links and sales whose author is a dealer that has never worked on the vehicle.\n" +
					"The list is not a proof. To obtain a proof, run `milepost prove VIN --with access`.",
				Flags: command.ClientFlags(command.GrantFlag, command.JSONFlag), Action: listAccess,
			},
			{
				Name: "revoke", Usage: "end a grant before it expires", ArgsUsage: "VIN GRANT",
				Description: "GRANT is the grant's leaf hash. If you may run `milepost access list VIN`, the first 8 digits are enough.\n" +
					"The granting member or a manufacturer may revoke it. The reader retains anything already downloaded.",
				Flags: command.ClientFlags(command.KeyFlag, command.ActorFlag), Action: revokeAccess,
			},
		},
	}
}
