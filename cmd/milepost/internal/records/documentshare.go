package records

import (
	"fmt"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/access"
	"github.com/milepost-log/milepost/verify/fleet"
)

func shareCommand(vehicle cli.Flag) *cli.Command {
	return &cli.Command{
		Name: "share", Usage: "share your documents with a record's readers or with a grantee", ArgsUsage: "RECORD | VIN GRANT",
		Description: "RECORD shares that record's documents with everyone who may read it. VIN GRANT shares the documents of all\n" +
			"your records that the grant covers; an owner gets only those since the last sale. To grant and share in one\n" +
			"step, use `milepost access grant --open-documents`. --end does not affect documents already downloaded.",
		Flags: command.ClientFlags(vehicle, command.KeyFlag, command.ActorFlag,
			&cli.BoolFlag{Name: "end", Usage: "stop sharing"}), Action: shareDocuments,
	}
}

func shareDocuments(c *cli.Context) error {
	args, err := command.Operands(c, 1, 2, "a record, or a VIN and a grant")
	if err != nil {
		return err
	}
	out, err := toSend(c)
	if err != nil {
		return err
	}
	vehicle, with := "", jcs.Field{}
	if len(args) == 1 {
		r, err := recordNamed(c, out.session, args[0])
		if err != nil {
			return err
		}
		vehicle, with = r.Vehicle(), jcs.Field{Name: "readers_of", Value: jcs.Text(verify.Hex(r.Hash))}
	} else {
		if vehicle, err = record.TypedVehicle(args[0]); err != nil {
			return err
		}
		grant, err := grantNamed(c, out.session, vehicle, args[1])
		if err != nil {
			return err
		}
		with = jcs.Field{Name: "grant", Value: jcs.Text(grant.Grant)}
	}
	n, text, err := out.sharing(c, vehicle, with, !c.Bool("end"))
	if err != nil {
		return err
	}
	return out.send(c, n, text, nil)
}

// sharing drafts the record that starts or stops sharing documents.
func (out *sending) sharing(c *cli.Context, vehicle string, with jcs.Field, open bool) (n *newDraft, text string, err error) {
	if strings.HasPrefix(vehicle, "vehicle/short/") {
		return nil, "", fault.New("subject", vehicle, "a vehicle with a short chassis number has no access history, so its documents cannot be shared").
			WithHint("download them with `milepost document get` and send them directly")
	}
	n = &newDraft{def: record.Lookup(rectype.DocumentsShared), vehicle: vehicle}
	text, err = out.draft(c, n, jcs.Make(jcs.Field{Name: "open", Value: jcs.Boolean(open)}, jcs.Field{Name: "with", Value: jcs.Make(with)}))
	return n, text, err
}

// shareWith shares documents under newly created grants. grants[i] belongs to vins[i].
func (out *sending) shareWith(c *cli.Context, vins, grants []string) error {
	var notes [][]byte
	for i, vin := range vins {
		_, text, err := out.sharing(c, record.VehicleSubject(vin), jcs.Field{Name: "grant", Value: jcs.Text(grants[i])}, true)
		if err != nil {
			return err
		}
		note, err := record.Sign(text, out.signer)
		if err != nil {
			return err
		}
		notes = append(notes, note)
	}
	for len(notes) > 0 {
		n := min(len(notes), client.MaxNotes)
		ans, err := out.session.Client.SubmitAgain(c.Context, notes[:n]...)
		if err == nil {
			err = command.PrintEach(c, ans, vins[:n], command.Refusals(ans), "documents not shared", func(_ int, vin string) {
				fmt.Fprintf(c.App.Writer, "%s: they may open the documents of %s's records, too\n", vin, c.String("as"))
			})
		}
		if err != nil {
			return err
		}
		notes, vins = notes[n:], vins[n:]
	}
	return nil
}

// grantNamed finds a grant on a vehicle. A caller who may not list the grants must give the full leaf hash.
func grantNamed(c *cli.Context, s *command.Session, vehicle, id string) (*access.Grant, error) {
	all, err := grantsOn(c, s, vehicle)
	if err == nil {
		return all.Find(id)
	}
	if fleet.MayRefuse(fault.Code(err)) && len(id) == 64 {
		// The member that made the grant may be unable to list grants, so leave it to the log to validate the hash.
		return &access.Grant{Grant: id, State: "in_force"}, nil
	}
	return nil, err
}
