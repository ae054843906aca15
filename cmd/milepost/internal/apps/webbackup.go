package apps

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/internal/backupdir"
)

const webBackupFormat = "milepost/web-backup@v1"

func webBackupCommands(dataFlag cli.Flag) []*cli.Command {
	return []*cli.Command{
		{
			Name: "backup", Usage: "copy the website's data, even while the website runs", ArgsUsage: "DIR",
			Description: "DIR must be new or empty. If the website uses --domain, the backup contains its TLS key.",
			Flags:       []cli.Flag{command.ConfigFlag, command.DirFlag, dataFlag}, Action: backUpWeb,
		},
		{
			Name: "restore", Usage: "recreate the website's data directory from a backup", ArgsUsage: "BACKUP",
			Description: "Stop the website and move its data directory aside first.",
			Flags:       []cli.Flag{command.ConfigFlag, command.DirFlag, dataFlag}, Action: restoreWeb,
		},
	}
}

// backupOperand returns the argument of a backup or restore subcommand of desk or web.
func backupOperand(c *cli.Context) (string, error) {
	// Reject flags given before the subcommand's name. The subcommand's own flags would silently override them, and
	// the wrong directory would be used.
	parent := c.Lineage()[1]
	for _, name := range []string{"config", "dir", "as", "data"} {
		if parent.IsSet(name) && !c.IsSet(name) {
			return "", command.UsageError(fmt.Sprintf("--%s must follow the word %s", name, c.Command.Name))
		}
	}
	args, err := command.Operands(c, 1, 1, "the directory of the backup")
	if err != nil {
		return "", err
	}
	return args[0], nil
}

func webDirectories(c *cli.Context) (dataDir, backupDir string, err error) {
	if backupDir, err = backupOperand(c); err != nil || c.String("data") != "" {
		return c.String("data"), backupDir, err
	}
	cl, err := command.LoadCluster(c)
	if err != nil {
		return "", "", err
	}
	return cl.Path("web"), backupDir, nil
}

// backUpWeb copies the website's data. It needs no lock, because the website replaces each file atomically and
// independently.
func backUpWeb(c *cli.Context) error {
	dataDir, backupDir, err := webDirectories(c)
	if err != nil {
		return err
	}
	err = backupdir.Create(backupDir, webBackupFormat, func(dir string) error {
		return fs.WalkDir(os.DirFS(dataDir), ".", func(name string, entry fs.DirEntry, err error) error {
			if err != nil {
				return fmt.Errorf("read %s: %w", dataDir, err)
			}
			if entry.IsDir() || strings.HasPrefix(name, ".") { // temporary files start with a dot
				return nil
			}
			err = backupdir.CopyFile(filepath.Join(dataDir, name), filepath.Join(dir, name))
			if errors.Is(err, fs.ErrNotExist) { // deleted since the directory was listed
				return nil
			}
			return err
		})
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "backed up the website in %s to %s\n", dataDir, backupDir)
	return nil
}

func restoreWeb(c *cli.Context) error {
	dataDir, backupDir, err := webDirectories(c)
	if err != nil {
		return err
	}
	if err := backupdir.Restore(backupDir, dataDir, webBackupFormat, nil); err != nil {
		return err
	}
	fmt.Fprintf(c.App.Writer, "restored the website in %s from %s\n", dataDir, backupDir)
	return nil
}
