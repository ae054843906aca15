package reference

import (
	"fmt"
	"io"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
)

// CompletionCommand returns `milepost completion`.
func CompletionCommand() *cli.Command {
	return &cli.Command{
		Name: "completion", Usage: "print a shell completion script", ArgsUsage: "bash|zsh|fish",
		Description: "  bash   milepost completion bash > /etc/bash_completion.d/milepost\n" +
			"  zsh    milepost completion zsh > /usr/local/share/zsh/site-functions/_milepost\n" +
			"  fish   milepost completion fish > ~/.config/fish/completions/milepost.fish",
		Action: func(c *cli.Context) error {
			args, err := command.Operands(c, 1, 1, "one shell: bash, zsh or fish")
			if err != nil {
				return err
			}
			script := ""
			switch args[0] {
			case "bash":
				script = bashCompletion
			case "zsh":
				script = zshCompletion
			case "fish":
				if script, err = c.App.ToFishCompletion(); err != nil {
					return err
				}
			default:
				return fault.New("usage", "", fmt.Sprintf("unsupported shell %q; expected bash, zsh or fish", args[0]))
			}
			_, err = fmt.Fprint(c.App.Writer, strings.TrimSpace(script)+"\n")
			return err
		},
	}
}

// The bash and zsh scripts query the binary, so they stay correct after an upgrade.
const bashCompletion = `
# milepost completion for bash
_milepost() {
  local cur words
  cur="${COMP_WORDS[COMP_CWORD]}"
  if [[ "$cur" == -* ]]; then
    words=$("${COMP_WORDS[@]:0:COMP_CWORD}" "$cur" --generate-bash-completion 2>/dev/null)
  else
    words=$("${COMP_WORDS[@]:0:COMP_CWORD}" --generate-bash-completion 2>/dev/null)
  fi
  COMPREPLY=($(compgen -W "$words" -- "$cur"))
}
complete -o bashdefault -o default -F _milepost milepost
`

const zshCompletion = `
#compdef milepost
# milepost completion for zsh
_milepost() {
  local -a found
  local cur="${words[CURRENT]}"
  if [[ "$cur" == -* ]]; then
    found=("${(@f)$(${words[1,CURRENT-1]} "$cur" --generate-bash-completion 2>/dev/null)}")
  else
    found=("${(@f)$(${words[1,CURRENT-1]} --generate-bash-completion 2>/dev/null)}")
  fi
  if [[ -n "${found[1]}" ]]; then
    compadd -a found
  else
    _files
  fi
}
if [ "$funcstack[1]" = "_milepost" ]; then
  _milepost "$@"
else
  compdef _milepost milepost
fi
`

// Completing is the final argument that a shell passes to request completions.
const Completing = "--generate-bash-completion"

// Complete prints the command's flags if the last argument starts with "-", and its subcommands otherwise. The cli
// library's completion cannot be used because it fails on a partly typed flag.
func Complete(app *cli.App, args []string, out io.Writer) {
	commands, flags := app.Commands, []cli.Flag(nil)
	last := ""
	for _, a := range args {
		last = a
		if c := command.FindCommand(commands, a); c != nil {
			commands, flags = c.Subcommands, c.Flags
		}
	}
	if !strings.HasPrefix(last, "-") {
		for _, c := range commands {
			if !c.Hidden {
				fmt.Fprintln(out, c.Name)
			}
		}
		return
	}
	for _, f := range flags {
		for _, name := range f.Names() {
			if word := "--" + name; len(name) > 1 && strings.HasPrefix(word, last) {
				fmt.Fprintln(out, word)
			}
		}
	}
}
