package doctor

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/health"
	"github.com/milepost-log/milepost/node/wire"
)

// Thresholds for disk latency and clock skew.
const (
	syncSlow = 20 * time.Millisecond  // a sync this slow is noticeable, because each submission waits for two or three
	syncBad  = 200 * time.Millisecond // above this sync latency, elections begin to fail
	skewSlow = 2 * time.Second
	skewBad  = 2 * time.Minute // a leader stops proposing beyond this skew
)

// examineDisk checks free disk space and sync latency.
func (d *doctor) examineDisk() {
	data := d.cl.DataPath(d.id)
	dir := nearestExistingDir(data)
	if info, err := os.Stat(data); err == nil && info.Mode().Perm()&0o077 != 0 {
		d.addFinding(Warning, "disk", "chmod 700 "+data, "others can read %s", data)
	}
	switch free, size, err := node.Room(dir); {
	case err != nil:
		d.addFinding(Warning, "disk", "", "cannot determine the free space in %s: %v", dir, err)
	case free < health.LeastFree:
		d.addFinding(Wrong, "disk",
			"free some disk space; a node stops when its disk is full", "%s are free in %s", health.Bytes(free), dir)
	case free*100 < size*health.LeastPercent:
		d.addFinding(Warning, "disk", "free some disk space, or use a larger disk",
			"%s of %s are free in %s", health.Bytes(free), health.Bytes(size), dir)
	default:
		d.ok("disk", "%s of %s are free in %s", health.Bytes(free), health.Bytes(size), dir)
	}
	each, err := syncTime(dir)
	do := "put the data directory on a local SSD without other write-heavy workloads"
	switch {
	case err != nil:
		d.addFinding(Wrong, "disk", "the node's user must be able to write there", "cannot write to %s: %v", dir, err)
	case each > syncBad:
		d.addFinding(Wrong, "disk", do, "a synced write takes %s: too slow to lead", each.Round(time.Millisecond))
	case each > syncSlow:
		d.addFinding(Warning, "disk", do, "a synced write takes %s", each.Round(time.Millisecond))
	default:
		d.ok("disk", "a synced write takes %.1f ms", float64(each.Microseconds())/1000)
	}
}

// syncTime returns the median latency of a small write followed by fsync.
func syncTime(dir string) (time.Duration, error) {
	f, err := os.CreateTemp(dir, ".milepost-doctor-*")
	if err != nil {
		return 0, files.Bare(err)
	}
	defer os.Remove(f.Name())
	defer f.Close()
	var times []time.Duration
	page := bytes.Repeat([]byte("milepost"), 512)
	for range 9 {
		start := time.Now()
		if _, err = f.WriteAt(page, 0); err == nil {
			err = f.Sync()
		}
		if err != nil {
			return 0, files.Bare(err)
		}
		times = append(times, time.Since(start))
	}
	slices.Sort(times)
	return times[len(times)/2], nil
}

// examinePort checks that the node's port is either free or in use by the node itself.
func (d *doctor) examinePort() {
	entry, err := d.cl.Node(d.id)
	if err != nil {
		return
	}
	listen := entry.Listen
	if listen == "" {
		listen = entry.Address
	}
	l, err := net.Listen("tcp", listen)
	if err == nil {
		l.Close()
		if d.founding != nil {
			for _, err := range datadir.Obstacles(d.cl, d.id, d.founding.Origin) {
				d.fails("data", err)
			}
		}
		if err := node.SetBack(d.cl, d.id); fault.Code(err) == "set_back" {
			d.addFinding(Warning, "data", fault.Hint(err), "%s [%s]", err, fault.Code(err))
		}
		if d.hasFailure("founding", "files", "keys", "data") {
			d.addFinding(Warning, "port", "fix the errors above, then start the node", "%s is free: the node is not running", listen)
			return
		}
		d.addFinding(Warning, "port", "`milepost node run --node "+d.id+"` starts it", "%s is free: the node is not running", listen)
		return
	}
	if !errors.Is(err, syscall.EADDRINUSE) {
		d.addFinding(Wrong, "port", wire.ListenHint(err), "cannot listen on %s: %v", listen, errors.Unwrap(err))
		return
	}
	client, err := d.ownNode(listen)
	switch fault.Code(err) {
	case "wrong_server_key":
		d.addFinding(Wrong, "port", "stop that server, or choose another port",
			"the server at %s does not present this node's key", listen)
	default:
		if err != nil {
			d.addFinding(Wrong, "port", "stop the program that listens there, or choose another port",
				"%s is in use by another program: %v", listen, err)
			return
		}
		d.ok("port", "the node listens on %s", listen)
		if err := d.ready(client); err != nil {
			d.addFinding(Warning, "port", fault.Hint(err), "the node is not accepting records: %v [%s]", err, fault.Code(err))
		}
	}
}

func (d *doctor) ready(client *client.Client) error {
	_, err := client.Get(d.ctx, "/readyz")
	return err
}

// ownNode connects to the local node, pinning its registered TLS key. If the registered key could not be fetched
// from any node, ownNode tries the keys in both the current and the replacement key file.
func (d *doctor) ownNode(listen string) (cl *client.Client, err error) {
	identities, err := d.cl.Identities("node/"+d.id, d.Passphrase)
	if err != nil {
		return nil, err
	}
	host, port, err := net.SplitHostPort(listen)
	if err != nil {
		return nil, err
	}
	if ip := net.ParseIP(host); ip != nil && ip.IsUnspecified() {
		listen = net.JoinHostPort("localhost", port)
	}
	pins := []string{d.currentKeys()[keyfile.UseTLS]}
	if pins[0] == "" {
		pins = nil
		for _, id := range identities {
			pins = append(pins, id.Pin())
		}
	}
	for _, pin := range pins {
		cl = client.NewClient(listen, pin, identities[0], nil)
		ctx, cancel := context.WithTimeout(d.ctx, health.Timeout)
		_, err = cl.Get(ctx, "/healthz")
		cancel()
		if fault.Code(err) != "wrong_server_key" {
			break
		}
	}
	return cl, err
}

// hasFailure reports whether any check on the given topics failed.
func (d *doctor) hasFailure(about ...string) bool {
	return slices.ContainsFunc(d.lines, func(l Line) bool { return l.State == Wrong && slices.Contains(about, l.About) })
}

// examinePeers checks each peer's reachability, key, origin, tree and clock.
func (d *doctor) examinePeers() {
	nodes := d.others()
	var heads []*health.Head
	var names []string
	var ahead []time.Duration
	versionChecked := false
	for _, n := range nodes {
		if n.ID == d.id || n.Client == nil {
			if n.ID != d.id && n.State == "unreachable" {
				d.fails("peer", fmt.Errorf("%s: %w", n.ID, n.Why))
			}
			continue
		}
		ctx, cancel := context.WithTimeout(d.ctx, health.Timeout)
		off, err := n.Client.Ahead(ctx, d.Now)
		cancel()
		if err != nil {
			d.addFinding(Wrong, "peer", fault.Hint(err), "%s can't be reached: %s [%s]", n.ID, health.Shortly(err), fault.Code(err))
			continue
		}
		ahead = append(ahead, off)
		st, err := n.Client.Status(d.ctx)
		if err == nil && !versionChecked {
			d.examineVersion(st, n.ID)
			versionChecked = true
		}
		h, err := health.FetchHead(d.ctx, n.Client)
		switch {
		case err != nil:
			d.addFinding(Warning, "peer", fault.Hint(err), "%s responds, but has no checkpoint: %v", n.ID, err)
		case h.Origin != d.founding.Origin:
			d.addFinding(Wrong, "peer", "compare the genesis files", "%s is a node of another log: %s", n.ID, h.Origin)
		default:
			d.ok("peer", "%s responds with the right key; its checkpoint has %d leaves", n.ID, h.Size)
			heads, names = append(heads, h), append(names, n.ID)
		}
	}
	d.examineClock(ahead)
	d.examineTree(heads, names)
}

// others returns the nodes to query, using their current keys if known.
func (d *doctor) others() []health.Node {
	var as *certs.TLSIdentity
	if d.peer != nil {
		as = d.peer.Identity()
	}
	return health.Nodes(d.cl, d.peer, d.now, func(id string) (*client.Client, error) { return d.cl.ClientAs(id, as) })
}

func (d *doctor) examineClock(ahead []time.Duration) {
	if len(ahead) == 0 {
		d.addFinding(Warning, "clock", "run the check again when other nodes are reachable",
			"there is no node to compare the clock with")
		return
	}
	slices.Sort(ahead)
	off := -(ahead[len(ahead)/2] + ahead[(len(ahead)-1)/2]) / 2 // local offset from the peers' median
	message := fmt.Sprintf("%+.1f s off the median of %d other nodes", off.Seconds(), len(ahead))
	switch do := "synchronise the clock with a time service (chrony, systemd-timesyncd or ntpd)"; {
	case off.Abs() > skewBad:
		d.addFinding(Wrong, "clock", do, "%s: a node with this clock can't lead", message)
	case off.Abs() > skewSlow:
		d.addFinding(Warning, "clock", do, "%s", message)
	default:
		d.ok("clock", "%s", message)
	}
}

// examineTree compares the nodes' roots at the smallest of their published sizes.
func (d *doctor) examineTree(heads []*health.Head, names []string) {
	if len(heads) < 2 {
		return
	}
	size := heads[0].Size
	for _, h := range heads {
		size = min(size, h.Size)
	}
	roots := map[[32]byte][]string{}
	for i, h := range heads {
		root, err := h.RootAt(d.ctx, size)
		if err != nil {
			d.addFinding(Warning, "tree", fault.Hint(err), "the tree of %s can't be compared: %v", names[i], err)
			continue
		}
		roots[root] = append(roots[root], names[i])
	}
	if len(roots) > 1 {
		d.addFinding(Wrong, "tree", "save the checkpoints as evidence, and read docs/design/threat-model.md before continuing",
			"the nodes have different trees at size %d: %v", size, roots)
		return
	}
	for _, same := range roots {
		if len(same) > 1 {
			d.ok("tree", "%d nodes have the same tree at size %d", len(same), size)
		}
	}
}
