package members

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
)

// KeyCommand returns `milepost key`.
func KeyCommand() *cli.Command {
	return &cli.Command{
		Name: "key", Usage: "create, inspect, register, rotate and revoke keys",
		Subcommands: append([]*cli.Command{
			{
				Name: "new", Usage: "create a key file (mode 0600; never overwrites an existing file)", ArgsUsage: "FILE",
				Flags: []cli.Flag{
					&cli.StringFlag{Name: "use", Required: true,
						Usage: "the key's purpose: " + strings.Join(keyfile.Uses(), ", ")},
					&cli.StringFlag{Name: "name", Required: true,
						Usage: "the owner's `NAME`: a member, " +
							"the origin (log key) or <origin>/node/<id> (cosigner or node TLS key)"},
					&cli.BoolFlag{Name: "passphrase",
						Usage: "encrypt the file with a passphrase from a prompt or MILEPOST_PASSPHRASE_FILE"},
				},
				Action: newKey,
			},
			{
				Name: "show", Usage: "print the public key of a key file", ArgsUsage: "FILE",
				Flags: []cli.Flag{command.JSONFlag},
				Action: func(c *cli.Context) error {
					args, err := command.Operands(c, 1, 1, "one key file")
					if err != nil {
						return err
					}
					k, err := keyfile.ReadKeyFile(args[0], command.Passphrase(c))
					if err != nil {
						return err
					}
					return showKey(c, k)
				},
			},
			keyPEMCommand(),
		}, keyChangeCommands()...),
	}
}

func newKey(c *cli.Context) error {
	args, err := command.Operands(c, 1, 1, "one file to write")
	if err != nil {
		return err
	}
	k, err := keyfile.NewKey(c.String("use"), c.String("name"), rand.Reader)
	if err != nil {
		return err
	}
	var phrase []byte
	if c.Bool("passphrase") {
		if phrase, err = command.Passphrase(c)(); err != nil {
			return err
		}
		if len(phrase) == 0 {
			return fault.New("key_passphrase", "", "the passphrase is empty")
		}
		if os.Getenv("MILEPOST_PASSPHRASE_FILE") == "" { // typed without echo, so ask for confirmation
			fmt.Fprint(c.App.ErrWriter, "repeat the ")
			if again, err := command.Passphrase(c)(); err != nil || !bytes.Equal(phrase, again) {
				return fault.New("key_passphrase", "", "the two passphrases differ").
					WithHint("no key was created; try again").Because(err)
			}
		}
	}
	if err := k.WriteFile(args[0], phrase); err != nil {
		return err
	}
	return showKey(c, k)
}

func showKey(c *cli.Context, k *keyfile.Key) error {
	public, err := k.Public()
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return json.NewEncoder(c.App.Writer).Encode(map[string]string{"use": k.Use, "name": k.Name, "public": public})
	}
	_, err = fmt.Fprintf(c.App.Writer, "use     %s\nname    %s\npublic  %s\n", k.Use, k.Name, public)
	return err
}
