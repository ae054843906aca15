package command

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
)

// await runs a blocking read until it returns or ctx is cancelled. Signals do not interrupt the read, so its
// goroutine is abandoned on cancellation.
func await[T any](ctx context.Context, read func() (T, error)) (T, error) {
	type answer struct {
		text T
		err  error
	}
	given := make(chan answer, 1)
	go func() {
		text, err := read()
		given <- answer{text, err}
	}()
	select {
	case a := <-given:
		return a.text, a.err
	case <-ctx.Done():
		var none T
		return none, ctx.Err()
	}
}

// Keyboard returns a reader of the command's standard input that can be interrupted with Ctrl-C.
func Keyboard(c *cli.Context) io.Reader { return keyboard{c} }

type keyboard struct{ c *cli.Context }

func (k keyboard) Read(p []byte) (int, error) {
	own := make([]byte, len(p))
	n, err := await(k.c.Context, func() (int, error) { return k.c.App.Reader.Read(own) })
	if k.c.Context.Err() != nil {
		fmt.Fprintln(k.c.App.ErrWriter) // end the prompt's line
	}
	return copy(p, own[:n]), err
}

// Prompter prompts for values that were not given as flags.
type Prompter struct {
	c           *cli.Context
	in          *bufio.Reader
	out         io.Writer // receives prompts, separately from the command's output
	Interactive bool
}

// NewPrompter returns a prompter that is interactive in a terminal or with --ask.
func NewPrompter(c *cli.Context) *Prompter {
	return &Prompter{c: c, in: bufio.NewReader(Keyboard(c)), out: c.App.ErrWriter, Interactive: c.Bool("ask") ||
		IsTerminal(c.App.Reader)}
}

// PrintLine prints a message in interactive mode only.
func (p *Prompter) PrintLine(format string, args ...any) {
	if p.Interactive {
		fmt.Fprintf(p.out, format+"\n", args...)
	}
}

// Ask returns the flag's value, or prompts for a value if the flag is not set. An empty reply selects the default,
// def. In interactive mode, the prompt repeats until the value is valid. Otherwise a missing or invalid value is an
// error.
func (p *Prompter) Ask(flag, question, def string, check func(string) error) (string, error) {
	if p.c.IsSet(flag) {
		v := p.c.String(flag)
		err := check(v)
		if err == nil || !p.Interactive {
			return v, at(flag, err)
		}
		p.printError(err)
	} else if !p.Interactive {
		if def == "" {
			return "", fault.New("usage", "--"+flag, "missing value: "+strings.ToLower(question[:1])+question[1:]).
				WithHint("add --" + flag + ", or run the command in a terminal to be prompted")
		}
		return def, at(flag, check(def))
	}
	for {
		fmt.Fprint(p.out, question)
		if def != "" {
			fmt.Fprintf(p.out, " [%s]", def)
		}
		fmt.Fprint(p.out, ": ")
		line, err := p.in.ReadString('\n')
		v := strings.TrimSpace(line)
		if below, ok := strings.CutPrefix(v, "~/"); ok { // no shell expands ~ in prompt input
			if home, err := os.UserHomeDir(); err == nil {
				v = filepath.Join(home, below)
			}
		}
		if v == "" {
			v = def
		}
		switch {
		case p.c.Context.Err() != nil:
			return "", err
		case err != nil && line == "":
			fmt.Fprintln(p.out)
			return "", fault.New("usage", "--"+flag, "the input ended before a value was entered").
				WithHint("nothing was created; try again")
		case v == "":
			p.printError(fault.New("usage", "", "a value is required"))
		default:
			if err := check(v); err == nil {
				return v, nil
			} else {
				p.printError(err)
			}
		}
	}
}

func (p *Prompter) printError(err error) {
	fmt.Fprintf(p.out, "  Invalid value: %s\n", err)
	if h := fault.Hint(err); h != "" {
		fmt.Fprintf(p.out, "  (%s)\n", h)
	}
}

// at sets an error's location to the flag, unless it already has a location.
func at(flag string, err error) error {
	if e, ok := err.(*fault.Error); ok && e.Where == "" {
		e.Where = "--" + flag
	}
	return err
}
