package demo

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/milepost-log/milepost/node/demo/sample"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/buyer"
)

// The simulated fraud is an altered copy of a real history. It has a separate VIN, so that no real car appears to be
// clocked.
const (
	clockedVIN      = "WF0EXAMPLEFRAUD01"
	clockedMiles    = 50_000
	clockedReadings = 3
)

// loadFraud logs the simulated fraud and saves its proof file.
func (d *demo) loadFraud(ctx context.Context) error {
	const author = "inspection.example/leeds"
	series, err := sample.All()
	if err != nil {
		return err
	}
	d.clocked = series[2]
	d.clocked.VIN = clockedVIN
	d.clocked.Model += " (SIMULATED FRAUD)"
	for i := range d.clocked.Readings {
		r := &d.clocked.Readings[i]
		r.VIN = clockedVIN
		if i >= len(d.clocked.Readings)-clockedReadings {
			r.Value -= clockedMiles
		}
	}
	notes, err := d.sign(d.clocked, author)
	if err != nil {
		return err
	}
	d.clockedFile, err = d.submitAndProve(ctx, author, notes, "clocked.mileproof")
	return err
}

// submitAndProve submits records about the clocked car, and saves its proof file.
func (d *demo) submitAndProve(ctx context.Context, author string, notes [][]byte, name string) ([]byte, error) {
	client, err := d.cluster.Client("leeds", author)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	if err := send(ctx, client, notes); err != nil {
		return nil, err
	}
	file, err := client.Proof(ctx, record.VehicleSubject(clockedVIN))
	if err != nil {
		return nil, err
	}
	return file, os.WriteFile(d.path(name), file, 0o644)
}

// check verifies both files offline and prints their verdicts.
func (d *demo) check() error {
	d.printLine("   HONEST CAR: the real MOT readings of a %s %s.", d.car.Make, d.car.Model)
	if err := d.showVerdict(d.car, d.file); err != nil {
		return err
	}
	d.printLine("   SIMULATED FRAUD: a real MOT history whose last %d readings we lowered by %s miles.",
		clockedReadings, record.Thousands(clockedMiles))
	if err := d.showVerdict(d.clocked, d.clockedFile); err != nil {
		return err
	}
	return d.showBackdating()
}

// showVerdict prints the verdict as of the day of the last reading. The samples are years old, so it also prints
// today's verdict if that is different.
func (d *demo) showVerdict(car sample.Series, file []byte) error {
	rep, err := d.verify(file, car.VIN)
	if err != nil {
		return err
	}
	if !rep.Verified {
		return fmt.Errorf("the proof file of %s does not verify: %w", car.VIN, rep.Failure)
	}
	var values []string
	for _, r := range car.Readings {
		values = append(values, record.Thousands(r.Value))
	}
	last, err := record.ParseTime(car.Readings[len(car.Readings)-1].EventTime)
	if err != nil {
		return err
	}
	then := buyer.Of(rep, buyer.Question{VIN: rep.Subject, Now: last})
	d.printLine("     %s mi", strings.Join(values, "  "))
	d.printLine("     VERIFIED: all %d records, none left out, cosigned by %d of %d nodes.", rep.Records, rep.Head.Signed, rep.Head.Of)
	d.printLine("     %s (asked on %s, after the last test)", buyer.Ask, last.Format("2 January 2006"))
	d.printLine("       %s %s", then.Lead(), then.Rest())
	d.printLine("       %s", then.Evidence.Sentence)
	if now := buyer.Of(rep, buyer.Question{VIN: rep.Subject, Now: time.Now()}); now.State != then.State {
		d.printLine("     Asked today: %s %s", now.Lead(), now.Rest())
	}
	return nil
}
