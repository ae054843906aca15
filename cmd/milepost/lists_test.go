package main

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
)

// Repeatable flags preserve commas in free text, and split values that cannot contain commas.
func TestCommasInFlags(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"scan, page 1.pdf", "a.pdf"} {
		if err := os.WriteFile(filepath.Join(".", name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const vin, other = "VF1SAMPLE9E000001", "VF1SAMPLE9E000002"
	texts := func(c *cli.Context, flag string) []string { return c.StringSlice(flag) }
	for _, test := range []struct {
		command, flag string
		read          func(*cli.Context, string) []string
		given, want   []string
	}{
		{"record new", "personal", texts, []string{"address=12 High Street, flat=7"}, []string{"address=12 High Street, flat=7"}},
		{"record new", "ref", command.ListedWords, []string{"aa,bb", "cc"}, []string{"aa", "bb", "cc"}},
		{"record new", "subject", command.ListedWords, []string{"workshop/" + vin + ", vehicle/" + vin}, []string{"workshop/" + vin, "vehicle/" + vin}},
		{"record new", "attach", command.ListedFiles, []string{"invoice=scan, page 1.pdf"}, []string{"invoice=scan, page 1.pdf"}},
		{"record new", "attach", command.ListedFiles, []string{"invoice=a.pdf,photo=b.jpg"}, []string{"invoice=a.pdf", "photo=b.jpg"}},
		{"report", "attachment", command.ListedFiles, []string{"scan, page 1.pdf", "a.pdf,b.pdf"}, []string{"scan, page 1.pdf", "a.pdf", "b.pdf"}},
		{"record import", "vehicle", command.ListedVehicles, []string{"Bus 3, yard=" + vin + ",van=" + other}, []string{"Bus 3, yard=" + vin, "van=" + other}},
		{"record import", "vehicle", command.ListedVehicles, []string{vin + "," + other}, []string{vin, other}},
		{"record import", "vehicle", command.ListedVehicles, []string{"a=typo,b=" + vin}, []string{"a=typo", "b=" + vin}},
	} {
		var got []string
		app := newApp(nil, io.Discard, io.Discard)
		args := append([]string{"milepost"}, strings.Fields(test.command)...)
		eachCommand(app.Commands, func(c *cli.Command) {
			c.Action = func(c *cli.Context) error { got = test.read(c, test.flag); return nil }
		})
		for _, value := range test.given {
			args = append(args, "--"+test.flag, value)
		}
		if err := app.Run(args); err != nil {
			t.Fatalf("%q: %v", args, err)
		}
		if d := cmp.Diff(test.want, got); d != "" {
			t.Errorf("%s --%s %q was split incorrectly (-want +got):\n%s", test.command, test.flag, test.given, d)
		}
	}
}
