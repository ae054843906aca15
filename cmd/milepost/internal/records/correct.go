package records

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/form"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/fleet"
	"github.com/milepost-log/milepost/verify/judge"
)

const entryHelp = "ENTRY is a leaf hash or at least its first 8 digits (see `milepost history VIN --hashes`).\n"

const warningHelp = "An entry that warns buyers, such as a mileage or a write-off, changes only within 24 hours, " +
	"for an evident typing error,\nor after an arbitrator's decision. See docs/reference/corrections.md."

// entryFlags returns the flags of a command that submits a record about an earlier entry.
func entryFlags(more ...cli.Flag) []cli.Flag {
	flags := command.ClientFlags(command.OutFlag, command.KeyFlag, command.ActorFlag, command.JSONFlag,
		&cli.StringFlag{Name: "vehicle", Usage: "the `VIN`"})
	return slices.Concat(flags, more, attachFlags())
}

func correctionFlags(reason string, more ...cli.Flag) []cli.Flag {
	return entryFlags(append(more,
		&cli.StringFlag{Name: "reason", Value: reason, Usage: "the `CAUSE` of the error: " + choices(rectype.CorrectionWithdrawn, "reason")},
		&cli.BoolFlag{Name: "anyway", Usage: "log the correction even if it takes effect only after a decision"},
	)...)
}

func choices(recordType, field string) string { return record.Lookup(recordType).Field(field).Words() }

func withdrawCommand() *cli.Command {
	return &cli.Command{
		Name: "withdraw", Usage: "withdraw one of your entries about a vehicle", ArgsUsage: "ENTRY",
		Description: entryHelp + "The entry stays visible, but no longer counts.\n" + warningHelp,
		Flags:       correctionFlags("other"),
		Action: func(c *cli.Context) error {
			args, err := command.Operands(c, 1, 1, "the hash of an entry")
			if err != nil {
				return err
			}
			return correct(c, args[0], func(e *effective.Entry, _ *sending) (effective.Draft, error) {
				return e.Withdrawal(c.String("reason")), nil
			})
		},
	}
}

func amendCommand() *cli.Command {
	return &cli.Command{
		Name: "amend", Usage: "change fields or the date of one of your entries about a vehicle", ArgsUsage: "ENTRY [FIELD=VALUE...]",
		Description: entryHelp + "Give only the fields that change, such as value=48000, reading.value=46000 or lines[0].pay=warranty.\n" +
			"FIELD= removes a field. Both versions stay visible. Amending a withdrawn entry restores it.\n" + warningHelp,
		Flags: correctionFlags("entry_error", &cli.StringFlag{Name: "time", Usage: "the correct event `TIME` with offset, or a date"}),
		Action: func(c *cli.Context) error {
			args, err := command.Operands(c, 1, -1, "the hash of an entry, and the fields that change")
			if err != nil {
				return err
			}
			return correct(c, args[0], func(e *effective.Entry, out *sending) (effective.Draft, error) {
				return amendment(c, e, out, args[1:])
			})
		},
	}
}

// correct drafts a correction of an entry, and submits it unless it would have no effect.
func correct(c *cli.Context, hash string, draft func(*effective.Entry, *sending) (effective.Draft, error)) error {
	out, err := toSend(c)
	if err != nil {
		return err
	}
	n := &newDraft{}
	if err := n.askVehicle(c, terminal(c)); err != nil {
		return err
	}
	history, entry, err := out.findEntry(c, n.vehicle, hash)
	if err != nil {
		return err
	}
	if err := effective.MayCorrect(out.author, entry.Original); err != nil {
		return err
	}
	d, err := draft(entry, out)
	if err != nil {
		return err
	}
	if _, err := history.Try(out.author, d, command.Now()); err != nil {
		return err
	}
	n.def, n.subjects = record.Lookup(d.Type), []string{d.Subject}
	text, err := out.draftNow(c, n, d.Body)
	if err != nil {
		return err
	}
	// The node predicts the outcome, because the author may be unable to read the rest of the history.
	undecided := func(w client.Warning) bool { return w.Code == string(effective.NeedsDecision) }
	if !c.Bool("anyway") && slices.ContainsFunc(out.predict(c, text).Warnings, undecided) {
		return fault.New("needs_decision", "", "only an arbitrator's decision can change this entry now").
			WithHint("dispute it with `milepost record dispute`; or add --anyway to log the correction, and dispute that to have it confirmed")
	}
	return out.send(c, n, text, nil)
}

// draftNow returns the text of a record that is dated now, with the files of --attach.
func (out *sending) draftNow(c *cli.Context, n *newDraft, body jcs.Value) (text string, err error) {
	if n.draft, err = emptyDraft(c, out.cluster, n.def, out.author); err != nil {
		return "", err
	}
	// In `record amend`, --time is the time of the entry.
	if n.draft.EventTime, n.draft.Precision, err = eventTime("", command.Now(), out.cluster, out.author); err != nil {
		return "", err
	}
	if n.files, err = attach(c, n.draft.ID, command.ListedFiles(c, "attach")); err != nil {
		return "", err
	}
	n.draft.Body = body
	text, err = n.finalText(nil)
	return text, form.Hint(n.def, err)
}

// findEntry returns an entry and the effective history, as far as the author may read it.
func (out *sending) findEntry(c *cli.Context, vehicle, hash string) (*effective.History, *effective.Entry, error) {
	history, hashes, err := out.readHistory(c, vehicle)
	if err != nil {
		return nil, nil, err
	}
	if hash = strings.ToLower(hash); record.IsShortHash(hash) {
		if hash, err = record.WholeHash("ENTRY", hash, hashes); err != nil {
			return nil, nil, err
		}
	}
	entry := history.Entry(hash)
	if entry == nil {
		return nil, nil, fault.New("reference", "ENTRY", "no entry of "+vehicle+" that you may read has this hash").
			WithHint("`milepost history VIN --hashes` lists the entries")
	}
	return history, entry, nil
}

// readHistory returns a vehicle's effective history and its leaf hashes. A member without access gets its own records.
func (out *sending) readHistory(c *cli.Context, vehicle string) (*effective.History, []string, error) {
	h, err := out.session.Client.Vehicle(c.Context, vehicle, "")
	if fleet.MayRefuse(fault.Code(err)) {
		return out.ownHistory(c, vehicle)
	}
	if err != nil {
		return nil, nil, err
	}
	m, _, err := h.Answer.Mean(0)
	if err != nil {
		return nil, nil, err
	}
	var hashes []string
	for _, e := range h.Answer.Entries {
		hashes = append(hashes, e.LeafHash)
	}
	return m.Effective, hashes, nil
}

func (out *sending) ownHistory(c *cli.Context, vehicle string) (*effective.History, []string, error) {
	own, err := out.session.Client.Own(c.Context, strings.TrimPrefix(vehicle, "vehicle/"))
	if err != nil {
		return nil, nil, err
	}
	slices.SortFunc(own.Records, func(a, b client.OwnRecord) int { return cmp.Compare(a.Index, b.Index) })
	var in effective.Input
	var hashes []string
	for _, o := range own.Records {
		found, err := out.session.Client.Records(c.Context, o.LeafHash)
		if err != nil {
			return nil, nil, err
		}
		entry := judge.Entry{Index: o.Index, Time: o.Time, Hash: o.LeafHash, Record: found[0].Record}
		if hashes = append(hashes, o.LeafHash); entry.Record != nil && entry.Record.Subject("workshop") != "" {
			in.Workshop = append(in.Workshop, entry)
		} else {
			in.Vehicle = append(in.Vehicle, entry)
		}
	}
	return effective.Of(in), hashes, nil
}

// amendment applies FIELD=VALUE arguments and --time to the latest version of an entry.
func amendment(c *cli.Context, e *effective.Entry, out *sending, args []string) (d effective.Draft, err error) {
	latest := e.Latest()
	def, body, at := latest.Def, latest.Body, latest.EventTime
	if rectype.IsReading(def.Name) {
		def = record.Lookup(rectype.OdometerReading2) // it accepts every value
	}
	for _, arg := range args {
		if body, err = setField(def, body, arg); err != nil {
			return d, err
		}
	}
	if typed := c.String("time"); typed != "" {
		text, _, err := eventTime(typed, command.Now(), out.cluster, out.author)
		if err != nil {
			return d, err
		}
		if at, err = record.ParseTime(text); err != nil {
			return d, err
		}
	}
	return e.Amendment(c.String("reason"), def.Typed(body), at), nil
}

// setField sets or removes the field at a path such as lines[0].pay.
func setField(def *record.Type, body jcs.Value, arg string) (jcs.Value, error) {
	path, text, ok := strings.Cut(arg, "=")
	if !ok {
		return body, fault.New("usage", arg, "a field is given as NAME=VALUE")
	}
	place := form.Locate(def, "body."+path)
	if place == nil || place.Name() != path || !hasItems(body, path) {
		return body, fault.New("field", "body."+path, "the entry has no such field").
			WithHint("`milepost record types " + def.Name + "` lists the fields")
	}
	if text == "" {
		return place.Set(body, jcs.Value{}), nil
	}
	value, err := place.Field.Value(text)
	if err != nil {
		return body, fault.New(fault.Code(err), "body."+path, err.Error())
	}
	return place.Set(body, value), nil
}

// hasItems reports whether every list item on a path exists.
func hasItems(v jcs.Value, path string) bool {
	for part := range strings.SplitSeq(strings.ReplaceAll(path, "[", ".["), ".") {
		number, isItem := strings.CutPrefix(part, "[")
		if !isItem {
			v = v.Get(part)
			continue
		}
		i, err := strconv.Atoi(strings.TrimSuffix(number, "]"))
		if err != nil || i < 0 || i >= len(v.List) {
			return false
		}
		v = v.List[i]
	}
	return true
}
