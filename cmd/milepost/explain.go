package main

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/urfave/cli/v2"
	"github.com/xrash/smetrics"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/fault/codes"
)

// exitMeans says what the exit statuses mean, each at its place.
var exitMeans = []string{
	exitDone:    "done; verified",
	exitRefused: "the answer is no: not verified, refused, found wrong, or a node stopped by itself",
	exitFailed:  "it could not be run: usage, files, keys, network",
	exitThin:    "from cluster status --check alone: records can be written, and the next failure may end that",
}

func explainCommand() *cli.Command {
	return &cli.Command{
		Name: "explain", Usage: "say what the code of an error or a warning, or a line of a node's log, means and what to do", ArgsUsage: "[CODE|LINE]",
		Description: "The code stands in square brackets behind an error or a warning. Without an argument all codes are listed.",
		Action: func(c *cli.Context) error {
			args, err := operands(c, 0, 1, "one code, as it stands in square brackets behind an error, or one line of a log in quotation marks")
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
			if message, ok := findLogMessage(name); ok {
				_, err := fmt.Fprintln(c.App.Writer, plain(message.advice))
				return err
			}
			code, ok := codes.Find(name)
			if !ok {
				hint := "milepost explain lists all"
				if near := nearestCode(name); near != "" {
					hint = "did you mean " + near + "?"
				}
				return fault.New("usage", "", fmt.Sprintf("there is no error code %q", name)).WithHint(hint)
			}
			fmt.Fprintf(c.App.Writer, "%s: %s\n", code.Name, plain(code.Means))
			if code.Do != "" {
				fmt.Fprintf(c.App.Writer, "  what to do: %s\n", plain(code.Do))
			}
			for _, status := range code.Exits {
				fmt.Fprintf(c.App.Writer, "  exit status %d: %s\n", status, exitMeans[status])
			}
			if code.HTTP != 0 {
				fmt.Fprintf(c.App.Writer, "  HTTP status of a node: %d\n", code.HTTP)
			}
			return nil
		},
	}
}

var docLink = regexp.MustCompile(`\[([^]]+)\]\(([^)]+)\)`)

// plain is Markdown for a terminal: a link names its page.
func plain(s string) string {
	return docLink.ReplaceAllStringFunc(s, func(link string) string {
		m := docLink.FindStringSubmatch(link)
		if m[1] == m[2] {
			return "docs/" + m[2]
		}
		return m[1] + " (docs/" + m[2] + ")"
	})
}

// nearestCode is the code that an unknown one was probably meant to be, "" if
// none is near.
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
