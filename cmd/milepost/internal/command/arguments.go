package command

import (
	"fmt"

	"github.com/urfave/cli/v2"
)

// FindCommand returns the command with the given name or alias, or nil.
func FindCommand(cs []*cli.Command, name string) *cli.Command {
	for _, c := range cs {
		if c.HasName(name) {
			return c
		}
	}
	return nil
}

// Operands returns the command's arguments after checking their number. A negative max means no limit.
func Operands(c *cli.Context, min, max int, what string) ([]string, error) {
	args := c.Args().Slice()
	if len(args) < min || max >= 0 && len(args) > max {
		return nil, UsageError(fmt.Sprintf("%s takes %s", c.Command.HelpName, what))
	}
	return args, nil
}
