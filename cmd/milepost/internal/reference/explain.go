package reference

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/urfave/cli/v2"
	"github.com/xrash/smetrics"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/fault/codes"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
)

// ExplainCommand returns `milepost explain`.
func ExplainCommand() *cli.Command {
	return &cli.Command{
		Name: "explain", Usage: "explain an error code, warning code or node log message", ArgsUsage: "[CODE|LINE]",
		Description: "Codes appear in square brackets after errors and warnings. Omit the argument to list all codes.",
		Action: func(c *cli.Context) error {
			args, err := command.Operands(c, 0, 1, "one error code, or one log message in quotation marks")
			if err != nil {
				return err
			}
			if len(args) == 0 {
				for _, s := range append(codes.Sections(), codes.Warnings()) {
					fmt.Fprintf(c.App.Writer, "%s\n", s.Title)
					for _, code := range s.Codes {
						fmt.Fprintf(c.App.Writer, "  %-20s %s\n", code.Name, plain(code.Means))
					}
				}
				return nil
			}
			name := strings.Trim(args[0], "[]")
			if message, ok := FindLogMessage(name); ok {
				_, err := fmt.Fprintln(c.App.Writer, plain(message.Advice))
				return err
			}
			code, ok := codes.Find(name)
			if !ok {
				hint := "milepost explain lists all codes"
				if near := nearestCode(name); near != "" {
					hint = "did you mean " + near + "?"
				}
				return fault.New("usage", "", fmt.Sprintf("unknown error code %q", name)).WithHint(hint)
			}
			fmt.Fprintf(c.App.Writer, "%s: %s\n", code.Name, plain(code.Means))
			if code.Do != "" {
				fmt.Fprintf(c.App.Writer, "  what to do: %s\n", plain(code.Do))
			}
			for _, status := range code.Exits {
				fmt.Fprintf(c.App.Writer, "  exit status %d: %s\n", status, command.ExitDescriptions[status])
			}
			if code.HTTP != 0 {
				fmt.Fprintf(c.App.Writer, "  HTTP status: %d\n", code.HTTP)
			}
			return nil
		},
	}
}

var docLink = regexp.MustCompile(`\[([^]]+)\]\(([^)]+)\)`)

// plain replaces Markdown links with page paths, for display in a terminal.
func plain(s string) string {
	return docLink.ReplaceAllStringFunc(s, func(link string) string {
		m := docLink.FindStringSubmatch(link)
		if strings.HasSuffix(m[2], "/"+m[1]) {
			return "docs/" + m[2]
		}
		return m[1] + " (docs/" + m[2] + ")"
	})
}

// nearestCode returns the known code most similar to name, or "" if no code is close.
func nearestCode(name string) string {
	near, best := "", 0.85
	for _, s := range append(codes.Sections(), codes.Warnings()) {
		for _, c := range s.Codes {
			if like := smetrics.JaroWinkler(strings.ToLower(name), c.Name, 0.7, 4); like > best {
				near, best = c.Name, like
			}
		}
	}
	return near
}
