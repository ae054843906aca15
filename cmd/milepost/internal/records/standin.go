package records

import (
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/form"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// readingVersion selects the version of odometer.reading that the given value needs, unless the arguments name a version.
func readingVersion(c *cli.Context, def *record.Type, args []string) *record.Type {
	if def.Name != rectype.OdometerReading || strings.Contains(args[0], "/") {
		return def
	}
	wide := record.Lookup(rectype.OdometerReading2)
	body, err := bodyOf(c, wide)
	if err == nil {
		body, err = form.Fields(wide, body, args[1:])
	}
	if err != nil {
		return def // the caller parses the fields again and reports the error
	}
	return record.Lookup(recbody.ReadingType(body))
}

// addStandIns submits a stand-in for each reading of version 2 that a record cites, and returns the record's new text.
// It submits nothing if the node would refuse the record anyway.
func (out *sending) addStandIns(c *cli.Context, n *newDraft, text string, openings []record.Opening) (string, error) {
	fields := effective.CitedReadings(n.def, n.draft.Body)
	// Fetching a record counts as a read, so do it only if the node objects to a reference.
	if len(fields) == 0 || out.session == nil || errorCode(out.predict(c, text)) != "reference" {
		return text, nil
	}
	var texts []string
	for _, field := range fields {
		cited, err := out.session.Client.Records(c.Context, n.draft.Body.Get(field).Str)
		if err != nil || cited[0].Record == nil || cited[0].Record.Type != rectype.OdometerReading2 {
			continue // the submission reports a wrong reference
		}
		standIn, hash, err := out.standIn(c, cited[0].Record)
		if err != nil {
			return "", err
		}
		texts, n.draft.Body = append(texts, standIn), n.draft.Body.With(field, jcs.Text(hash))
	}
	if len(texts) == 0 {
		return text, nil
	}
	text, err := n.finalText(openings)
	if err != nil {
		return "", err
	}
	if refusal := out.predict(c, append(texts, text)...).Error; refusal != nil {
		return "", fault.Refuse(fault.New(refusal.Code, "", refusal.Error).WithHint(refusal.Hint))
	}
	notes, err := out.signAll(texts)
	if err != nil {
		return "", err
	}
	_, err = out.session.Client.SubmitAgain(c.Context, notes...)
	return text, err
}

// standIn returns the text and the future leaf hash of a stand-in for a reading.
func (out *sending) standIn(c *cli.Context, reading *record.Record) (text, hash string, err error) {
	d, err := emptyDraft(c, out.cluster, record.Lookup(rectype.OdometerReading), out.author)
	if err != nil {
		return "", "", err
	}
	d.Subjects = reading.Subjects
	if text, err = effective.StandIn(d, reading.Body, verify.Hex(reading.Hash)).Text(); err != nil {
		return "", "", err
	}
	note, err := record.Sign(text, out.signer)
	return text, verify.Hex(verify.LeafHash(note)), err
}

func (out *sending) signAll(texts []string) (notes [][]byte, err error) {
	for _, text := range texts {
		note, err := record.Sign(text, out.signer)
		if err != nil {
			return nil, err
		}
		notes = append(notes, note)
	}
	return notes, nil
}

// predict returns the node's prediction for the last of several records. It is empty if there is none; the submission
// then reports the cause.
func (out *sending) predict(c *cli.Context, texts ...string) client.CheckedRecord {
	notes, err := out.signAll(texts)
	if err != nil {
		return client.CheckedRecord{}
	}
	answer, err := out.session.Client.Check(c.Context, notes...)
	if err != nil || len(answer.Records) != len(notes) {
		return client.CheckedRecord{}
	}
	return answer.Records[len(notes)-1]
}

func errorCode(r client.CheckedRecord) string {
	if r.Error == nil {
		return ""
	}
	return r.Error.Code
}
