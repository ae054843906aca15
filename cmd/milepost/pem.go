package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/certs/keyfile"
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
	args, err := operands(c, 1, 1, "one key file")
	if err != nil {
		return err
	}
	k, err := keyfile.ReadKeyFile(args[0], passphrase(c))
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

func certificatesCommand() *cli.Command {
	return &cli.Command{
		Name: "certificates", Usage: "export all node certificates as PEM, for programs that cannot pin keys",
		Description: "Connects to every node and checks its pinned key. Use the file as the program's CA bundle, with\n" +
			"milepost as the server name. Export it again after a node's TLS key is rotated.",
		Flags: clientFlags(outFlag), Action: writeCertificates,
	}
}

func writeCertificates(c *cli.Context) error {
	if _, err := operands(c, 0, 0, "no arguments"); err != nil {
		return err
	}
	cl, err := loadCluster(c)
	if err != nil {
		return err
	}
	nodes, err := statusNodes(c, cl)
	if err != nil {
		return err
	}
	var all []byte
	for _, n := range nodes {
		if n.State == "removed" || n.State == "unregistered" {
			continue
		}
		if n.Client == nil {
			return n.Why
		}
		pem, err := n.Client.Certificate(c.Context)
		if err != nil {
			return fault.New(fault.Code(err), n.ID, err.Error()).WithHint("all nodes must be running: " + fault.Hint(err))
		}
		all = append(all, pem...)
	}
	return write(c, c.String("o"), all)
}
