package members

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
)

func keyPEMCommand() *cli.Command {
	return &cli.Command{
		Name: "pem", Usage: "export a TLS key as a PEM certificate and private key", ArgsUsage: "FILE",
		Description: "Writes NAME.crt and NAME.key (mode 0600, unencrypted). Prometheus uses these as cert_file and\n" +
			"key_file; `milepost cluster certificates` writes its ca_file. The private key gives the member's read\n" +
			"access, so register a separate key for each program (`milepost key add --use tls`).",
		Flags:  []cli.Flag{&cli.StringFlag{Name: "o", Required: true, Usage: "the base `NAME` of the .crt and .key files"}},
		Action: writePEM,
	}
}

func writePEM(c *cli.Context) error {
	args, err := command.Operands(c, 1, 1, "one key file")
	if err != nil {
		return err
	}
	k, err := keyfile.ReadKeyFile(args[0], command.Passphrase(c))
	if err != nil {
		return err
	}
	id, err := k.TLS()
	if err != nil {
		return err
	}
	certificate, private, err := id.PEM()
	if err != nil {
		return err
	}
	name := c.String("o")
	if _, err := os.Lstat(name + ".key"); !errors.Is(err, fs.ErrNotExist) {
		return fault.New("file_exists", name+".key", "the file already exists").WithHint("choose another name with -o")
	}
	if err := files.Write(name+".key", private, 0o600); err != nil {
		return err
	}
	if err := files.Write(name+".crt", certificate, 0o644); err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer,
		"%s.crt  the certificate of %s\n%s.key  the private key, which gives the read access of %s\n", name, k.Name,
		name, k.Name)
	return nil
}
