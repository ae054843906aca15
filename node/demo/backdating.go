package demo

import (
	"context"
	"fmt"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
)

// backdate lets a dealer try to excuse the simulated fraud. It invents an odometer replacement on the day of the last
// true reading, so that the lower readings seem to come from a used instrument cluster.
func (d *demo) backdate(ctx context.Context) error {
	const dealer = "dealer.example/turin"
	before := d.clocked.Readings[len(d.clocked.Readings)-clockedReadings-1]
	before.Purpose = "service_in"
	after := before
	after.Value, after.Purpose = before.Value-clockedMiles, "after_replacement"
	before.ID, after.ID = importer.StableID(dealer, before, 0), importer.StableID(dealer, after, 0)
	notes, err := d.signDrafts(dealer, before.Record(), after.Record())
	if err != nil {
		return err
	}
	replacement := after.Record()
	replacement.ID, replacement.Type = importer.StableID(dealer, after, 1), rectype.OdometerReplaced
	replacement.Body = jcs.Make().With("kind", jcs.Text("cluster_swapped")).
		With("before_ref", jcs.Text(verify.Hex(verify.LeafHash(notes[0])))).
		With("after_ref", jcs.Text(verify.Hex(verify.LeafHash(notes[1]))))
	last, err := d.signDrafts(dealer, replacement)
	if err != nil {
		return err
	}
	d.backdatedFile, err = d.submitAndProve(ctx, dealer, append(notes, last...), "backdated.mileproof")
	return err
}

// showBackdating prints the verdict after the dealer's attempt, and fails if the attempt has worked.
func (d *demo) showBackdating() error {
	rep, err := d.verify(d.backdatedFile, clockedVIN)
	if err != nil {
		return err
	}
	if !rep.Verified {
		return fmt.Errorf("the proof file with the backdated records does not verify: %w", rep.Failure)
	}
	a := buyer.Of(rep, buyer.Question{VIN: rep.Subject, Now: d.started})
	if a.State != buyer.No {
		return fmt.Errorf("backdated records changed the verdict to %s", a.State)
	}
	d.printLine("   BACKDATING: a dealer then invents an odometer replacement, dated before the decrease.")
	d.printLine("       %s The log shows when its %d records were entered, so they are not counted.", a.Lead(), len(a.NotCounted))
	d.printLine("")
	return nil
}
