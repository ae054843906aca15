package batch

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/record"
)

// Batches reach Raft in order even if the first is delayed, because a later record may refer to an earlier one.
func TestBatchesKeepTheirOrder(t *testing.T) {
	t.Parallel()
	second := make(chan struct{})
	// The slice has no lock, so the race detector reports any proposals that are not ordered.
	var order []string
	p := New(func(p *fsm.Proposal) (*fsm.BatchResult, error) {
		if p.Records[0].ID == "1" {
			<-second // delay the first batch
		} else {
			close(second)
		}
		<-p.After
		for _, r := range p.Records {
			order = append(order, r.ID)
		}
		p.Handed()
		return &fsm.BatchResult{Records: make([]fsm.Outcome, len(p.Records))}, nil
	}, time.Now)
	ctx, cancel := context.WithCancel(t.Context())
	// The two records are queued together and do not fit in one batch.
	big := make([]byte, fsm.MaxBatchBytes)
	done := make(chan error, 1)
	go func() {
		_, err := p.Submit(ctx, "dealer", []*record.Record{{ID: "1", Note: big}, {ID: "2", Note: big}})
		done <- err
	}()
	go p.Run(ctx)
	if err := <-done; err != nil {
		t.Error(err)
	}
	cancel()
	<-p.ended
	if !slices.Equal(order, []string{"1", "2"}) {
		t.Errorf("Raft got %q", order)
	}
}
