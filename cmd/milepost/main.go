// Command milepost runs a node, signs and submits records, creates proof files, verifies them offline and audits
// a ledger. It is a thin command-line layer over the other packages in this module.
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
	"github.com/milepost-log/milepost/node/client"
)

// Exit statuses shared by all commands. See exitDescriptions.
const (
	exitDone    = 0
	exitRefused = 1
	exitFailed  = 2
	exitThin    = 3
)

func main() {
	if err := adoptService(os.Args[1:]); err != nil {
		fmt.Fprintf(os.Stderr, "milepost: %s\n", err)
		os.Exit(exitFailed)
	}
	os.Exit(run(os.Args, os.Stdin, os.Stdout, os.Stderr))
}

func run(args []string, in io.Reader, out, errs io.Writer) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	// Restore default signal handling after the first signal, so that a second signal kills the process.
	context.AfterFunc(ctx, stop)
	output := &stdout{Writer: out}
	app := newApp(in, output, errs)
	if args[len(args)-1] == completing {
		complete(app, args[1:len(args)-1], out)
		return exitDone
	}
	if len(args) > 1 && args[1] == "help" { // treat "help COMMAND" as "COMMAND --help"
		args = append(append(args[:1:1], args[2:]...), "--help")
	}
	args, err := reorder(app, args)
	if err == nil {
		err = app.RunContext(ctx, args)
	}
	if output.err != nil && (err == nil || errors.Is(err, output.err)) {
		err = fault.New("file", "standard output", "write failed").Because(files.Bare(output.err))
	}
	if err == nil {
		return exitDone
	}
	if ctx.Err() != nil && (errors.Is(err, context.Cause(ctx)) || errors.Is(err, ctx.Err())) {
		err = fault.New("interrupted", "", "stopped: "+context.Cause(ctx).Error()).
			WithHint("records already sent may have been accepted; it is always safe to resend them")
	}
	var e *fault.Error
	switch {
	case errors.Is(err, errShown):
	case errors.As(err, &e):
		fmt.Fprintf(errs, "milepost: %s [%s]\n", err, fault.Code(err))
	default:
		fmt.Fprintf(errs, "milepost: %s\n", err)
	}
	if h := serviceAdvice(err); h != "" && !errors.Is(err, errShown) {
		fmt.Fprintf(errs, "  hint: %s\n", h)
	}
	if fault.Refused(err) {
		return exitRefused
	}
	if code := fault.Code(err); code == "no_reserve" || code == "monitor_degraded" {
		return exitThin
	}
	return exitFailed
}

// stdout remembers the first write error, so that commands need not check every write.
type stdout struct {
	io.Writer
	err error
}

func (o *stdout) Write(p []byte) (int, error) {
	if o.err != nil {
		return 0, o.err
	}
	n, err := o.Writer.Write(p)
	o.err = err
	return n, err
}

// errShown marks an error that the command has already printed.
var errShown = errors.New("shown")

// commands returns the top-level commands, grouped by task. The help lists the groups alphabetically.
func commands() []*cli.Command {
	return slices.Concat(
		category("Applications", demoCommand(), deskCommand(), webCommand()),
		category("Checking and sharing histories",
			historyCommand(), proveCommand(), verifyCommand(), reportCommand(), fleetCommand(), accessCommand(),
			backtestCommand()),
		category("Entering records",
			recordCommand(), outboxCommand(), caseCommand(), attachCommand(), documentCommand(), personalCommand()),
		category("Managing members and keys", memberCommand(), keyCommand(), policyCommand(), outsideCommand()),
		category("Operating a cluster",
			clusterCommand(), nodeCommand(), doctorCommand(), monitorCommand(), auditCommand(), benchCommand()),
		category("Reference and settings", explainCommand(), configCommand(), completionCommand(), manCommand()),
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
		DisableSliceFlagSeparator: true, // see lists.go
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
		return usage(what)
	}
	return fault.New("usage", "", what).WithHint("write durations as 90s, 30m or 720h, and numbers with digits only")
}

func usage(what string) error {
	return fault.New("usage", "", what).WithHint("run milepost COMMAND --help for usage")
}

// reorder moves a command's flags before its arguments. The cli library stops parsing flags at the first argument,
// so `verify file --policy p` would otherwise ignore the policy. Unknown flags are rejected, and everything after
// "--" is an argument.
func reorder(app *cli.App, args []string) ([]string, error) {
	path, rest := args[:1:1], args[1:]
	commands, flags := app.Commands, []cli.Flag{&cli.BoolFlag{Name: "version", Aliases: []string{"v"}}}
	for len(rest) > 0 {
		c := findCommand(commands, rest[0])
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
			return nil, usage(fmt.Sprintf("%s has no flag %s", strings.Join(path, " "), a))
		}
		options = append(options, a)
		if value && !inline {
			if i++; i == len(rest) {
				return nil, usage(fmt.Sprintf("flag %s needs a value", a))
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

func findCommand(cs []*cli.Command, name string) *cli.Command {
	for _, c := range cs {
		if c.HasName(name) {
			return c
		}
	}
	return nil
}

// operands returns the command's arguments after checking their number. A negative max means no limit.
func operands(c *cli.Context, min, max int, what string) ([]string, error) {
	args := c.Args().Slice()
	if len(args) < min || max >= 0 && len(args) > max {
		return nil, usage(fmt.Sprintf("%s takes %s", c.Command.HelpName, what))
	}
	return args, nil
}
