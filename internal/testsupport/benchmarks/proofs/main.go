// Command proofs compares the time to create and verify a proof file with the time that a previous release needs.
//
// It uses only released packages, so `make bench-proofs` can also build it in the source tree of that release. Each
// build fills its own log, and the two builds then take turns, so that a change in the machine's speed affects both.
package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"slices"
	"time"
)

const rounds = 15

func main() {
	baseline := flag.String("baseline", "", "compare with this `build` of the command; without it, act as the baseline")
	flag.Parse()
	if err := run(context.Background(), *baseline); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, baseline string) (err error) {
	dir, err := os.MkdirTemp("", "milepost-proofs-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	w, err := newWorkload(ctx, dir)
	if err != nil {
		return err
	}
	defer w.close()
	if baseline == "" {
		return serve(ctx, w)
	}
	return compare(ctx, w, baseline)
}

// serve measures one round for each line of standard input, and prints the result.
func serve(ctx context.Context, w *workload) error {
	for requests := bufio.NewScanner(os.Stdin); requests.Scan(); {
		t, err := w.measure(ctx)
		if err != nil {
			return err
		}
		fmt.Println(int64(t.create), int64(t.verify))
	}
	return nil
}

// compare alternates between the baseline's rounds and its own, and prints the medians.
func compare(ctx context.Context, w *workload, baseline string) (err error) {
	cmd := exec.CommandContext(ctx, baseline)
	cmd.Stderr = os.Stderr
	requests, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	results, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, requests.Close(), cmd.Wait()) }()

	var previous, current []timing
	for range rounds {
		var t timing
		if _, err := io.WriteString(requests, "\n"); err != nil {
			return fmt.Errorf("request a round from the baseline: %w", err)
		}
		if _, err := fmt.Fscanln(results, &t.create, &t.verify); err != nil {
			return fmt.Errorf("read the baseline's result: %w", err)
		}
		previous = append(previous, t)
		if t, err = w.measure(ctx); err != nil {
			return err
		}
		current = append(current, t)
	}
	before, now := median(previous), median(current)
	fmt.Printf("A proof of %d records, from a log of %d:\n", historyLength, historyLength*submissionSize)
	printRatio("created", now.create, before.create)
	printRatio("verified", now.verify, before.verify)
	return nil
}

func printRatio(action string, now, before time.Duration) {
	fmt.Printf("  %s in %.1f ms against the baseline's %.1f ms: %.1f times as fast\n",
		action, now.Seconds()*1000, before.Seconds()*1000, before.Seconds()/now.Seconds())
}

// timing is the cost of one proof file.
type timing struct {
	create time.Duration // from the HTTPS request to the last byte of the response
	verify time.Duration
}

func median(timings []timing) timing {
	var create, verify []time.Duration
	for _, t := range timings {
		create, verify = append(create, t.create), append(verify, t.verify)
	}
	slices.Sort(create)
	slices.Sort(verify)
	return timing{create[len(create)/2], verify[len(verify)/2]}
}
