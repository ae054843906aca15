// Command milepost runs a node, signs and submits records, creates proof files, verifies them offline and audits
// a ledger. It is a thin command-line layer over the other packages in this module. Each group of commands has a
// package under internal.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/cmd/milepost/internal/apps"
	"github.com/milepost-log/milepost/cmd/milepost/internal/clusters"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/cmd/milepost/internal/histories"
	"github.com/milepost-log/milepost/cmd/milepost/internal/members"
	"github.com/milepost-log/milepost/cmd/milepost/internal/nodes"
	"github.com/milepost-log/milepost/cmd/milepost/internal/records"
	"github.com/milepost-log/milepost/cmd/milepost/internal/reference"
	"github.com/milepost-log/milepost/node/client"
)

func main() {
	if err := command.AdoptService(os.Args[1:]); err != nil {
		fmt.Fprintf(os.Stderr, "milepost: %s\n", err)
		os.Exit(command.ExitFailed)
	}
	os.Exit(run(os.Args, os.Stdin, os.Stdout, os.Stderr))
}

func run(args []string, in io.Reader, out, errs io.Writer) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	// Restore default signal handling after the first signal, so that a second signal kills the process.
	context.AfterFunc(ctx, stop)
	output := &command.Output{Writer: out}
	app := newApp(in, output, errs)
	if args[len(args)-1] == reference.Completing {
		reference.Complete(app, args[1:len(args)-1], out)
		return command.ExitDone
	}
	if len(args) > 1 && args[1] == "help" { // treat "help COMMAND" as "COMMAND --help"
		args = append(append(args[:1:1], args[2:]...), "--help")
	}
	args, err := reorder(app, args)
	if err == nil {
		err = app.RunContext(ctx, args)
	}
	if output.Err != nil && (err == nil || errors.Is(err, output.Err)) {
		err = fault.New("file", "standard output", "write failed").Because(files.Bare(output.Err))
	}
	if err == nil {
		return command.ExitDone
	}
	if ctx.Err() != nil && (errors.Is(err, context.Cause(ctx)) || errors.Is(err, ctx.Err())) {
		err = fault.New("interrupted", "", "stopped: "+context.Cause(ctx).Error()).
			WithHint("records already sent may have been accepted; it is always safe to resend them")
	}
	var e *fault.Error
	switch {
	case errors.Is(err, command.ErrShown):
	case errors.As(err, &e):
		fmt.Fprintf(errs, "milepost: %s [%s]\n", err, fault.Code(err))
	default:
		fmt.Fprintf(errs, "milepost: %s\n", err)
	}
	if h := command.ServiceAdvice(err); h != "" && !errors.Is(err, command.ErrShown) {
		fmt.Fprintf(errs, "  hint: %s\n", h)
	}
	if fault.Refused(err) {
		return command.ExitRefused
	}
	if code := fault.Code(err); code == "no_reserve" || code == "monitor_degraded" {
		return command.ExitThin
	}
	return command.ExitFailed
}

// commands returns the top-level commands, grouped by task. The help lists the groups alphabetically.
func commands() []*cli.Command {
	return slices.Concat(
		category("Applications", apps.DemoCommand(), apps.DeskCommand(), apps.WebCommand()),
		category("Checking and sharing histories",
			histories.HistoryCommand(), histories.ProveCommand(), histories.VerifyCommand(), histories.ReportCommand(),
			histories.FleetCommand(), records.AccessCommand(), histories.BacktestCommand()),
		category("Entering records",
			records.RecordCommand(), records.OutboxCommand(), records.CaseCommand(), records.AttachCommand(),
			records.DocumentCommand(), records.PersonalCommand()),
		category("Managing members and keys",
			members.MemberCommand(), members.KeyCommand(), members.PolicyCommand(), members.OutsideCommand()),
		category("Operating a cluster",
			clusters.ClusterCommand(), nodes.NodeCommand(), nodes.DoctorCommand(apps.ExamineDesks),
			clusters.MonitorCommand(),
			nodes.AuditCommand(), nodes.BenchCommand()),
		category("Reference and settings",
			reference.ExplainCommand(), reference.ConfigCommand(), reference.CompletionCommand(), reference.ManCommand()),
	)
}

func category(title string, commands ...*cli.Command) []*cli.Command {
	for _, c := range commands {
		c.Category = title
	}
	return commands
}

func newApp(in io.Reader, out, errs io.Writer) *cli.App {
	app := &cli.App{
		Name: "milepost", Usage: "a permissioned, append-only audit log for vehicle histories",
		Version: client.Build(), Reader: in, Writer: out, ErrWriter: errs, HideHelpCommand: true, Suggest: false,
		DisableSliceFlagSeparator: true, // see command.ListedWords
		ExitErrHandler:            func(*cli.Context, error) {},
		OnUsageError:              flagError,
		Commands:                  commands(),
		Action: func(c *cli.Context) error {
			if c.Args().Present() {
				return fault.New("usage", "", fmt.Sprintf("unknown command %q", c.Args().First())).
					WithHint("run milepost --help to list the commands")
			}
			return cli.ShowAppHelp(c)
		},
	}
	eachCommand(app.Commands, func(c *cli.Command) {
		c.OnUsageError = flagError
		c.HideHelpCommand = true
		if len(c.Subcommands) > 0 && c.Action == nil {
			c.Action = func(ctx *cli.Context) error {
				if ctx.Args().Present() {
					return fault.New("usage", "",
						fmt.Sprintf("unknown command %q under %s", ctx.Args().First(), ctx.Command.Name)).
						WithHint(ctx.Command.HelpName + " --help lists the subcommands")
				}
				return cli.ShowSubcommandHelp(ctx)
			}
		}
	})
	return app
}

func eachCommand(cs []*cli.Command, fn func(*cli.Command)) {
	for _, c := range cs {
		fn(c)
		eachCommand(c.Subcommands, fn)
	}
}

// flagError converts a flag parsing error to a usage error.
func flagError(_ *cli.Context, err error, _ bool) error {
	what, ok := strings.CutSuffix(err.Error(), ": parse error")
	if !ok {
		return command.UsageError(what)
	}
	return fault.New("usage", "", what).WithHint("write durations as 90s, 30m or 720h, and numbers with digits only")
}

// reorder moves a command's flags before its arguments. The cli library stops parsing flags at the first argument,
// so `verify file --policy p` would otherwise ignore the policy. Unknown flags are rejected, and everything after
// "--" is an argument.
func reorder(app *cli.App, args []string) ([]string, error) {
	path, rest := args[:1:1], args[1:]
	commands, flags := app.Commands, []cli.Flag{&cli.BoolFlag{Name: "version", Aliases: []string{"v"}}}
	for len(rest) > 0 {
		c := command.FindCommand(commands, rest[0])
		if c == nil {
			break
		}
		path, rest = append(path, rest[0]), rest[1:]
		commands, flags = c.Subcommands, c.Flags
	}
	takes := map[string]bool{"help": false, "h": false}
	for _, f := range flags {
		_, isBool := f.(*cli.BoolFlag)
		for _, name := range f.Names() {
			takes[name] = !isBool
		}
	}
	var options, operands []string
	for i := 0; i < len(rest); i++ {
		a := rest[i]
		if a == "--" {
			operands = append(operands, rest[i+1:]...)
			break
		}
		if len(a) < 2 || a[0] != '-' {
			operands = append(operands, a)
			continue
		}
		name, _, inline := strings.Cut(strings.TrimLeft(a, "-"), "=")
		value, known := takes[name]
		if !known {
			return nil, command.UsageError(fmt.Sprintf("%s has no flag %s", strings.Join(path, " "), a))
		}
		options = append(options, a)
		if value && !inline {
			if i++; i == len(rest) {
				return nil, command.UsageError(fmt.Sprintf("flag %s needs a value", a))
			}
			options = append(options, rest[i])
		}
	}
	out := append(path, options...)
	if len(operands) > 0 {
		out = append(append(out, "--"), operands...)
	}
	return out, nil
}
