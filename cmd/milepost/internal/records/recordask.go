package records

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/form"
	"github.com/milepost-log/milepost/record/jcs"
)

// asker prompts for missing record fields. A nil asker is non-interactive and treats missing values as errors.
type asker struct {
	in  *bufio.Reader
	out io.Writer
}

// terminal returns an asker if standard input is a terminal, and nil otherwise.
func terminal(c *cli.Context) *asker {
	if !command.IsTerminal(c.App.Reader) {
		return nil
	}
	return &asker{bufio.NewReader(command.Keyboard(c)), c.App.ErrWriter}
}

// line prompts for one line. It returns io.ErrUnexpectedEOF at the end of the input.
func (a *asker) line(prompt string) (string, error) {
	fmt.Fprintf(a.out, "%s: ", prompt)
	s, err := a.in.ReadString('\n')
	s = strings.TrimSpace(s)
	if err == io.EOF && s == "" {
		return "", io.ErrUnexpectedEOF
	}
	if err == io.EOF {
		err = nil
	}
	return s, err
}

// yes asks a yes/no question that defaults to no. A nil asker returns true.
func (a *asker) yes(question string) bool {
	if a == nil {
		return true
	}
	s, _ := a.line(question + " [y/N]")
	return strings.HasPrefix(strings.ToLower(s), "y")
}

// flag returns the given flag value, or prompts if it is empty.
func (a *asker) flag(given, flag, question string) (string, error) {
	if given != "" {
		return given, nil
	}
	what, more, _ := strings.Cut(question, "? ")
	missing := fault.New("usage", flag, what+"?").WithHint("add " + flag + " VALUE. " + more)
	if a == nil {
		return "", missing
	}
	fmt.Fprintln(a.out, question)
	for {
		s, err := a.line(strings.TrimLeft(flag, "-"))
		switch {
		case errors.Is(err, io.ErrUnexpectedEOF):
			return "", missing
		case err != nil:
			return "", err
		case s != "":
			return s, nil
		}
	}
}

// complete prompts for each missing or invalid field until the draft is valid, and returns the draft's text.
func (n *newDraft) complete(a *asker) (string, error) {
	if err := n.begin(a); err != nil {
		return "", err
	}
	for asked, offered := false, false; ; {
		text, err := n.text()
		switch {
		case err == nil && (!asked || offered):
			return text, nil
		case err == nil:
			offered = true
			if err := n.askMore(a); err != nil {
				return "", err
			}
			continue
		}
		p := form.Locate(n.def, form.Where(err))
		if a == nil || p == nil {
			return "", form.Hint(n.def, err)
		}
		if askErr := n.ask(a, p, err); errors.Is(askErr, io.ErrUnexpectedEOF) {
			return "", form.Hint(n.def, err)
		} else if askErr != nil {
			return "", askErr
		}
		asked = true
	}
}

// ask prompts for one field, showing its validation error, if any.
func (n *newDraft) ask(a *asker, p *form.Place, fieldErr error) error {
	missing := fieldErr != nil && strings.Contains(fieldErr.Error(), record.Missing)
	if fieldErr != nil && !missing {
		fmt.Fprintf(a.out, "  %v\n", fieldErr)
		if h := fault.Hint(fieldErr); h != "" {
			fmt.Fprintf(a.out, "  %s\n", h)
		}
	}
	fmt.Fprintf(a.out, "%s: %s\n", p.Name(), p.Field.Means)
	// A field that is normally optional cannot be skipped if validation has reported it as missing.
	parts, optional := p.Parts(), p.Field.Optional && !missing
	likely := n.offer(a, p)
	switch {
	case likely != "" || len(n.choices) > 0:
	case form.IsWork(p.Field):
		fmt.Fprintln(a.out,
			"  WORK: FAULT, such as cooling: loses coolant; or type JSON, or press Enter to fill in each part")
	case parts.Kind != 0:
		fmt.Fprintln(a.out, "  type JSON, or press Enter to fill in each part")
	case optional:
		fmt.Fprintln(a.out, "  press Enter to skip")
	}
	for {
		s, err := a.line(p.Name())
		if err != nil {
			return err
		}
		if done, err := n.other(s); done {
			return nil
		} else if err != nil {
			fmt.Fprintf(a.out, "  %v\n", err)
			continue
		}
		if s == "" {
			s = likely
		}
		if s, err = n.expandHash(p.Field, s); err != nil {
			fmt.Fprintf(a.out, "  %v\n", err)
			continue
		}
		switch {
		case s != "" && form.IsWork(p.Field) && !strings.HasPrefix(s, "["):
			return n.askWork(a, p, s)
		case s == "" && parts.Kind != 0:
			n.draft.Body = p.Set(n.draft.Body, parts)
			return nil
		case s == "" && optional:
			n.draft.Body = p.Set(n.draft.Body, jcs.Value{})
			return nil
		case s == "":
			continue
		}
		v, err := p.Field.Value(s)
		if err == nil {
			n.draft.Body = n.def.Typed(p.Set(n.draft.Body, v))
			return nil
		}
		fmt.Fprintf(a.out, "  %v\n", err)
	}
}

// other handles input of the form FIELD=VALUE, which sets any body field regardless of the current prompt.
func (n *newDraft) other(s string) (bool, error) {
	name, text, ok := strings.Cut(s, "=")
	if !ok || n.def.Field(name) == nil {
		return false, nil
	}
	if text == "" {
		n.draft.Body = n.draft.Body.With(name, jcs.Value{})
		return true, nil
	}
	v, err := n.def.Value(name, text)
	if err == nil {
		n.draft.Body = n.draft.Body.With(name, v)
	}
	return err == nil, err
}

// askMore prompts for optional fields.
func (n *newDraft) askMore(a *asker) error {
	var open []string
	for _, f := range n.def.Body {
		if f.Optional && !n.draft.Body.Has(f.Name) {
			open = append(open, f.Name)
		}
	}
	if len(open) == 0 {
		return nil
	}
	fmt.Fprintf(a.out, "Optional fields: %s.\n  type FIELD=VALUE, or press Enter to finish\n", strings.Join(open, ", "))
	for {
		s, err := a.line("more")
		if s == "" || errors.Is(err, io.ErrUnexpectedEOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if done, err := n.other(s); !done {
			if err == nil {
				err = fmt.Errorf("%q does not set a field; expected FIELD=VALUE", s)
			}
			fmt.Fprintf(a.out, "  %v\n", err)
		}
	}
}
