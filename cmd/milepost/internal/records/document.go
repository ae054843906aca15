package records

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/attachment"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/render"
)

// DocumentCommand returns `milepost document`.
func DocumentCommand() *cli.Command {
	vehicle := &cli.StringFlag{Name: "vehicle", Usage: "the `VIN` of the record's vehicle, which lets you shorten the leaf hash to 8 digits"}
	return &cli.Command{
		Name: "document", Usage: "upload, download, share and erase photos, reports and invoices",
		Description: "RECORD is a record's leaf hash, or the file that holds it.",
		Subcommands: []*cli.Command{
			{
				Name: "list", Usage: "list the documents of a record or vehicle, and the nodes that store them", ArgsUsage: "RECORD|VIN",
				Flags: command.ClientFlags(vehicle, command.GrantFlag, command.JSONFlag), Action: listDocuments,
			},
			{
				Name: "put", Usage: "upload documents for one of your records", ArgsUsage: "RECORD FILE...",
				Description: "An upload is complete once nodes of two members have stored it. It is always safe to upload again.\n" +
					"docs/guides/staff/documents.md explains who may open documents.",
				Flags: command.ClientFlags(vehicle, OpeningFlag), Action: putDocuments,
			},
			{
				Name: "get", Usage: "download all of a record's documents, or selected ones", ArgsUsage: "RECORD [NUMBER...]",
				Description: "Each document is verified against the record. A salted document is saved with its opening, for `milepost attach check`.",
				Flags: command.ClientFlags(vehicle, command.GrantFlag,
					&cli.StringFlag{Name: "o", Value: ".", Usage: "write them to `DIR`"}), Action: getDocuments,
			},
			shareCommand(vehicle),
			{
				Name: "erase", Usage: "permanently delete documents from all nodes", ArgsUsage: "RECORD NUMBER...",
				Description: "Only the record's author or the arbitrator of a related case may erase. An open case or a hold prevents erasure.\n" +
					"The record stays on the log, and copies that were already downloaded are not affected.",
				Flags: command.ClientFlags(vehicle, command.KeyFlag, command.ActorFlag,
					&cli.StringFlag{Name: "basis", Value: "request", Usage: "the `REASON` for the erasure, as a code"}),
				Action: eraseDocuments,
			},
			{
				Name: "certificate", Usage: "verify offline which nodes have confirmed each erasure", ArgsUsage: "FILE.mileproof",
				Description: "Create the vehicle's proof file with `milepost prove VIN --with workshop -o FILE.mileproof`.\n" +
					"Exit status: 0 all nodes have confirmed, 1 a confirmation is missing or the file does not verify.",
				Flags: []cli.Flag{command.PolicyFlag, command.JSONFlag}, Action: certifyErasures,
			},
		},
	}
}

// recordNamed reads a record from a file, or fetches it by its leaf hash.
func recordNamed(c *cli.Context, s *command.Session, name string) (*record.Record, error) {
	if _, err := os.Stat(name); err == nil {
		note, err := files.Read(name, record.MaxBytes)
		if err != nil {
			return nil, err
		}
		return openNote(name, note)
	}
	if record.IsShortHash(name) {
		whole, err := findRecord(c, s, name)
		if err != nil {
			return nil, err
		}
		name = whole
	}
	hash, err := hex.DecodeString(name)
	if err != nil || len(hash) != 32 {
		return nil, fault.New("usage", "", fmt.Sprintf("%q is neither a file nor a leaf hash", name))
	}
	note, err := s.Client.Record(c.Context, [32]byte(hash), false)
	if err != nil {
		return nil, err
	}
	return openNote(name, note)
}

func listDocuments(c *cli.Context) error {
	args, err := command.Operands(c, 1, 1, "one record, or one VIN")
	if err != nil {
		return err
	}
	s, err := command.DialReader(c)
	if err != nil {
		return err
	}
	var records []*record.Record
	if subject, verr := record.TypedVehicle(args[0]); verr == nil {
		records, err = withDocuments(c, s, subject)
	} else {
		records = make([]*record.Record, 1)
		records[0], err = recordNamed(c, s, args[0])
	}
	if err != nil {
		return err
	}
	all := []*client.DocumentsAnswer{}
	for _, r := range records {
		a, err := s.Client.Documents(c.Context, hex.EncodeToString(r.Hash[:]))
		if err != nil {
			return err
		}
		if all = append(all, a); c.Bool("json") {
			continue
		}
		fmt.Fprintf(c.App.Writer, "%s of %s by %s, record %s\n", strings.TrimSuffix(r.Type, "/1"), r.EventTime.Format("2006-01-02"), r.Author, record.ShortHash(a.Record))
		for _, d := range a.Documents {
			fmt.Fprintln(c.App.Writer, "  "+d.String())
		}
	}
	switch {
	case c.Bool("json"):
		return json.NewEncoder(c.App.Writer).Encode(all)
	case len(all) == 0 || len(all) == 1 && len(all[0].Documents) == 0:
		fmt.Fprintln(c.App.Writer, "no documents")
	}
	return nil
}

// withDocuments lists the vehicle's visible records that have documents.
func withDocuments(c *cli.Context, s *command.Session, subject string) (found []*record.Record, err error) {
	h, err := s.Client.Vehicle(c.Context, subject, s.Member)
	if err != nil {
		return nil, err
	}
	for _, r := range h.Results {
		if r.Record != nil && len(documents.Of(r.Record)) > 0 {
			found = append(found, r.Record)
		}
	}
	return found, nil
}

func putDocuments(c *cli.Context) error {
	args, err := command.Operands(c, 2, -1, "a record, and one or more files")
	if err != nil {
		return err
	}
	openings, err := openingsFor(c, args[1:])
	if err != nil {
		return err
	}
	s, err := command.Dial(c, true)
	if err != nil {
		return err
	}
	r, err := recordNamed(c, s, args[0])
	if err != nil {
		return err
	}
	for _, path := range args[1:] {
		values, err := attachment.ReadOpenings(path)
		if err == nil {
			err = uploadValues(c, s, r, path, values)
		} else {
			err = uploadFile(c, s, r, path, openings)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// uploadFile uploads one of a record's files and prints where it is stored.
func uploadFile(c *cli.Context, s *command.Session, r *record.Record, path string, openings []record.Opening) error {
	p, err := documents.Match(r, path, openings)
	if err != nil {
		return err
	}
	return putDocument(c, s, path, p)
}

// uploadValues reads an openings file and uploads each value that matches a commitment in the record.
func uploadValues(c *cli.Context, s *command.Session, r *record.Record, path string, openings []record.Opening) error {
	values := documents.Opened(r, openings)
	if len(values) == 0 {
		return fault.New("document_other", path, "the file has no opening for this record")
	}
	for i := range values {
		if err := putDocument(c, s, path, &values[i]); err != nil {
			return err
		}
	}
	return nil
}

func putDocument(c *cli.Context, s *command.Session, name string, p *documents.Paper) error {
	a, err := p.Send(c.Context, s.Client)
	if err != nil {
		return fault.New(fault.Code(err), name, err.Error()).WithHint(fault.Hint(err))
	}
	fmt.Fprintln(c.App.Writer, formatUpload(name, p, a))
	return nil
}

// formatUpload formats the result of an upload. Scripts parse this line.
func formatUpload(name string, p *documents.Paper, a *client.HandedInAnswer) string {
	where := strings.Join(a.Nodes, " and ")
	if len(a.Nodes) == 1 {
		where += ", the only copy: this log has nodes of one member"
	}
	return fmt.Sprintf("%s: handed in as %s; kept at %s", name, p.Kind, where)
}

func getDocuments(c *cli.Context) error {
	args, err := command.Operands(c, 1, -1, "a record, and the numbers of documents")
	if err != nil {
		return err
	}
	s, err := command.DialReader(c)
	if err != nil {
		return err
	}
	r, err := recordNamed(c, s, args[0])
	if err != nil {
		return err
	}
	listed, err := s.Client.Documents(c.Context, hex.EncodeToString(r.Hash[:]))
	if err != nil {
		return err
	}
	all, numbers := documents.Of(r), args[1:]
	if len(listed.Documents) != len(all) {
		return fault.New("unexpected", s.Client.Address,
			fmt.Sprintf("the record names %d documents, and the node lists %d", len(all), len(listed.Documents))).
			WithHint("use another node, and notify this node's operator")
	}
	for i := range all {
		// Most committed values, unlike attached files, are never uploaded, so a missing value is not an error.
		uploaded := all[i].Field == "" || listed.Documents[i].State != client.DocumentMissing
		if len(args) == 1 && uploaded {
			numbers = append(numbers, strconv.Itoa(i+1))
		}
	}
	if len(numbers) == 0 {
		return fault.Refuse(fault.New("no_document", "", "the record names no documents"))
	}
	var absent error // error for the last unavailable document; the others are still downloaded
	for _, text := range numbers {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 || n > len(all) {
			return fault.New("usage", "", fmt.Sprintf("%q is not a valid document number: the record has 1 to %d", text, len(all)))
		}
		if err = saveAnyCopy(c, s, listed, &all[n-1], n); err == nil {
			continue
		}
		if absent != nil {
			fmt.Fprintf(c.App.ErrWriter, "milepost: %v [%s]\n", absent, fault.Code(absent))
		}
		if code := fault.Code(err); code != "document_erased" && code != "no_document" && code != "document_damaged" {
			return err
		}
		absent = fmt.Errorf("document %d: %w", n, err)
	}
	return absent
}

// saveAnyCopy downloads a document, trying each node that has a copy until one succeeds.
func saveAnyCopy(c *cli.Context, s *command.Session, listed *client.DocumentsAnswer, d *documents.Document,
	number int) (err error) {
	nodes := listed.Documents[number-1].Nodes
	if len(nodes) == 0 {
		// No node has a copy. Request the document anyway, so that the node's error gives the reason.
		return save(c, s.Client, d, number)
	}
	for _, id := range nodes {
		var from *client.Client
		if from, err = dialHolder(c, s, listed, id); err == nil {
			err = save(c, from, d, number)
		}
		if err == nil || !client.IsOutage(err) && !client.IsDown(err) && fault.Code(err) != "not_here" {
			break
		}
	}
	return err
}

// dialHolder connects to a node that has a copy of a listed document.
func dialHolder(c *cli.Context, s *command.Session, listed *client.DocumentsAnswer, id string) (*client.Client, error) {
	if s.Cluster != nil {
		found, err := s.Cluster.Dial(c.Context, s.Member, id, command.Passphrase(c))
		if err == nil {
			found.Grant = s.Client.Grant
		}
		return found, err
	}
	pin, address, _ := strings.Cut(listed.At[id], "@")
	if _, err := certs.ParsePin(pin); err != nil {
		return nil, fault.New("unexpected", s.Client.Address, "the address given for node "+id+" is invalid")
	}
	found := s.Client.To(address, pin)
	found.Grant = s.Client.Grant
	return found, nil
}

// save downloads a document into the directory given by -o.
func save(c *cli.Context, from *client.Client, d *documents.Document, number int) error {
	if d.Field != "" {
		o, err := documents.FetchValue(c.Context, from, d)
		if err == nil {
			err = os.MkdirAll(c.String("o"), 0o755)
		}
		if err == nil {
			err = attachment.AddOpenings(filepath.Join(c.String("o"), "values"+attachment.Suffix), o)
		}
		if err == nil {
			fmt.Fprintf(c.App.Writer, "%s: %s, as the record commits to it\n", o.Field, o.Value)
		}
		return err
	}
	path, key, err := documents.Fetch(c.Context, from, d, number, c.String("o"))
	if err != nil {
		return err
	}
	if d.Salted {
		if err := attachment.AddOpenings(path+attachment.Suffix, d.Opening(key, "")); err != nil {
			return err
		}
	}
	fmt.Fprintf(c.App.Writer, "%s: %s, %d bytes, as the record names it\n", path, d.Kind, d.Bytes)
	return nil
}

func eraseDocuments(c *cli.Context) error {
	args, err := command.Operands(c, 2, -1, "a record, and the numbers of documents")
	if err != nil {
		return err
	}
	out, err := toSend(c)
	if err != nil {
		return err
	}
	r, err := recordNamed(c, out.session, args[0])
	if err != nil {
		return err
	}
	all := documents.Of(r)
	for _, text := range args[1:] {
		number, err := strconv.Atoi(text)
		if err != nil || number < 1 || number > len(all) {
			return fault.New("usage", "", fmt.Sprintf("%q is not a valid document number: the record has %d", text, len(all)))
		}
		d := all[number-1]
		n := &newDraft{def: record.Lookup(rectype.DocumentErased), subjects: []string{d.History}}
		written, err := out.draft(c, n, jcs.Make(jcs.Field{Name: "basis", Value: jcs.Text(c.String("basis"))}, jcs.Field{Name: "digest", Value: jcs.Text(d.Sum)}, jcs.Field{Name: "record", Value: jcs.Text(d.Leaf)}))
		if err != nil {
			return err
		}
		if err := out.send(c, n, written, nil); err != nil {
			return err
		}
	}
	return nil
}

func certifyErasures(c *cli.Context) error {
	args, err := command.Operands(c, 1, 1, "the proof file of a vehicle")
	if err != nil {
		return err
	}
	policy, err := command.LoadPolicy(c)
	if err != nil {
		return err
	}
	data, err := files.Read(args[0], verify.MaxFile)
	if err != nil {
		return err
	}
	rep := verify.Verify(data, verify.Options{Policy: policy, Now: command.Now(), AllowWithheld: true})
	if !rep.Verified {
		return fault.Refuse(fault.New(fault.Code(rep.Failure), args[0], "the proof file does not verify").Because(rep.Failure))
	}
	all := rep.Erasures()
	if c.Bool("json") {
		err = json.NewEncoder(c.App.Writer).Encode(all)
	} else {
		fmt.Fprint(c.App.Writer, render.Erasures(rep, all))
	}
	for _, e := range all {
		if len(e.Missing) > 0 && err == nil {
			err = fault.Refuse(command.ErrShown)
		}
	}
	return err
}
