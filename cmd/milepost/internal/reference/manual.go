package reference

import (
	"fmt"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
)

// ManCommand returns `milepost man`.
func ManCommand() *cli.Command {
	return &cli.Command{
		Name: "man", Usage: "print the manual page in roff format", Hidden: true,
		Description: "View the page with `milepost man | man -l -`, or write it to a file with `make man`.",
		Action: func(c *cli.Context) error {
			if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
				return err
			}
			_, err := fmt.Fprint(c.App.Writer, manual(c.App))
			return err
		},
	}
}

// manual renders the commands as a section 1 manual page using man(7) macros. The output is reproducible.
func manual(app *cli.App) string {
	var b strings.Builder
	fmt.Fprintf(&b, ".TH MILEPOST 1 \"\" \"milepost %s\" \"Milepost\"\n", app.Version)
	fmt.Fprintf(&b, ".SH NAME\nmilepost \\- %s\n", roff(app.Usage))
	b.WriteString(".SH SYNOPSIS\n.B milepost\nCOMMAND [FLAGS] [ARGUMENTS]\n.SH COMMANDS\n")
	for _, c := range app.Commands {
		manualOf(&b, "milepost", c)
	}
	b.WriteString(".SH EXIT STATUS\n")
	for status, means := range command.ExitDescriptions {
		fmt.Fprintf(&b, ".TP\n.B %d\n%s\n", status, roff(means))
	}
	b.WriteString(".SH ENVIRONMENT\n")
	for _, s := range command.Settings {
		instead := command.PassphraseDescription
		if s.Flag != "" {
			instead = "same as --" + s.Flag
		}
		fmt.Fprintf(&b, ".TP\n.B %s\n%s\n", roff(s.Env), roff(instead))
	}
	b.WriteString(".SH SEE ALSO\nThe manual, starting with docs/README.md in the source or in /usr/share/doc/milepost.\n")
	return b.String()
}

func manualOf(b *strings.Builder, path string, c *cli.Command) {
	if c.Hidden {
		return
	}
	path += " " + c.Name
	fmt.Fprintf(b, ".SS %s\n%s.\n", roff(strings.TrimSpace(path+" "+c.ArgsUsage)), roff(c.Usage))
	if c.Description != "" {
		fmt.Fprintf(b, ".PP\n.nf\n%s\n.fi\n", roff(c.Description))
	}
	for _, f := range c.Flags {
		d, ok := f.(cli.DocGenerationFlag)
		if !ok {
			continue
		}
		var names []string
		for _, n := range f.Names() {
			if len(n) == 1 {
				names = append(names, "-"+n)
			} else {
				names = append(names, "--"+n)
			}
		}
		fmt.Fprintf(b, ".TP\n.B %s\n%s\n", roff(strings.Join(names, ", ")), roff(strings.ReplaceAll(d.GetUsage(), "`", "")))
	}
	for _, sub := range c.Subcommands {
		manualOf(b, path, sub)
	}
}

// roff escapes backslashes, hyphens, and full stops or quotes at the start of a line.
func roff(s string) string {
	s = strings.NewReplacer(`\`, `\e`, "-", `\-`).Replace(s)
	lines := strings.Split(s, "\n")
	for i, l := range lines {
		if strings.HasPrefix(l, ".") || strings.HasPrefix(l, "'") {
			lines[i] = `\&` + l
		}
	}
	return strings.Join(lines, "\n")
}
