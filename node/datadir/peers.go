package datadir

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/verify"
)

// Elsewhere is a checkpoint published by a peer. Stale data is internally consistent, so it can be detected only by
// comparison with a peer's checkpoint.
type Elsewhere struct {
	From string // the peer's ID
	Note []byte
}

// Held is a peer's checkpoint that does not conflict with the tree.
type Held struct {
	From    string `json:"from"`
	Size    uint64 `json:"size"`
	Missing uint64 `json:"missing"` // number of leaves by which the checkpoint is ahead of the tree
}

// AskHeads fetches the latest checkpoint from every reachable node except the node with the given ID.
func AskHeads(ctx context.Context, c *cluster.Cluster, but string) (heads []Elsewhere) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	notes := make([][]byte, len(c.Nodes))
	var wg sync.WaitGroup
	for i, n := range c.Nodes {
		if n.ID == but {
			continue
		}
		wg.Go(func() {
			if client, err := c.ClientAs(n.ID, nil); err == nil {
				notes[i], _ = client.Get(ctx, "/checkpoint")
				client.Close()
			}
		})
	}
	wg.Wait()
	for i, note := range notes {
		if note != nil {
			heads = append(heads, Elsewhere{c.Nodes[i].ID, note})
		}
	}
	return heads
}

// compareWithPeers compares a tree with peers' checkpoints. If policy is nil, it uses the log's own policy at each
// checkpoint's size.
func compareWithPeers(v *log.View, origin string, shown []Elsewhere, policy *verify.Policy, now time.Time, onMismatch func(error)) ([]Held, error) {
	held := []Held{}
	if len(shown) == 0 {
		return held, nil
	}
	all, err := PoliciesIn(v, origin)
	if err != nil {
		return held, err
	}
	for _, e := range shown {
		c, _, err := verify.ParseCheckpoint(e.Note)
		if err != nil {
			onMismatch(fmt.Errorf("the checkpoint from %s: %w", e.From, err))
			continue
		}
		p := policy
		if p == nil {
			p = policyAtSize(all, c.Size)
		}
		if p == nil {
			continue
		}
		if _, err := p.Check(e.Note, now); err != nil && c.Size <= v.Size {
			onMismatch(fmt.Errorf("the checkpoint from %s: %w", e.From, err))
			continue
		} else if err != nil {
			// Ignore this checkpoint, because it may have been signed under a newer policy than this tree contains.
			continue
		}
		h := Held{From: e.From, Size: c.Size, Missing: c.Size - min(c.Size, v.Size)}
		if h.Missing == 0 {
			root, err := v.RootAt(c.Size)
			if err != nil {
				return held, err
			}
			if root != c.Root {
				onMismatch(fault.New("root_mismatch", "", fmt.Sprintf("the quorum signed another root for size %d: %s has %s, but this tree has %s",
					c.Size, e.From, verify.Hex(c.Root), verify.Hex(root))))
				continue
			}
		}
		held = append(held, h)
	}
	return held, nil
}
