package importrun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/internal/importing/importplan"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
)

// dryRunAdvice is the number of readings for which a dry run requests advisory warnings. The checks that decide a
// row's status always cover the whole file.
const dryRunAdvice = 5000

// Options configure an import.
type Options struct {
	Path     string                // the imported file
	Reader   *importer.Reader      // reads the file at Path
	Vehicles map[string]record.VIN // maps each vehicle label in the file to its VIN
	Confirm  []string              // checks that the user overrides

	JournalPath string // defaults to Path + ".journal"
	LabelsPath  string // file that stores the labels of earlier imports; may be ""
	PlanPath    string // file to which the plan is written as CSV; may be ""

	DryRun    bool // report the plan without submitting it
	Strict    bool // submit nothing if any row is suspicious, changed or rejected
	Warn      bool // request the node's advisory warnings for every reading
	KeepCosts bool // do not upload costs to the nodes

	Client  *client.Client // may be nil in a dry run
	Offline error          // why Client is nil
	Author  importplan.Author
	Zone    *time.Location // the member's time zone
	Now     func() time.Time

	Progress    func(done, total int) // reports the number of rows submitted; may be nil
	EndProgress func()                // called before the results are printed; may be nil
}

// Result counts the rows of an import. For a dry run it is the planned outcome.
type Result struct{ Acknowledged, Present, Refused int }

// run holds the state of one import.
type run struct {
	Options
	out, errs io.Writer
	plan      *importplan.Plan
	journal   *journal // nil in a dry run
	openings  openingStore
	labels    *labels
	result    Result
}

// Run imports a file. It prints the final counts to out, and notes, warnings and refusals to errs.
func Run(ctx context.Context, o Options, out, errs io.Writer) (Result, error) {
	r := &run{Options: o, out: out, errs: errs, openings: openingStore(o.Path + ".openings")}
	if !o.DryRun {
		// Open the journal before planning. Its lock prevents a concurrent import of this file from invalidating the
		// plan.
		var err error
		if r.journal, err = openJournal(cmp.Or(o.JournalPath, o.Path+".journal"), o.Author); err != nil {
			return Result{}, err
		}
		defer r.journal.close()
	}
	err := r.execute(ctx)
	if err != nil && ctx.Err() != nil {
		err = fault.New("interrupted", o.Path, "stopped before its end").
			WithHint("run the same command again to continue; no row is recorded twice")
	}
	format := "%d rows acknowledged, %d already on the log, %d refused\n"
	if o.DryRun {
		format = "%d rows would be signed, %d already on the log, %d refused; nothing was sent\n"
	}
	fmt.Fprintf(out, format, r.result.Acknowledged, r.result.Present, r.result.Refused)
	return r.result, err
}

func (r *run) execute(ctx context.Context) error {
	if err := r.buildPlan(ctx); err != nil {
		return err
	}
	counts := r.plan.Counts
	pending := counts[importplan.New] + counts[importplan.Suspicious]
	r.result = Result{Present: counts[importplan.Present], Refused: counts[importplan.Changed] + counts[importplan.Rejected]}
	if err := cmp.Or(r.report(), r.writePlan()); err != nil {
		return err
	}
	switch doubtful := r.result.Refused + counts[importplan.Suspicious]; {
	case r.isEmpty():
		return fault.New("import_empty", r.Path, "the file has no data rows: nothing was read").WithHint("check the export")
	case r.Strict && doubtful > 0:
		return fault.Refuse(fault.New("import_strict", r.Path,
			fmt.Sprintf("nothing is imported because of %s", plural(doubtful, "suspicious, changed or rejected row"))).
			WithHint("correct the file, or import it without --strict"))
	case r.DryRun:
		r.result.Acknowledged = pending
		return nil
	}
	err := r.submit(ctx, pending)
	if r.result.Acknowledged > 0 {
		if err := r.labels.save(); err != nil {
			r.note("cannot save the vehicle labels for the next import: %v", err)
		}
	}
	if err != nil {
		return err
	}
	if n, err := r.upload(ctx); err != nil {
		r.note("some attachments or costs were not uploaded: %v; run the same command again", err)
	} else if n > 0 {
		r.note("uploaded the attachments and costs of %s", plural(n, "record"))
	}
	return nil
}

// isEmpty reports whether the file should be rejected for having no data. A device export whose rows were all
// skipped is accepted, because a device may report no mileage on some days.
func (r *run) isEmpty() bool {
	counts, mapping := r.plan.Counts, r.Reader.Mapping()
	hasSource := mapping.Columns[importer.FieldSource] != "" || mapping.Constants[importer.FieldSource] != ""
	return r.plan.Vehicles() == 0 && counts[importplan.Rejected] == 0 && (counts[importplan.Skipped] == 0 || !hasSource)
}

func (r *run) buildPlan(ctx context.Context) (err error) {
	r.labels = loadLabels(r.LabelsPath, r.Vehicles)
	c := importplan.Config{
		Author: r.Author, Now: r.Now, Confirm: r.Confirm, Directory: filepath.Dir(r.Path),
		Openings: r.openings.read, Predecessors: r.labels.predecessors(),
	}
	if r.Client != nil {
		c.Log = r.Client
	}
	if r.Warn {
		c.Advise = math.MaxInt
	} else if r.DryRun {
		c.Advise = dryRunAdvice
	}
	r.plan, err = importplan.Build(ctx, r.Reader, c)
	return err
}

// writePlan writes the plan to PlanPath. It overwrites an existing file only if that file is an earlier plan, so
// that it cannot destroy the input or the journal.
func (r *run) writePlan() error {
	if r.PlanPath == "" {
		return nil
	}
	f, err := os.OpenFile(r.PlanPath, os.O_RDWR|os.O_CREATE, 0o600)
	if err == nil {
		err = errors.Join(r.replacePlan(f), f.Close())
	}
	if err != nil {
		return fault.New("file", r.PlanPath, "cannot write the plan").Because(files.Bare(err))
	}
	return nil
}

func (r *run) replacePlan(f *os.File) error {
	const start = "line,status,vehicle,"
	existing := make([]byte, len(start))
	if n, _ := f.ReadAt(existing, 0); n > 0 {
		if string(existing) != start {
			return errors.New("the file exists and is not a plan")
		}
		if err := f.Truncate(0); err != nil {
			return err
		}
	}
	return r.plan.WriteCSV(f)
}

// draftCorrection writes the correction for a changed mileage to FILE.corrections and returns its path.
func (r *run) draftCorrection(e importplan.Entry) (string, error) {
	text, err := r.plan.Correction(e, cmp.Or(r.Zone, time.UTC))
	if err != nil {
		return "", err
	}
	dir := r.Path + ".corrections"
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", fault.New("file", dir, "cannot create the directory").Because(files.Bare(err))
	}
	path := filepath.Join(dir, fmt.Sprintf("%s-%.12s.draft", fileName(e.Draft.VIN), e.Logged.Hash))
	return path, files.Write(path, []byte(text), 0o644)
}
