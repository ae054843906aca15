package demo

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/demo/sample"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// Run runs the demo, writing its files to dir and its commentary to out. It replaces an earlier demo in dir.
func Run(ctx context.Context, dir string, out io.Writer) error {
	return (&demo{out: out, dir: filepath.Clean(dir), started: time.Now()}).run(ctx)
}

// demo is the state of one run.
type demo struct {
	out     io.Writer
	dir     string
	started time.Time
	cluster *embed.Cluster
	car     sample.Series
	old     []byte // the car's proof file before its last reading
	file    []byte

	clocked       sample.Series // the simulated fraud
	clockedFile   []byte
	backdatedFile []byte // the same history after a dealer has backdated records
}

// ownMark is a file that identifies a demo directory, which is safe to overwrite.
const ownMark = ".milepost-demo"

func (d *demo) run(ctx context.Context) error {
	if err := d.prepare(); err != nil {
		return err
	}
	defer func() {
		if d.cluster != nil {
			d.cluster.Stop()
		}
	}()
	for _, step := range []func(context.Context) error{d.start, d.load, d.loadFraud, d.backdate, d.prove} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	d.cluster.Stop()
	if err := d.check(); err != nil {
		return err
	}
	return d.forge()
}

func (d *demo) printLine(format string, args ...any) { fmt.Fprintf(d.out, format+"\n", args...) }

func (d *demo) prepare() error {
	if entries, err := os.ReadDir(d.dir); err == nil && len(entries) > 0 {
		if _, err := os.Stat(filepath.Join(d.dir, ownMark)); err != nil {
			return fault.New("dir_not_empty", d.dir, "the directory contains files that are not from an earlier demo").WithHint("name another one with --dir")
		}
		for _, e := range entries { // retain the directory itself, which may be a shell's working directory
			if e.Name() == ownMark {
				continue
			}
			if err := os.RemoveAll(d.path(e.Name())); err != nil {
				return err
			}
		}
	}
	if err := os.MkdirAll(d.dir, 0o755); err != nil {
		return fault.New("file", d.dir, "cannot create the directory").Because(errors.Unwrap(err))
	}
	return os.WriteFile(filepath.Join(d.dir, ownMark), nil, 0o644)
}

func (d *demo) start(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	var err error
	d.cluster, err = embed.Start(ctx, embed.Config{
		Dir: d.dir, Text: embed.Example, LastWord: embed.WriteFile(d.dir, embed.Example),
	})
	if err != nil {
		return err
	}
	leader := d.cluster.Nodes[d.cluster.IDs()[0]]
	d.printLine("1. Four members start a log: two dealers and an inspection body vote, an insurer only cosigns.")
	d.printLine("   The nodes connect over TLS; a checkpoint is valid when three of the four have signed it.")
	d.printLine("   Fingerprint of the log: %s", record.Fingerprint(leader.Origin()))
	return nil
}

// load submits the real odometer series, sending each series to a different member's node. The inspection body signs
// the British series, and a dealer signs the American series.
func (d *demo) load(ctx context.Context) error {
	series, err := sample.All()
	if err != nil {
		return err
	}
	total := 0
	for i, s := range series {
		author, through := "inspection.example/leeds", "turin"
		if strings.HasPrefix(s.Zone, "America/") {
			author, through = "dealer.example/lyon", "mutual"
		}
		notes, err := d.sign(s, author)
		if err != nil {
			return err
		}
		client, err := d.cluster.Client(through, author)
		if err != nil {
			return err
		}
		defer client.Close()
		last := len(notes)
		if i == 0 {
			d.car, last = s, last-1
		}
		if err := send(ctx, client, notes[:last]); err != nil {
			return err
		}
		// Save a proof file of the first car before its last reading. The third forgery uses that file's checkpoint.
		if i == 0 {
			if d.old, err = client.Proof(ctx, record.VehicleSubject(string(s.VIN))); err != nil {
				return err
			}
			if err := send(ctx, client, notes[last:]); err != nil {
				return err
			}
		}
		total += len(notes)
	}
	d.printLine("2. They submit %d signed records of %d real cars (DVSA, OGL v3; corynissen/my-mpg, MIT).", total, len(series))
	d.printLine("   Each is stored on a majority of disks and cosigned by the quorum before it is acknowledged.")
	return nil
}

// send submits records, and fails if the log refuses any.
func send(ctx context.Context, client *client.Client, notes [][]byte) error {
	ans, err := client.Submit(ctx, notes...)
	if err != nil {
		return err
	}
	for _, r := range ans.Records {
		if r.Error != nil {
			return fault.New(r.Error.Code, "", r.Error.Error)
		}
	}
	return nil
}

func (d *demo) sign(s sample.Series, author string) ([][]byte, error) {
	draft := s.Readings[0].Record()
	draft.ID = importer.StableID(author, s.Readings[0], 0)
	draft.Type = rectype.VehicleCreated
	draft.Body = jcs.Make(jcs.Field{Name: "imported", Value: jcs.Boolean(false)},
		jcs.Field{Name: "make", Value: jcs.Text(s.Make)}, jcs.Field{Name: "model", Value: jcs.Text(s.Model)})
	drafts := []record.Draft{draft}
	for _, r := range s.Readings {
		r.ID = importer.StableID(author, r, 1)
		drafts = append(drafts, r.Record())
	}
	return d.signDrafts(author, drafts...)
}

func (d *demo) signDrafts(author string, drafts ...record.Draft) (notes [][]byte, err error) {
	signer, err := d.cluster.Signer(author)
	if err != nil {
		return nil, err
	}
	now := record.FormatUTC(time.Now())
	for _, dr := range drafts {
		dr.Author, dr.Origin, dr.Captured = author, d.cluster.Nodes["lyon"].Origin(), now
		text, err := dr.Text()
		if err != nil {
			return nil, err
		}
		note, err := record.Sign(text, signer)
		if err != nil {
			return nil, err
		}
		notes = append(notes, note)
	}
	return notes, nil
}

func (d *demo) prove(ctx context.Context) error {
	client, err := d.cluster.Client("leeds", "inspection.example/leeds")
	if err != nil {
		return err
	}
	defer client.Close()
	if d.file, err = client.Proof(ctx, record.VehicleSubject(string(d.car.VIN))); err != nil {
		return err
	}
	if err := os.WriteFile(d.path("car.mileproof"), d.file, 0o644); err != nil {
		return err
	}
	d.printLine("3. One file, %s (%d kB), proves the whole history of %s.", d.path("car.mileproof"), len(d.file)/1024, d.car.VIN)
	d.printLine("   Now all nodes are stopped: what follows needs that file and %s, nothing else.", d.path("trust.policy"))
	d.printLine("")
	return nil
}

func (d *demo) path(name string) string { return filepath.Join(d.dir, name) }

func (d *demo) verify(data []byte, vin record.VIN) (*verify.Report, error) {
	policy, err := d.cluster.Policy()
	if err != nil {
		return nil, err
	}
	return verify.Verify(data, verify.Options{Policy: policy, Now: time.Now(), Subject: record.VehicleSubject(string(vin))}), nil
}

// forge alters the file in three ways, each of which must be detected.
func (d *demo) forge() error {
	d.printLine("4. Now we forge the honest car's file.")
	subject := record.VehicleSubject(string(d.car.VIN))
	last := d.car.Readings[len(d.car.Readings)-1].Value
	lower := last - 20_000
	for _, f := range []struct {
		what string
		do   func(*verify.File) error
	}{
		{fmt.Sprintf("The last mileage becomes %s instead of %s.", record.Thousands(lower), record.Thousands(last)), func(f *verify.File) error {
			h := f.History(subject)
			e := &h.Entries[len(h.Entries)-1]
			e.Note = []byte(strings.Replace(string(e.Note), fmt.Sprintf(`"value":%d`, last), fmt.Sprintf(`"value":%d`, lower), 1))
			return nil
		}},
		{"One record is dropped from the middle.", func(f *verify.File) error {
			h := f.History(subject)
			h.Entries = append(h.Entries[:5:5], h.Entries[6:]...)
			return nil
		}},
		{"The last record is dropped, and the checkpoint is replaced with a genuine older one.", func(f *verify.File) error {
			old, err := verify.ParseFile(d.old)
			if err != nil {
				return err
			}
			h := f.History(subject)
			h.Entries = h.Entries[:len(h.Entries)-1]
			f.TLogProof = old.TLogProof
			return nil
		}},
	} {
		file, err := verify.ParseFile(d.file)
		if err != nil {
			return err
		}
		if err := f.do(file); err != nil {
			return err
		}
		rep, err := d.verify(file.Bytes(), d.car.VIN)
		if err != nil {
			return err
		}
		if rep.Verified {
			return fmt.Errorf("a forgery passed: %s", f.what)
		}
		d.printLine("   %s", f.what)
		var why *fault.Error
		if !errors.As(rep.Failure, &why) {
			return rep.Failure
		}
		d.printLine("     CAUGHT: %s", why.What)
		if why.Hint != "" {
			d.printLine("             %s", strings.SplitN(why.Hint, " (key ", 2)[0])
		}
	}
	d.printLine("")
	d.printLine("The files are in %s/. Next, verify one yourself, write a report, or audit a node's ledger:", d.dir)
	program := "milepost"
	// Under `make demo`, the binary runs from the build directory and is not on the PATH.
	if _, err := exec.LookPath(program); err != nil {
		program = os.Args[0]
	}
	d.printLine("   %s verify %s --policy %s --vin %s", program, d.path("car.mileproof"), d.path("trust.policy"), d.car.VIN)
	d.printLine("   %s report %s --policy %s", program, d.path("clocked.mileproof"), d.path("trust.policy"))
	d.printLine("   %s audit %s --policy %s", program, d.path("data/lyon"), d.path("trust.policy"))
	d.printLine("(%.1f s)", time.Since(d.started).Seconds())
	return nil
}
