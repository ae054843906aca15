package command

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/schollz/progressbar/v3"
	"github.com/urfave/cli/v2"
	"golang.org/x/term"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

// Write writes data to path, or to standard output if path is empty or "-".
func Write(c *cli.Context, path string, data []byte) error {
	if path == "" || path == "-" {
		_, err := c.App.Writer.Write(data)
		return err
	}
	return files.Write(path, data, 0o644)
}

// IsTerminal reports whether an input or output stream is a terminal.
func IsTerminal(stream any) bool {
	if o, ok := stream.(*Output); ok {
		stream = o.Writer
	}
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// ProgressBar returns a progress callback, which is nil unless stderr is a terminal. The caller must always call
// the second result to remove the progress bar.
func ProgressBar(c *cli.Context) (progress func(doing string, done, total uint64), end func()) {
	if !IsTerminal(c.App.ErrWriter) || c.Bool("json") {
		return nil, func() {}
	}
	b := progressbar.NewOptions64(-1, progressbar.OptionSetWriter(c.App.ErrWriter), progressbar.OptionClearOnFinish())
	return func(doing string, done, total uint64) {
		b.Describe(doing)
		b.ChangeMax64(int64(total))
		b.Set64(int64(done))
	}, func() { b.Finish() }
}

// FixedActivity adapts a progress callback so that it always reports the same activity. The callback may be nil.
func FixedActivity(progress func(string, uint64, uint64), doing string) func(done, total uint64) {
	if progress == nil {
		return nil
	}
	return func(done, total uint64) { progress(doing, done, total) }
}

// Output remembers the first write error, so that commands need not check every write.
type Output struct {
	io.Writer
	Err error
}

func (o *Output) Write(p []byte) (int, error) {
	if o.Err != nil {
		return 0, o.Err
	}
	n, err := o.Writer.Write(p)
	o.Err = err
	return n, err
}

// PrintAnswers prints the result for each submitted record, labelled with its entry in names. It returns a refusal
// if any record was rejected.
func PrintAnswers(c *cli.Context, ans *client.SubmitAnswer, names []string) error {
	return PrintEach(c, ans, names, Refusals(ans), "refused", func(i int, name string) {
		r := ans.Records[i]
		word := map[string]string{"accepted": "acknowledged", "present": "already on the log"}[r.Status]
		fmt.Fprintf(c.App.Writer, "%s: %s, log index %d, leaf hash %s\n", name, word, *r.Index, r.LeafHash)
		for _, g := range r.Ended {
			whom := cmp.Or(g.Member, "anyone with the link")
			fmt.Fprintf(c.App.Writer, "  the change of owner ended grant %s, which let %s read the history for %s\n",
				record.ShortHash(g.Hash), whom, strings.ReplaceAll(g.Purpose, "_", " "))
		}
	})
}

// Refusals returns each record's error from a response, with nil for accepted records.
func Refusals(ans *client.SubmitAnswer) []*client.ErrorBody {
	errs := make([]*client.ErrorBody, len(ans.Records))
	for i, r := range ans.Records {
		errs[i] = r.Error
	}
	return errs
}

// PrintEach prints a batch response, either as JSON or record by record. It prints rejections itself and passes the
// other records to the callback. It returns an error if any record was rejected.
func PrintEach(c *cli.Context, ans any, names []string, errs []*client.ErrorBody, refused string,
	good func(i int, name string)) error {
	asJSON := c.Bool("json")
	if asJSON {
		if err := json.NewEncoder(c.App.Writer).Encode(ans); err != nil {
			return err
		}
	}
	var status error
	for i, e := range errs {
		if e != nil {
			status = fault.Refuse(ErrShown)
		}
		switch {
		case asJSON:
		case e == nil:
			good(i, names[i])
		default:
			fmt.Fprintf(c.App.Writer, "%s: %s: %s [%s]\n", names[i], refused, e.Error, e.Code)
			if e.Hint != "" {
				fmt.Fprintf(c.App.Writer, "  hint: %s\n", e.Hint)
			}
		}
	}
	return status
}
