package bulk

import (
	"context"
	"io"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/importing/importplan"
	"github.com/milepost-log/milepost/internal/importing/importrun"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
)

// Options configure an import.
type Options struct {
	Path     string                // the imported file
	Reader   *importer.Reader      // reads the file at Path
	Vehicles map[string]record.VIN // maps each vehicle label in the file to a VIN
	Journal  string                // file that stores the signed records; "" for Path + ".journal"
	Names    string                // file that stores the vehicle labels of earlier imports
	Dry      bool                  // report the plan without submitting it
	Warn     bool                  // request the node's advisory warnings for every reading
	Confirm  []string              // checks that the user overrides; see Confirms

	KeepCosts bool // do not upload costs to the nodes

	Client  *client.Client // may be nil in a dry run
	Unasked error          // the reason why no node could be contacted, if Client is nil
	Member  string
	Zone    *time.Location // the member's time zone
	Origin  string
	Signer  certs.Signer

	Now         func() time.Time
	Progress    func(read int64) // reports progress as a number of bytes of the file; may be nil
	EndProgress func()           // called once when there is no more progress to report; may be nil
}

// Import imports a file and returns the number of refused rows. It prints the final counts to out, and notes,
// warnings and refusals to errs.
func Import(ctx context.Context, opt Options, out, errs io.Writer) (refused int, err error) {
	o := importrun.Options{
		Path: opt.Path, Reader: opt.Reader, Vehicles: opt.Vehicles, Confirm: opt.Confirm,
		JournalPath: opt.Journal, LabelsPath: opt.Names,
		DryRun: opt.Dry, Warn: opt.Warn, KeepCosts: opt.KeepCosts,
		Client: opt.Client, Offline: opt.Unasked, Zone: opt.Zone, Now: opt.Now,
		Author: importplan.Author{Member: opt.Member, Origin: opt.Origin, Key: opt.Signer},
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if opt.Progress != nil {
		o.Progress = func(done, total int) { opt.Progress(opt.Reader.Bytes() * int64(done+1) / int64(total+1)) }
	}
	if opt.EndProgress != nil {
		o.EndProgress = sync.OnceFunc(opt.EndProgress)
		defer o.EndProgress()
	}
	result, err := importrun.Run(ctx, o, out, errs)
	return result.Refused, err
}

// Confirms reports whether the named check is overridden through Options.Confirm. All other checks are overridden
// through importer.Options.Confirm.
func Confirms(word string) bool { return importplan.Confirms(word) }
