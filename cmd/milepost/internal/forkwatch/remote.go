package forkwatch

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify"
)

const (
	maxHeaderBytes = 32 << 10
	tileHeight     = 8
)

// Node locates a node.
type Node struct {
	ID      string
	Address string // host:port
	Pin     string // the node's TLS key
}

// remote is the connection to one node during one round. It is not safe for concurrent use.
type remote struct {
	Node
	client  *client.Client
	timeout time.Duration

	// tileTime is the time for which the round may still wait for this node's tiles. Sharing it between all proofs
	// stops a slow node from delaying each of them.
	tileTime time.Duration
	tiles    map[tlog.Tile][]byte // not authenticated
}

// newRemote prepares an anonymous connection. The fallback address may be empty.
func newRemote(node Node, fallback string, cfg Config) *remote {
	c := client.NewClient(node.Address, node.Pin, nil, cfg.Dial).Or(fallback)
	c.Http.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	c.Http.Transport.(*http.Transport).MaxResponseHeaderBytes = maxHeaderBytes
	return &remote{Node: node, client: c, timeout: cfg.Timeout, tileTime: cfg.Timeout, tiles: map[tlog.Tile][]byte{}}
}

// get fetches a response of at most limit bytes.
func (r *remote) get(ctx context.Context, path string, limit int) (data []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	err = r.client.Stream(ctx, path, func(body io.Reader) (err error) {
		if data, err = io.ReadAll(io.LimitReader(body, int64(limit)+1)); err == nil && len(data) > limit {
			return fault.New("too_large", path, fmt.Sprintf("the response exceeds %d bytes", limit))
		}
		return cmp.Or(err, ctx.Err()) // a node may end its response cleanly when the monitor hangs up
	})
	return data, err
}

// provePrefix returns the root of a tree's first leaves, with a verified consistency proof from that root to the tree.
func (r *remote) provePrefix(
	ctx context.Context, tree verify.Checkpoint, leaves uint64,
) (prefix tlog.Hash, proof tlog.TreeProof, err error) {
	deadline := time.Now().Add(r.tileTime)
	defer func() { r.tileTime = time.Until(deadline) }()
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()

	hashes := tlog.TileHashReader(tlog.Tree{N: int64(tree.Size), Hash: tree.Root}, tileReader{ctx, r})
	if prefix, err = tlog.TreeHash(int64(leaves), hashes); err != nil {
		return prefix, nil, err
	}
	if proof, err = tlog.ProveTree(int64(tree.Size), int64(leaves), hashes); err != nil {
		return prefix, nil, err
	}
	return prefix, proof, tlog.CheckTree(proof, int64(tree.Size), tree.Root, int64(leaves), prefix)
}

// ProveConsistency returns a verified consistency proof from an earlier size to a tree, using a node's tiles.
func ProveConsistency(ctx context.Context, c *client.Client, tree verify.Checkpoint, from uint64) (hashes [][32]byte, _ error) {
	if from == 0 || from == tree.Size {
		return nil, nil
	}
	node := &remote{client: c, timeout: DefaultTimeout, tileTime: DefaultTimeout, tiles: map[tlog.Tile][]byte{}}
	_, proof, err := node.provePrefix(ctx, tree, from)
	for _, hash := range proof {
		hashes = append(hashes, hash)
	}
	return hashes, err
}

// tileReader implements tlog.TileReader for one proof.
type tileReader struct {
	ctx    context.Context
	remote *remote
}

func (tileReader) Height() int { return tileHeight }

func (t tileReader) ReadTiles(tiles []tlog.Tile) (data [][]byte, err error) {
	for _, tile := range tiles {
		if t.remote.tiles[tile] == nil {
			// Go checksum database paths include the height, but C2SP paths do not.
			path := "/" + strings.Replace(tile.Path(), "tile/8/", "tile/", 1)
			content, err := t.remote.get(t.ctx, path, tile.W*tlog.HashSize)
			if err != nil {
				return nil, err
			}
			t.remote.tiles[tile] = content
		}
		data = append(data, t.remote.tiles[tile])
	}
	return data, nil
}

func (tileReader) SaveTiles([]tlog.Tile, [][]byte) {}
