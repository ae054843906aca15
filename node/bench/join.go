package bench

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// joiner is the ID of the node that joins the grown log.
const joiner = "joiner"

// join adds an empty node and measures the time and network traffic until it publishes the existing node's
// checkpoint. It then measures the new node's restart.
func (g *growing) join(ctx context.Context, out *Growth) error {
	note, err := registration(g.cluster.Cluster)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Hour)
	defer cancel()
	// The new policy needs the new node's cosignature, so the log accepts the registration only while that node runs.
	start, before := time.Now(), g.moved.Load()
	if err := g.cluster.Run(joiner); err != nil {
		return err
	}
	if err := g.register(ctx, note); err != nil {
		return fmt.Errorf("add a node: %w", err)
	}
	if err := g.same(ctx); err != nil {
		return err
	}
	out.Join, out.JoinBytes = round(time.Since(start).Seconds()), round(float64(g.moved.Load()-before)/1e6)

	g.cluster.StopNode(joiner)
	start = time.Now()
	if err := g.cluster.Run(joiner); err != nil {
		return err
	}
	if err := g.same(ctx); err != nil {
		return err
	}
	out.JoinRestart = round(time.Since(start).Seconds())
	return nil
}

// register submits the new node's registration. It returns once that node has cosigned the checkpoint that covers it.
func (g *growing) register(ctx context.Context, note []byte) error {
	for {
		response, err := g.node().Submit(ctx, note)
		switch {
		case err == nil && response.Records[0].Error != nil:
			refusal := response.Records[0].Error
			return fault.New(refusal.Code, "", refusal.Error)
		case err == nil || ctx.Err() != nil:
			return err
		}
	}
}

// same waits until both nodes have published their whole trees at the same size.
func (g *growing) same(ctx context.Context) error {
	for {
		old, fresh := g.node().Status(), g.cluster.Nodes[joiner].Status()
		if n := old.TreeSize; n >= uint64(g.records) && old.Published == n && fresh.TreeSize == n &&
			fresh.Published == n && fresh.Leader != "" {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the new node has %d of %d leaves: %w", fresh.TreeSize, old.TreeSize, ctx.Err())
		case <-g.cluster.Nodes[joiner].Done():
			return fmt.Errorf("the new node: %w", g.cluster.Nodes[joiner].Err())
		case <-time.After(5 * time.Millisecond):
		}
	}
}

// registration makes the keys of the new node and the record that adds it.
func registration(c *cluster.Cluster) ([]byte, error) {
	address, err := embed.FreeAddress()
	if err != nil {
		return nil, err
	}
	member := c.Members[0].Name
	c.Nodes = append(c.Nodes, cluster.NodeConfig{ID: joiner, Member: member, Address: address})
	founding, err := cluster.ReadFounding(c.FoundingPath())
	if err != nil {
		return nil, err
	}
	q := &cluster.Request{Kind: cluster.AskNode, Name: joiner, Origin: founding.Origin, Details: jcs.Make(
		jcs.Field{Name: "address", Value: jcs.Text(address)}, jcs.Field{Name: "member", Value: jcs.Text(member)})}
	for _, use := range []string{keyfile.UseLog, keyfile.UseCosigner, keyfile.UseTLS} {
		k, _, err := cluster.KeyAt(c.KeyPath("node/"+joiner, use), use,
			cluster.RequestKeyName(q.Kind, q.Origin, joiner, use), nil)
		if err != nil {
			return nil, err
		}
		if err := q.Add(k, "", jcs.Value{}); err != nil {
			return nil, err
		}
	}
	body := q.Body()
	var logs, cosigners []string
	for _, n := range append(founding.Nodes(), body) {
		logs, cosigners = append(logs, n.Get("log_key").Str), append(cosigners, n.Get("cosigner_key").Str)
	}
	policy := strings.Split(strings.TrimSuffix(verify.NewPolicy(logs, cosigners...), "\n"), "\n")
	governors := slices.Sorted(slices.Values(c.Governs.Names[:c.Governs.Threshold]))
	var signers []certs.Signer
	for _, name := range governors {
		k, err := keyfile.ReadKeyFile(c.KeyPath(name, keyfile.UseGovernor), nil)
		if err != nil {
			return nil, err
		}
		s, err := k.Signer()
		if err != nil {
			return nil, err
		}
		signers = append(signers, s)
	}
	id, err := record.NewUUIDv7(time.Now(), rand.Reader)
	if err != nil {
		return nil, err
	}
	now := record.FormatUTC(time.Now())
	text, err := record.Draft{
		Author: governors[0], Origin: q.Origin, ID: id, Type: rectype.NodeAdded, Subjects: []string{record.Governance},
		Captured: now, EventTime: now, Precision: "second",
		Body: body.With("policy", jcs.Texts(policy)).With("prev", jcs.Text(verify.Hex(founding.PolicyRecord().Hash))),
	}.Text()
	if err != nil {
		return nil, err
	}
	return record.Sign(text, signers...)
}

// counted returns a dialer that counts the bytes sent and received.
func counted(moved *atomic.Int64) client.DialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return countedConn{conn, moved}, nil
	}
}

type countedConn struct {
	net.Conn
	moved *atomic.Int64
}

func (c countedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.moved.Add(int64(n))
	return n, err
}

func (c countedConn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.moved.Add(int64(n))
	return n, err
}
