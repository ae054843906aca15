package records

import (
	"bytes"
	"flag"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/node/client"
)

// If a node cannot provide warnings, submission continues silently.
func TestWarningsNeverBlock(t *testing.T) {
	t.Parallel()
	var out, errs bytes.Buffer
	c := cli.NewContext(&cli.App{Writer: &out, ErrWriter: &errs}, flag.NewFlagSet("submit", flag.ContinueOnError), nil)
	c.Context = t.Context()
	nobody := client.NewClient("127.0.0.1:1", strings.Repeat("0", 64), nil, nil)
	defer nobody.Close()
	warn(c, nobody, [][]byte{[]byte("a record")}, []string{"a.record"})
	if out.Len()+errs.Len() != 0 {
		t.Errorf("unexpected output: %q %q", out.String(), errs.String())
	}
}
