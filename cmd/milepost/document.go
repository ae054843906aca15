package main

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
	"github.com/milepost-log/milepost/node/attachment"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/render"
)

func documentCommand() *cli.Command {
	vehicle := &cli.StringFlag{Name: "vehicle", Usage: "the `VIN` of the record's vehicle: then the first 8 digits of its leaf hash are enough"}
	return &cli.Command{
		Name: "document", Usage: "hand in and open the photos, reports and invoices that records name",
		Description: "RECORD is a record's leaf hash, or the file that holds it.",
		Subcommands: []*cli.Command{
			{
				Name: "list", Usage: "list the documents of a record, or of all records of a vehicle, and where they are", ArgsUsage: "RECORD|VIN",
				Flags: clientFlags(vehicle, grantFlag, jsonFlag), Action: listDocuments,
			},
			{
				Name: "put", Usage: "hand in documents of your own record", ArgsUsage: "RECORD FILE...",
				Description: "They are handed in once nodes of two members have them on their disks. To send one again is always safe.\n" +
					"Who opens them: docs/documents.md.",
				Flags: clientFlags(vehicle, openingFlag), Action: putDocuments,
			},
			{
				Name: "get", Usage: "open documents of a record: all, or those of some numbers", ArgsUsage: "RECORD [NUMBER...]",
				Description: "Each is checked against the record. With one whose digest is salted comes its opening, by which `milepost attach check` can tell.",
				Flags:       clientFlags(vehicle, grantFlag, &cli.StringFlag{Name: "o", Value: ".", Usage: "write them to `DIR`"}), Action: getDocuments,
			},
			shareCommand(vehicle),
			{
				Name: "erase", Usage: "have all nodes delete documents of a record, for ever", ArgsUsage: "RECORD NUMBER...",
				Description: "For the record's author, or an arbitrator. Neither an open case about the record nor a hold may stand against it.\n" +
					"The record itself stays. What somebody has opened before stays with him.",
				Flags: clientFlags(vehicle, keyFlag, actorFlag, &cli.StringFlag{Name: "basis", Value: "request", Usage: "on what `GROUND`, as a code"}), Action: eraseDocuments,
			},
			{
				Name: "certificate", Usage: "show which nodes have deleted what was erased, offline", ArgsUsage: "FILE.mileproof",
				Description: "The file is that of the vehicle: `milepost prove VIN --with workshop -o FILE.mileproof`.\n" +
					"Exit status: 0 all nodes have confirmed each erasure, 1 one has not, or the file does not verify.",
				Flags: []cli.Flag{policyFlag, jsonFlag}, Action: certifyErasures,
			},
		},
	}
}

// recordNamed reads a record from a file, or fetches it by its leaf hash.
func (s *session) recordNamed(c *cli.Context, name string) (*record.Record, error) {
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
	note, err := s.client.Record(c.Context, [32]byte(hash), false)
	if err != nil {
		return nil, err
	}
	return openNote(name, note)
}

func listDocuments(c *cli.Context) error {
	args, err := operands(c, 1, 1, "one record, or one VIN")
	if err != nil {
		return err
	}
	s, err := dialReader(c)
	if err != nil {
		return err
	}
	var records []*record.Record
	if subject, verr := record.TypedVehicle(args[0]); verr == nil {
		records, err = s.withDocuments(c, subject)
	} else {
		records = make([]*record.Record, 1)
		records[0], err = s.recordNamed(c, args[0])
	}
	if err != nil {
		return err
	}
	all := []*client.DocumentsAnswer{}
	for _, r := range records {
		a, err := s.client.Documents(c.Context, hex.EncodeToString(r.Hash[:]))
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

// withDocuments lists the records of a vehicle that name documents, as far as the
// member may read them.
func (s *session) withDocuments(c *cli.Context, subject string) (found []*record.Record, err error) {
	h, err := s.client.Vehicle(c.Context, subject, s.member)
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
	args, err := operands(c, 2, -1, "a record, and one or more files")
	if err != nil {
		return err
	}
	openings, err := openingsFor(c, args[1:])
	if err != nil {
		return err
	}
	s, err := dial(c, true)
	if err != nil {
		return err
	}
	r, err := s.recordNamed(c, args[0])
	if err != nil {
		return err
	}
	for _, path := range args[1:] {
		values, err := attachment.ReadOpenings(path)
		if err == nil {
			err = s.handInValues(c, r, path, values)
		} else {
			err = s.handIn(c, r, path, openings)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// handIn sends one file that a record names, and says where it is.
func (s *session) handIn(c *cli.Context, r *record.Record, path string, openings []record.Opening) error {
	p, err := documents.Match(r, path, openings)
	if err != nil {
		return err
	}
	return s.put(c, path, p)
}

// handInValues sends the values of a file of openings that a record commits to.
func (s *session) handInValues(c *cli.Context, r *record.Record, path string, openings []record.Opening) error {
	values := documents.Opened(r, openings)
	if len(values) == 0 {
		return fault.New("document_other", path, "it opens nothing that the record commits to")
	}
	for i := range values {
		if err := s.put(c, path, &values[i]); err != nil {
			return err
		}
	}
	return nil
}

func (s *session) put(c *cli.Context, name string, p *documents.Paper) error {
	a, err := p.Send(c.Context, s.client)
	if err != nil {
		return fault.New(fault.Code(err), name, err.Error()).WithHint(fault.Hint(err))
	}
	fmt.Fprintln(c.App.Writer, keptAt(name, p, a))
	return nil
}

// keptAt says where a document is.
func keptAt(name string, p *documents.Paper, a *client.HandedInAnswer) string {
	where := strings.Join(a.Nodes, " and ")
	if len(a.Nodes) == 1 {
		where += ", the only copy: this log has nodes of one member"
	}
	return fmt.Sprintf("%s: handed in as %s; kept at %s", name, p.Kind, where)
}

func getDocuments(c *cli.Context) error {
	args, err := operands(c, 1, -1, "a record, and the numbers of documents")
	if err != nil {
		return err
	}
	s, err := dialReader(c)
	if err != nil {
		return err
	}
	r, err := s.recordNamed(c, args[0])
	if err != nil {
		return err
	}
	listed, err := s.client.Documents(c.Context, hex.EncodeToString(r.Hash[:]))
	if err != nil {
		return err
	}
	all, numbers := documents.Of(r), args[1:]
	if len(listed.Documents) != len(all) {
		return fault.New("unexpected", s.client.Address, fmt.Sprintf("the record names %d documents, and the node lists %d", len(all), len(listed.Documents))).WithHint("ask another node, and tell this one's operator")
	}
	for i := range all {
		handedIn := all[i].Field == "" || listed.Documents[i].State != client.DocumentMissing // most values stay with their author
		if len(args) == 1 && handedIn {
			numbers = append(numbers, strconv.Itoa(i+1))
		}
	}
	if len(numbers) == 0 {
		return fault.Refuse(fault.New("no_document", "", "the record names no documents"))
	}
	var absent error // the last of those that are not to be had: the others are opened
	for _, text := range numbers {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 || n > len(all) {
			return fault.New("usage", "", fmt.Sprintf("%q is no number of a document: the record has 1 to %d", text, len(all)))
		}
		if err = s.saveAnyCopy(c, listed, &all[n-1], n); err == nil {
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
func (s *session) saveAnyCopy(c *cli.Context, listed *client.DocumentsAnswer, d *documents.Document, number int) (err error) {
	nodes := listed.Documents[number-1].Nodes
	if len(nodes) == 0 {
		return save(c, s.client, d, number) // the node's error gives the reason
	}
	for _, id := range nodes {
		var from *client.Client
		if from, err = s.dialHolder(c, listed, id); err == nil {
			err = save(c, from, d, number)
		}
		if err == nil || !client.IsOutage(err) && !client.IsDown(err) && fault.Code(err) != "not_here" {
			break
		}
	}
	return err
}

// dialHolder connects to a node that has a copy of a listed document.
func (s *session) dialHolder(c *cli.Context, listed *client.DocumentsAnswer, id string) (*client.Client, error) {
	if s.cluster != nil {
		found, err := s.cluster.Dial(c.Context, s.member, id, passphrase(c))
		if err == nil {
			found.Grant = s.client.Grant
		}
		return found, err
	}
	pin, address, _ := strings.Cut(listed.At[id], "@")
	if _, err := certs.ParsePin(pin); err != nil {
		return nil, fault.New("unexpected", s.client.Address, "the node does not say where node "+id+" is")
	}
	found := s.client.To(address, pin)
	found.Grant = s.client.Grant
	return found, nil
}

// save fetches a document into the directory of -o.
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
	args, err := operands(c, 2, -1, "a record, and the numbers of documents")
	if err != nil {
		return err
	}
	out, err := toSend(c)
	if err != nil {
		return err
	}
	r, err := out.session.recordNamed(c, args[0])
	if err != nil {
		return err
	}
	all := documents.Of(r)
	for _, text := range args[1:] {
		number, err := strconv.Atoi(text)
		if err != nil || number < 1 || number > len(all) {
			return fault.New("usage", "", fmt.Sprintf("%q is no number of a document: the record has %d", text, len(all)))
		}
		d := all[number-1]
		n := &newDraft{def: record.Lookup("document.erased/1"), subjects: []string{d.History}}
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
	args, err := operands(c, 1, 1, "the proof file of a vehicle")
	if err != nil {
		return err
	}
	policy, err := loadPolicy(c)
	if err != nil {
		return err
	}
	data, err := files.Read(args[0], verify.MaxFile)
	if err != nil {
		return err
	}
	rep := verify.Verify(data, verify.Options{Policy: policy, Now: clock(), AllowWithheld: true})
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
			err = fault.Refuse(errShown)
		}
	}
	return err
}
