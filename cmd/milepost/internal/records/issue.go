package records

import (
	"crypto/sha256"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/form"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// IssueReport prepares a report.issued record. Call the returned function to submit it once the report is written.
func IssueReport(c *cli.Context, r *verify.Report, data []byte) (func() error, error) {
	if !command.IsVehicle(r.Subject) {
		return nil, fault.New("usage", "--issue", "only a vehicle's report can be issued; this report is about "+r.Subject)
	}
	out, err := toSend(c)
	if err != nil {
		return nil, err
	}
	n := &newDraft{def: record.Lookup(rectype.ReportIssued), vehicle: r.Subject}
	text, err := out.draft(c, n, jcs.Make(
		jcs.Field{Name: "as_of", Value: jcs.Number(int64(r.Size - 1))}, // the seal is the last leaf
		jcs.Field{Name: "digest", Value: jcs.Text(fmt.Sprintf("%x", sha256.Sum256(data)))},
		jcs.Field{Name: "requester", Value: jcs.Text(c.String("issue"))}))
	if err != nil {
		return nil, form.Hint(n.def, err)
	}
	if n.draft.Origin != r.Origin {
		return nil, fault.New("usage", "--issue", "the file belongs to a different log from this cluster: "+record.LogName(r.Origin))
	}
	// Do not save the signed record, because -o specifies the file for the report.
	out.keep = ""
	return func() error { return out.send(c, n, text, nil) }, nil
}
