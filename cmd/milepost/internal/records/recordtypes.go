package records

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/record"
)

func recordTypesCommand() *cli.Command {
	return &cli.Command{
		Name: "types", Usage: "list the record types, or the fields of one type", ArgsUsage: "[TYPE]",
		Action: showTypes,
	}
}

func recordExampleCommand() *cli.Command {
	return &cli.Command{
		Name: "example", Usage: "print an example JSON body for `milepost record new --body`", ArgsUsage: "TYPE",
		Action: func(c *cli.Context) error {
			return printType(c, func(t *record.Type) ([]byte, error) { return indented([]byte(t.Example)) })
		},
	}
}

func recordSchemaCommand() *cli.Command {
	return &cli.Command{
		Name: "schema", Usage: "print the JSON Schema of a type", ArgsUsage: "TYPE",
		Action: func(c *cli.Context) error {
			return printType(c, func(t *record.Type) ([]byte, error) { return indented(t.Schema().Bytes()) })
		},
	}
}

func recordDocsCommand() *cli.Command {
	return &cli.Command{
		Name: "docs", Usage: "print the record type reference, docs/reference/records.md", Hidden: true,
		Action: func(c *cli.Context) error {
			if _, err := command.Operands(c, 0, 0, "no arguments"); err != nil {
				return err
			}
			_, err := c.App.Writer.Write(record.Docs())
			return err
		},
	}
}

func printType(c *cli.Context, print func(*record.Type) ([]byte, error)) error {
	args, err := command.Operands(c, 1, 1, "one type")
	if err != nil {
		return err
	}
	t, err := record.NamedType(args[0])
	if err != nil {
		return err
	}
	out, err := print(t)
	if err == nil {
		_, err = c.App.Writer.Write(out)
	}
	return err
}

func indented(data []byte) ([]byte, error) {
	var b bytes.Buffer
	err := json.Indent(&b, data, "", "  ")
	b.WriteByte('\n')
	return b.Bytes(), err
}

func showTypes(c *cli.Context) error {
	args, err := command.Operands(c, 0, 1, "at most one type")
	if err != nil {
		return err
	}
	if len(args) == 1 {
		return printType(c, func(t *record.Type) ([]byte, error) { return describeType(t), nil })
	}
	w := tabwriter.NewWriter(c.App.Writer, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "TYPE\tWHAT IT RECORDS\tHISTORY\tWRITTEN BY\tREAD\tHOW SOON")
	for _, t := range record.Types() {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\n", t.Name, t.Sentence, t.SubjectWords(), strings.Join(t.Writers, " "),
			strings.Join(t.ReadClasses(), " "), t.Fresh)
	}
	fmt.Fprintln(w, "\nREAD is the class of permitted readers: "+record.ReadClassWords())
	return w.Flush()
}

// describeType returns a human-readable description of a type and its fields.
func describeType(t *record.Type) []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, "%s: %s\n\n", t.Name, t.Sentence)
	fmt.Fprintf(&b, "history     %s\nwritten by  %s\nread by     %s\nhow soon    %s\n\n",
		t.SubjectWords(), strings.Join(t.Writers, " "), t.Readers(), t.Fresh)
	for _, f := range t.Fields() {
		optional := ""
		if f.Optional {
			optional = " (optional)"
		}
		fmt.Fprintf(&b, "%s%s: %s\n    %s\n", f.At, optional, f.Means, f.Words)
	}
	if t.Demands != "" {
		fmt.Fprintf(&b, "\n%s\n", t.Demands)
	}
	return b.Bytes()
}
