package forkwatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/backoff"
	"github.com/milepost-log/milepost/internal/parties"
	"github.com/milepost-log/milepost/internal/witnessing"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

// witnessEvery is how often a running monitor fetches a witness's checkpoint. Witnesses serve many monitors.
const witnessEvery = 5 * time.Minute

var witnessPauses = backoff.Policy{First: time.Minute, Max: time.Hour}

// The statuses that only a witness can have.
const (
	Unpublished Status = "unpublished" // the witness serves no checkpoint of this log; that is not a failure
	Conflict    Status = "conflict"    // the witness cosigned a checkpoint that is provably not in the nodes' log
)

// WitnessStatuses lists every status of a witness.
var WitnessStatuses = []Status{OK, Unpublished, Unreachable, Invalid, Unverified, Conflict}

// WitnessReport describes one outside witness after a round.
type WitnessReport struct {
	Name   string `json:"name"`
	Status Status `json:"status"`
	Size   uint64 `json:"size"`             // 0 unless the witness served a checkpoint with its cosignature
	Detail string `json:"detail,omitempty"` // one line of printable text
}

func (w WitnessReport) healthy() bool { return w.Status == OK || w.Status == Unpublished }

// witnessView is the latest response of a witness.
type witnessView struct {
	name       string
	checkpoint *checkpoint // has the witness's cosignature, but not necessarily a quorum; may be nil
	err        error
	failures   int // consecutive
	next       time.Time
}

// fetchWitnesses asks the witnesses that are due, and reports whether one has just served a larger tree than any node.
func (r *round) fetchWitnesses(ctx context.Context) (ahead bool) {
	policy := r.trust.policies[len(r.trust.policies)-1]
	terms, _ := witnessing.Parse(policy.Text(), policy.Origin()) // an invalid line is only a comment
	views := map[string]*witnessView{}
	var fetched []*witnessView
	var requests sync.WaitGroup
	for _, witness := range governance.OutsideWitnesses(policy) {
		prefix := cmp.Or(terms.Witnesses[witness.Name].MonitorURL, witness.URL)
		if prefix == "" {
			continue
		}
		id := witness.Key.VKey() + " " + prefix
		view := cmp.Or(r.witnesses[id], &witnessView{name: witness.Name})
		if views[id] = view; !r.cfg.Now().Before(view.next) {
			fetched = append(fetched, view)
			requests.Go(func() { r.fetchWitness(ctx, witness, prefix, view) })
		}
	}
	requests.Wait()
	r.witnesses = views
	return slices.ContainsFunc(fetched, func(view *witnessView) bool {
		return view.checkpoint != nil && !slices.ContainsFunc(r.responses, func(node *response) bool {
			return node.report.Size >= view.checkpoint.Size
		})
	})
}

func (r *round) fetchWitness(ctx context.Context, witness verify.Witness, prefix string, view *witnessView) {
	ctx, cancel := context.WithTimeout(ctx, r.cfg.Timeout)
	defer cancel()
	signed, err := r.outside.Checkpoint(ctx, prefix, r.state.Origin)
	if err == nil && signed != nil {
		err = view.accept(signed, witness, r.state.Origin)
	}
	pause := witnessEvery
	if view.failures++; err == nil {
		view.failures = 0
	} else {
		pause = witnessPauses.Pause(view.failures, err)
	}
	view.err, view.next = err, r.cfg.Now().Add(pause)
}

func (v *witnessView) accept(signed []byte, witness verify.Witness, origin string) error {
	parsed, note, err := verify.ParseCheckpoint(signed)
	if err != nil {
		return err
	}
	if parsed.Origin != origin || parsed.Size == 0 || parsed.Size > maxTreeSize {
		return fault.New("checkpoint_form", "", "the checkpoint belongs to another log, or its size is out of range")
	}
	if _, err := parties.Cosignature(note, witness.Key); err != nil {
		return err
	}
	v.checkpoint = &checkpoint{Checkpoint: *parsed, note: signed}
	return nil
}

// compareWitnesses compares each witness's checkpoint with the latest consistent one. A witness's checkpoint never
// becomes that checkpoint, because it needs no quorum.
func (r *round) compareWitnesses(ctx context.Context) (reports []WitnessReport) {
	for _, id := range slices.Sorted(maps.Keys(r.witnesses)) {
		view := r.witnesses[id]
		report := WitnessReport{Name: view.name, Status: Unpublished}
		if view.checkpoint != nil {
			report.Size = view.checkpoint.Size
			report.Status, report.Detail = r.compareWitness(ctx, view)
		}
		if view.err != nil && report.healthy() {
			report.Status, report.Detail = Invalid, view.err.Error()
			if code := fault.Code(view.err); code == "outside_unreachable" || code == "outside_refused" {
				report.Status = Unreachable
			}
		}
		report.Detail = printable(report.Detail)
		reports = append(reports, report)
	}
	return reports
}

func (r *round) compareWitness(ctx context.Context, view *witnessView) (Status, string) {
	latest := r.state.Latest
	if latest == nil || view.checkpoint.Size > latest.Size {
		return Unverified, "it cosigned a larger tree than the nodes show to this monitor"
	}
	evidence, err := r.compare(ctx, view.checkpoint, latest)
	if err != nil {
		return Unverified, fmt.Sprintf("cannot compare its checkpoint: %v", err)
	}
	if evidence == nil {
		return OK, ""
	}
	if r.trust.proof != nil {
		evidence.Governance = []string{string(r.trust.proof)} // the reader's policy may predate the witness
	}
	name := evidenceFile(witnessPrefix, view.name)
	r.storageErr = errors.Join(r.storageErr, r.dir.saveOnce(name, evidence.Bytes()))
	return Conflict, "it cosigned a checkpoint that is not in the nodes' log; see " + filepath.Join(r.dir.path, name)
}

// addEarlierConflicts reports a conflict for each witness whose evidence has not been moved, even if it now serves
// another checkpoint or has left the policy.
func (r *round) addEarlierConflicts(reports []WitnessReport) []WitnessReport {
	paths, err := r.dir.evidence(witnessPrefix)
	r.storageErr = errors.Join(r.storageErr, err)
	for _, path := range paths {
		name := strings.TrimSuffix(strings.TrimPrefix(filepath.Base(path), witnessPrefix), evidenceSuffix)
		if unescaped, err := url.QueryUnescape(name); err == nil {
			name = printable(unescaped)
		}
		i := slices.IndexFunc(reports, func(report WitnessReport) bool { return report.Name == name })
		if i < 0 {
			i, reports = len(reports), append(reports, WitnessReport{Name: name})
		}
		if reports[i].Status != Conflict {
			reports[i].Status = Conflict
			reports[i].Detail = printable("an earlier check found a conflict; the alarm continues until you move " + path)
		}
	}
	return reports
}
