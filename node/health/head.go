package health

import (
	"context"
	"strings"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify"
)

// Head is a node's currently published checkpoint.
type Head struct {
	Client *client.Client
	*verify.Checkpoint
}

// FetchHead fetches a node's latest checkpoint for comparison with other nodes. It does not verify the signatures.
func FetchHead(ctx context.Context, client *client.Client) (*Head, error) {
	data, err := client.Get(ctx, "/checkpoint")
	if err != nil {
		return nil, err
	}
	c, _, err := verify.ParseCheckpoint(data)
	return &Head{client, c}, err
}

// RootAt computes the root at an earlier tree size from the node's C2SP tiles, verifying each tile against the
// checkpoint.
func (h *Head) RootAt(ctx context.Context, size uint64) ([32]byte, error) {
	tree := tlog.Tree{N: int64(h.Size), Hash: tlog.Hash(h.Root)}
	root, err := tlog.TreeHash(int64(size), tlog.TileHashReader(tree, tileReader{ctx, h.Client}))
	return root, err
}

// tileReader reads hash tiles of a node.
type tileReader struct {
	ctx    context.Context
	client *client.Client
}

// Height returns the C2SP tlog-tiles tile height.
func (r tileReader) Height() int { return 8 }

func (r tileReader) ReadTiles(tiles []tlog.Tile) (data [][]byte, err error) {
	for _, t := range tiles {
		// Go checksum database paths include the height, but C2SP paths do not.
		b, err := r.client.Get(r.ctx, "/"+strings.Replace(t.Path(), "tile/8/", "tile/", 1))
		if err != nil {
			return nil, err
		}
		data = append(data, b)
	}
	return data, nil
}

func (r tileReader) SaveTiles([]tlog.Tile, [][]byte) {}
