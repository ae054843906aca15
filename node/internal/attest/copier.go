package attest

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/node/internal/peers"
)

const (
	copyEvery   = 30 * time.Second // longest interval between two passes
	copyTimeout = time.Minute      // limit on the time that one peer may take in a pass
	listPage    = 4096             // entries in one response
)

// Listing is the response of GET /v1/timestamps.
type Listing struct {
	Entries []Entry `json:"entries"`
}

// List returns the next page of an authority's stored timestamps, for trees larger than the given size.
func (a *Attester) List(name string, after uint64) (Listing, error) {
	page := Listing{Entries: []Entry{}}
	authority, err := a.authority(name)
	if err != nil {
		return page, err
	}
	err = a.archive.read(authority, after+1, func(t timestamp) bool {
		page.Entries = append(page.Entries, t.Entry)
		return len(page.Entries) < listPage
	})
	return page, err
}

// Token returns an authority's stored token for the checkpoint of the given size.
func (a *Attester) Token(name string, size uint64) ([]byte, error) {
	authority, err := a.authority(name)
	if err != nil {
		return nil, err
	}
	t, err := a.archive.first(authority, size)
	if err != nil {
		return nil, err
	}
	if t == nil || t.Size != size {
		return nil, fault.New("no_timestamp", name, fmt.Sprintf("this node has no timestamp for tree size %d", size))
	}
	return t.token, nil
}

func (a *Attester) authority(name string) (stamp.Authority, error) {
	all := a.roster().authorities
	i := slices.IndexFunc(all, func(authority stamp.Authority) bool { return authority.Name == name })
	if i < 0 {
		return stamp.Authority{}, fault.New("no_timestamp", "", "the trust policy lists no such timestamp authority")
	}
	return all[i], nil
}

// copier copies missing timestamps from peers. Each pass queries the leader and one other peer in rotation, so that
// traffic grows linearly with the number of nodes, and no single peer can hide a timestamp.
type copier struct {
	cfg     Config
	archive *archive

	busy    atomic.Bool // a pass is in progress, and its goroutine owns the remaining fields
	started time.Time   // start of the latest pass
	passes  int
	cursors map[cursorKey]uint64 // largest tree size that has been compared with a peer since this node started
}

type cursorKey struct{ peer, anchor string }

// tick starts a pass if one is due. Only RunTimestamps calls it.
func (c *copier) tick(listed *roster) {
	interval := copyEvery
	for _, authority := range listed.authorities {
		if authority.URL != "" {
			interval = min(interval, authority.Interval)
		}
	}
	if len(listed.authorities) == 0 || c.busy.Load() || time.Since(c.started) < interval {
		return
	}
	c.busy.Store(true)
	c.started = time.Now()
	c.cfg.Life.Go(func() {
		defer c.busy.Store(false)
		for _, peer := range c.nextPeers() {
			c.copyFrom(peer, listed.authorities)
		}
	})
}

func (c *copier) nextPeers() (chosen []*peers.Link) {
	others := slices.Clone(c.cfg.Peers.Links())
	if leader := c.cfg.Peers.Leader(); leader != nil {
		chosen = append(chosen, leader)
		others = slices.DeleteFunc(others, func(p *peers.Link) bool { return p.ID == leader.ID })
	}
	if len(others) > 0 {
		slices.SortFunc(others, func(a, b *peers.Link) int { return strings.Compare(a.ID, b.ID) })
		c.passes++
		chosen = append(chosen, others[c.passes%len(others)])
	}
	return chosen
}

func (c *copier) copyFrom(peer *peers.Link, authorities []stamp.Authority) {
	ctx, cancel := context.WithTimeout(c.cfg.Life.Context(), copyTimeout)
	defer cancel()
	for _, authority := range authorities {
		// Other errors mean that the peer is down, busy or outdated. Its status shows that, and a later pass retries.
		err := c.copyAuthority(ctx, peer.ID, peer.Client.Get, authority)
		if strings.HasPrefix(fault.Code(err), "timestamp_") && c.cfg.Peers.RecordRejection(peer.ID, 0, err, "timestamp") {
			c.cfg.Log.Warn("rejected timestamp from peer", "peer", peer.ID, "name", authority.Name, "err", err)
		}
	}
}

// getFunc fetches a path from a peer.
type getFunc func(ctx context.Context, path string) ([]byte, error)

// copyAuthority compares one authority's timestamps with those of a peer, from the peer's cursor onwards.
func (c *copier) copyAuthority(ctx context.Context, peer string, get getFunc, authority stamp.Authority) error {
	key := cursorKey{peer, string(authority.Anchor.Raw)}
	for {
		data, err := get(ctx, fmt.Sprintf("/v1/timestamps?authority=%s&after=%d", authority.Name, c.cursors[key]))
		if err != nil {
			return err
		}
		var page Listing
		if err := json.Unmarshal(data, &page); err != nil {
			return fault.New("timestamp_form", "", "the list of timestamps is malformed").Because(err)
		}
		for _, entry := range page.Entries {
			if entry.Size <= c.cursors[key] {
				return fault.New("timestamp_form", "", "the list of timestamps is not in ascending order")
			}
			if newest, _, _ := c.cfg.Heads.State(); entry.Size > newest {
				return nil // this node must catch up before it can verify the token
			}
			if err := c.copyEntry(ctx, get, authority, entry); err != nil {
				return err
			}
			c.cursors[key] = entry.Size
		}
		if len(page.Entries) < listPage {
			return nil
		}
	}
}

// copyEntry fetches, verifies and stores a timestamp, unless a stored timestamp is at least as good.
func (c *copier) copyEntry(ctx context.Context, get getFunc, authority stamp.Authority, entry Entry) error {
	known, err := c.archive.first(authority, entry.Size)
	if err != nil || known != nil && known.Time <= entry.Time {
		return err
	}
	token, err := get(ctx, fmt.Sprintf("/v1/timestamps/%d?authority=%s", entry.Size, authority.Name))
	if err != nil {
		return err
	}
	statement, err := c.archive.check(authority, entry.Size, token)
	if err != nil {
		return err
	}
	err = c.archive.put(authority, timestamp{Entry{entry.Size, statement.Time.UnixMilli()}, token})
	if err != nil {
		c.cfg.Log.Warn("cannot store timestamp", "name", authority.Name, "size", entry.Size, "err", err)
	}
	return err
}
