package reference

import (
	"bytes"
	"cmp"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/fault/codes"
)

// `milepost explain` describes every error code and every current or former log message. Its output contains no
// Markdown links, and it suggests a correction for a misspelt code.
func TestExplain(t *testing.T) {
	t.Parallel()
	explain := func(args ...string) (string, error) {
		var out bytes.Buffer
		app := &cli.App{Writer: &out, Commands: []*cli.Command{ExplainCommand()}}
		err := app.Run(append([]string{"milepost", "explain"}, args...))
		return out.String(), err
	}
	all, _ := explain()
	for _, s := range append(codes.Sections(), codes.Warnings()) {
		for _, c := range s.Codes {
			out, err := explain("[" + c.Name + "]")
			if err != nil || !strings.HasPrefix(out, c.Name+": ") || strings.Contains(out, "](") {
				t.Errorf("explain %s returned %v: %s", c.Name, err, out)
			}
			if !strings.Contains(all, "  "+c.Name+" ") {
				t.Errorf("the list lacks %s", c.Name)
			}
		}
	}
	for _, m := range LogMessages {
		for _, line := range []string{m.Text, cmp.Or(m.former, m.Text)} {
			out, err := explain(line)
			if err != nil || out != plain(m.Advice)+"\n" || strings.Contains(out, "](") {
				t.Errorf("explain %q returned %v: %s", line, err, out)
			}
		}
	}
	for wrong, hint := range map[string]string{"no_leaders": "did you mean no_leader?", "Key_From": "did you mean key_form?", "xyzzy": "milepost explain lists all"} {
		if _, err := explain(wrong); fault.Refused(err) || !strings.Contains(fault.Hint(err), hint) {
			t.Errorf("explain %s returned %v, want the hint %q", wrong, err, hint)
		}
	}
}
