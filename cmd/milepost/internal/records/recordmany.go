package records

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/bulk"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/form"
)

// checkMany rejects flags that cannot apply to every vehicle in --vehicles.
func checkMany(c *cli.Context) error {
	if c.String("vehicles") == "" {
		return nil
	}
	for _, flag := range []string{"vehicle", "case", "opening"} {
		if c.String(flag) != "" {
			e := fault.New("usage", "--"+flag, "this flag cannot be combined with --vehicles")
			if flag == "case" {
				return e.WithHint("identify a recall with --campaign NUMBER instead")
			}
			return e
		}
	}
	for _, flag := range []string{"attach", "personal", "ref", "subject"} {
		if len(c.StringSlice(flag)) > 0 {
			return fault.New("usage", "--"+flag,
				"this flag applies to a single record and cannot be combined with --vehicles")
		}
	}
	if dir := c.String("o"); dir == "" || dir == "-" {
		return fault.New("usage", "-o", "an output directory is required").
			WithHint("add -o DIR; one signed record per vehicle is saved there")
	}
	return nil
}

// many creates the same record for each listed vehicle. All records are signed and saved before any is sent, so a
// second run resends identical bytes.
func (n *newDraft) many(c *cli.Context, signer certs.Signer, out *sending) error {
	dir := c.String("o")
	listed, err := bulk.ReadVehicles(c.String("vehicles"))
	if err != nil {
		return err
	}
	vehicles, err := bulk.ParseVehicles(listed)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fault.New("file", dir, err.Error())
	}
	var notes [][]byte
	var names []string
	for _, v := range vehicles {
		path := filepath.Join(dir, strings.ReplaceAll(v.VIN, "/", "_")+".record")
		note, err := n.loadOrSign(c, signer, record.VehicleSubject(v.VIN), path)
		if err != nil {
			return err
		}
		notes, names = append(notes, note), append(names, path)
	}
	if out == nil {
		fmt.Fprintf(c.App.Writer,
			"%s: %d signed records; `milepost record submit %s/*.record` sends them\n", dir, len(notes), dir)
		return nil
	}
	return sendMany(c, out.session.Client, notes, names)
}

// loadOrSign returns the vehicle's record from path, or signs and saves a new record if the file does not exist.
func (n *newDraft) loadOrSign(c *cli.Context, signer certs.Signer, subject, path string) ([]byte, error) {
	note, err := os.ReadFile(path)
	if !errors.Is(err, fs.ErrNotExist) {
		if err != nil {
			return nil, fault.New("file", path, err.Error())
		}
		r, err := record.Open(note)
		if err != nil || r.Type != n.def.Name || r.Vehicle() != subject ||
			!bytes.Equal(r.Body.Bytes(), n.draft.Body.Bytes()) {
			return nil, fault.New("usage", path, "the file contains a different record").
				WithHint("choose another directory with -o")
		}
		return note, nil
	}
	n.vehicle = subject
	if n.draft.ID, err = record.NewUUIDv7(command.Now(), rand.Reader); err != nil {
		return nil, err
	}
	text, err := n.text()
	if err != nil {
		return nil, form.Hint(n.def, err)
	}
	if note, err = record.Sign(text, signer); err != nil {
		return nil, err
	}
	return note, command.Write(c, path, note)
}

// sendMany submits records in batches, prints each rejection, and prints the totals.
func sendMany(c *cli.Context, node *client.Client, notes [][]byte, names []string) error {
	count := map[string]int{}
	for from := 0; from < len(notes); from += client.MaxNotes {
		to := min(from+client.MaxNotes, len(notes))
		ans, err := node.SubmitAgain(c.Context, notes[from:to]...)
		if err != nil {
			return err
		}
		for i, r := range ans.Records {
			count[r.Status]++
			if r.Error != nil {
				fmt.Fprintf(c.App.Writer, "%s: refused: %s [%s]\n", names[from+i], r.Error.Error, r.Error.Code)
			}
		}
	}
	fmt.Fprintf(c.App.Writer,
		"%d acknowledged, %d already on the log, %d refused\n", count["accepted"], count["present"], count["refused"])
	if count["refused"] > 0 {
		return fault.Refuse(command.ErrShown)
	}
	return nil
}
