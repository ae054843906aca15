package records

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/attachment"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/form"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
)

func recordNewCommand() *cli.Command {
	return &cli.Command{
		Name: "new", Usage: "create an unsigned draft or, with --submit, sign and submit a record",
		ArgsUsage: "TYPE [FIELD=VALUE...]",
		Description: "For example: milepost record new odometer.reading/1 --as dealer.example/lyon --vehicle VIN\n" +
			"  value=84210 unit=KMT precision=exact purpose=service_in result=read source=visual\n" +
			"Write a list of strings as a,b,c and structured values as JSON:\n" +
			"  lines='[{\"pay\":\"customer\",\"work_type\":\"oil\"}]'\n" +
			"\nIn a terminal, you are prompted for missing or invalid fields and shown any warnings before submission.\n" +
			"Warranty claims, corrections and disputes also prompt for documents and suggest values from the log:\n" +
			"  milepost record new warranty.claim --vehicle VIN --submit\n" +
			"`milepost record types TYPE` lists the fields of a type, and\n" +
			"`milepost record example TYPE` prints an example body.\n\n" +
			"--case fills in the fields case and prev. For the type record.reattributed, it also fills in the field note.\n" +
			"Find the case ID with `milepost case list VIN`:\n" +
			"  milepost record new dispute.answered --vehicle VIN --case 3fa91c2b position=denies " +
			"--attach answer=letter.pdf --submit\n" +
			"To add many vehicles to a recall, give its campaign number and a list:\n" +
			"  milepost record new recall.affects --campaign 26V-014 --vehicles recalled.txt -o recalled --submit\n" +
			"\nYou can shorten the hash of an earlier record to 8 or more digits (see `milepost history VIN --hashes`).\n" +
			"To refer to the latest reading, write newest instead of a hash, as in reading_in=newest.\n\n" +
			"With --submit, a rejected record leaves no files behind. If the outcome is unknown, the signed record is\n" +
			"saved in the -o file or ID.record; resend it with `milepost record submit`. Add --queue to work offline:\n" +
			"the record then waits in the outbox (see `milepost outbox --help`).",
		Flags: append(command.ClientFlags(
			command.OutFlag, command.KeyFlag, command.ActorFlag, queueFlag, OutboxFlag,
			&cli.StringFlag{Name: "vehicle", Usage: "the `VIN`"},
			&cli.StringFlag{Name: "vehicles",
				Usage: "sign the same record for each vehicle in `FILE` (one VIN or LABEL=VIN per line) " +
					"and save the records in the -o directory; --submit sends them together"},
			&cli.StringFlag{Name: "campaign",
				Usage: "the recall's campaign `NUMBER`; " +
					"manufacturers use this instead of --case to add vehicles or close a recall"},
			&cli.StringFlag{Name: "case", Usage: "add the record to the vehicle's case `ID` (at least the first 8 digits)"},
			&cli.BoolFlag{Name: "submit",
				Usage: "sign and submit the record and wait for acknowledgement; -o saves the signed record"},
			&cli.BoolFlag{Name: "json", Usage: "with --submit: print the node's response as JSON"},
			&cli.StringFlag{Name: "time",
				Usage: "the event `TIME` with offset, such as 2026-05-04T10:12:00+02:00, or a date (default: now)"},
			&cli.StringFlag{Name: "body", Usage: "read the body from a JSON `FILE`"},
			&cli.StringSliceFlag{Name: "ref", Usage: "the leaf `HASH` of a record that this record relies on; repeatable"},
			&cli.StringSliceFlag{Name: "subject",
				Usage: "a `HISTORY` to add the record to, such as workshop/VIN, if the type allows a choice; repeatable"},
			&cli.StringSliceFlag{Name: "personal",
				Usage: "add a commitment to personal data given as `FIELD=VALUE`; repeatable. " +
					"Successive values such as cost='120.50 EUR' apply to successive lines of a visit"},
			&cli.StringFlag{Name: "opening",
				Usage: "with --personal: store the values and commitment keys in `FILE` (default: " +
					"the -o file plus .opening)"},
		), attachFlags()...),
		Action: newRecord,
	}
}

// newDraft is a record under construction.
type newDraft struct {
	def         *record.Type
	draft       record.Draft
	vehicle     string   // vehicle subject; empty if unspecified
	campaign    string   // campaign subject; empty if unspecified
	subjects    []string // subjects given with --subject
	files       []attached
	look        func() (*client.Vehicle, error)
	arbitrators func() []string
	of          *cases.Status // the case selected with --case
	choices     []string      // leaf hashes in the current menu, which is numbered from 1
}

func newRecord(c *cli.Context) error {
	args, err := command.Operands(c, 1, -1, "a type and its fields")
	if err != nil {
		return err
	}
	def, err := record.NamedType(args[0])
	if err != nil {
		return err
	}
	def = readingVersion(c, def, args)
	if err := checkMany(c); err != nil {
		return err
	}
	cl, err := command.LoadCluster(c)
	if err != nil {
		return err
	}
	ask := terminal(c)
	author, err := authorOf(c, cl, ask)
	if err != nil {
		return err
	}
	n := &newDraft{def: def, subjects: command.ListedWords(c, "subject")}
	n.enableLookups(c, ask)
	if id := c.String("campaign"); id != "" {
		n.campaign = record.CampaignSubject(id)
	}
	// Load the key and connect first, so that any failure occurs before the user has filled in the fields.
	var out *sending
	if c.Bool("queue") && !c.Bool("submit") {
		return fault.New("usage", "--queue", "an unsigned draft cannot be queued").WithHint("add --submit")
	}
	if c.Bool("submit") {
		if out, err = readyToSend(c, cl, author); err != nil {
			return orQueue(err)
		}
		out.ask = ask
	}
	if n.draft, err = emptyDraft(c, cl, def, author); err != nil {
		return err
	}
	if n.files, err = attach(c, n.draft.ID, command.ListedFiles(c, "attach")); err != nil {
		return err
	}
	if n.draft.Body, err = bodyOf(c, def); err != nil {
		return err
	}
	if n.draft.Body, err = form.Fields(def, n.draft.Body, args[1:]); err != nil {
		return err
	}
	if err := n.fillCampaign(c); err != nil {
		return err
	}
	if c.String("vehicles") != "" {
		var signer certs.Signer
		if out != nil {
			signer = out.signer
		} else if signer, err = signerOf(c, cl, author, c.String("actor")); err != nil {
			return err
		}
		return n.many(c, signer, out)
	}
	refs := command.ListedWords(c, "ref")
	if c.String("case") != "" || n.shortened(refs) {
		if err := n.lookUp(c, refs); err != nil {
			return err
		}
	}
	if len(refs) > 0 {
		n.draft.More = append(n.draft.More, jcs.Field{Name: "refs", Value: jcs.Texts(refs)})
	}
	openings, err := n.commit(c.StringSlice("personal"))
	if err != nil {
		return err
	}
	if n.vehicle == "" && n.needsVehicle() {
		if err := n.askVehicle(c, ask); err != nil {
			return err
		}
	}
	text, err := n.complete(ask)
	if err != nil {
		return err
	}
	n.printCover(ask, text)
	if err := n.askDocuments(c, ask); err != nil {
		return err
	}
	if text, err = n.finalText(openings); err != nil {
		return err
	}
	if out != nil {
		if text, err = out.addStandIns(c, n, text, openings); err != nil {
			return err
		}
		return out.send(c, n, text, openings)
	}
	if _, err := saveOpenings(c, openings); err != nil {
		return err
	}
	if _, err := saveAttachmentOpenings(n.files); err != nil {
		return err
	}
	return command.Write(c, c.String("o"), []byte(text))
}

// authorOf returns the record's author from --as, or prompts for it.
func authorOf(c *cli.Context, cl *cluster.Cluster, ask *asker) (string, error) {
	author, err := ask.flag(c.String("as"), "--as",
		"which member is the author? Members are "+strings.Join(cl.MemberNames(), ", "))
	if err != nil {
		return "", err
	}
	return author, c.Set("as", author)
}

func (n *newDraft) askVehicle(c *cli.Context, ask *asker) error {
	vin, err := ask.flag(c.String("vehicle"), "--vehicle",
		"which vehicle? Enter its VIN, or short/NUMBER for a classic vehicle")
	if err != nil {
		return err
	}
	if n.vehicle, err = record.TypedVehicle(vin); err != nil {
		return fault.New(fault.Code(err), "--vehicle", err.Error()).WithHint(fault.Hint(err))
	}
	return nil
}

// emptyDraft builds a draft without a body from the flags and the genesis file.
func emptyDraft(c *cli.Context, cl *cluster.Cluster, def *record.Type, author string) (d record.Draft, err error) {
	now := command.Now()
	d = record.Draft{Author: author, Actor: c.String("actor"), Captured: record.FormatUTC(now), Type: def.Name}
	if d.Origin, err = cl.Origin(); err != nil {
		return d, err
	}
	if d.EventTime, d.Precision, err = eventTime(c.String("time"), now, cl, author); err != nil {
		return d, err
	}
	d.ID, err = record.NewUUIDv7(now, rand.Reader)
	return d, err
}

// bodyOf reads the file given by --body. Without the flag it returns an empty object.
func bodyOf(c *cli.Context, def *record.Type) (jcs.Value, error) {
	path := c.String("body")
	if path == "" {
		return jcs.Make(), nil
	}
	data, err := files.Read(path, record.MaxBytes)
	if err != nil {
		return jcs.Value{}, err
	}
	body, err := jcs.Read(data)
	if err == nil && body.Kind != jcs.Object {
		err = errors.New("the body must be a JSON object")
	}
	if err != nil {
		return jcs.Value{}, fault.New("json_form", path, err.Error())
	}
	return def.Typed(body), nil
}

// commit creates commitments to personal data given as FIELD=VALUE. Commitments for body fields are stored in the body.
// The caller adds the other commitments to the record's text.
func (n *newDraft) commit(given []string) (openings []record.Opening, err error) {
	for _, g := range given {
		name, value, ok := strings.Cut(g, "=")
		if !ok || value == "" {
			return nil, fault.New("usage", "--personal", "expected personal data as FIELD=VALUE")
		}
		key, err := record.NewCommitmentKey(rand.Reader)
		if err != nil {
			return nil, err
		}
		line := n.lineOfCost(name)
		if line >= 0 {
			if value, err = importer.ParseAmount(value); err != nil {
				return nil, fault.New("usage", "--personal", err.Error())
			}
		}
		o := record.NewOpening(key, n.draft.ID, name, value)
		openings = append(openings, o)
		if line >= 0 {
			n.draft.Body = form.SetAt(n.draft.Body, []string{"lines", strconv.Itoa(line), importer.CostField},
				jcs.Text(o.Commitment))
		} else if n.def.Field(name) != nil {
			n.draft.Body = n.draft.Body.With(name, jcs.Text(o.Commitment))
		}
	}
	return openings, nil
}

// lineOfCost returns the index of the first line item of a workshop visit that has no cost yet. It returns -1 if
// every line has a cost, or if name is not the cost field. Costs are stored on lines because the total of a work
// order is calculated from its lines.
func (n *newDraft) lineOfCost(name string) int {
	if n.def.Name != rectype.ServiceVisit || name != importer.CostField {
		return -1
	}
	return slices.IndexFunc(n.draft.Body.Get("lines").List, func(l jcs.Value) bool { return !l.Has(importer.CostField) })
}

// saveOpenings saves the openings. Call it before saving the draft, because the draft's commitments cannot be
// checked without them. It returns the path of the openings file if it created that file, and "" otherwise.
func saveOpenings(c *cli.Context, openings []record.Opening) (made string, err error) {
	at := c.String("opening")
	switch {
	case len(openings) == 0:
		return "", nil
	case at == "" && (c.String("o") == "" || c.String("o") == "-"):
		return "", fault.New("usage", "--opening", "a file for the openings is required").
			WithHint("add --opening FILE, or write the record to a file with -o")
	case at == "":
		at = c.String("o") + attachment.Suffix
	}
	if _, err := os.Lstat(at); errors.Is(err, fs.ErrNotExist) {
		made = at
	}
	return made, attachment.AddOpenings(at, openings...)
}

func (n *newDraft) needsVehicle() bool {
	if len(n.subjects) > 0 {
		return false
	}
	_, err := n.def.SubjectsOf(n.draft.Body, n.draft.Author, "", n.campaign)
	return err != nil
}

// text validates and serialises the draft.
func (n *newDraft) text() (text string, err error) {
	n.draft.Subjects = n.subjects
	if len(n.subjects) == 0 {
		if n.draft.Subjects, err = n.def.SubjectsOf(n.draft.Body, n.draft.Author, n.vehicle, n.campaign); err != nil {
			return "", err
		}
	}
	return n.draft.Text()
}

// finalText serialises the draft with its commitments and attachments.
func (n *newDraft) finalText(openings []record.Opening) (string, error) {
	text, err := n.text()
	if err != nil {
		return "", err
	}
	if text, err = record.Commit(text, openings...); err != nil {
		return "", err
	}
	return attachTo(text, n.files)
}

// eventTime parses --time. A date without a time means midnight in the member's time zone.
func eventTime(s string, now time.Time, cl *cluster.Cluster, member string) (text, precision string, err error) {
	zone := command.MemberZone(cl, member)
	if s == "" {
		return record.FormatTime(now.In(zone)), "second", nil
	}
	if text, precision, err = importer.When(s, zone); err != nil {
		return "", "", fault.New("usage", "--time", err.Error())
	}
	return text, precision, nil
}
