package node

import (
	"cmp"
	"context"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/internal/disk"
	"github.com/milepost-log/milepost/node/internal/lifecycle"
	"github.com/milepost-log/milepost/node/internal/metrics"
	"github.com/milepost-log/milepost/node/internal/peers"
	"github.com/milepost-log/milepost/node/wire"
	"github.com/milepost-log/milepost/verify"
)

// withDefaults fills in the settings that the caller left at their zero value.
func (c Config) withDefaults() Config {
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.measure == nil {
		c.measure = Room
	}
	c.Log = cmp.Or(c.Log, slog.New(slog.DiscardHandler))
	c.Scrub = cmp.Or(c.Scrub, DefaultScrub)
	c.MinFree = cmp.Or(c.MinFree, DefaultMinFree)
	c.MaxRequests = cmp.Or(c.MaxRequests, api.DefaultMaxRequests)
	c.diskCheckEvery = cmp.Or(c.diskCheckEvery, diskCheckEvery)
	c.lookEvery = cmp.Or(c.lookEvery, peers.DefaultPollEvery)
	c.hooks = cmp.Or(c.hooks, &testHooks{})
	return c
}

// Start opens a node's data directory, creating it if necessary, and starts the node.
func Start(cfg Config) (*Node, error) {
	cfg = cfg.withDefaults()
	entry, err := cfg.Cluster.Node(cfg.ID)
	if err != nil {
		return nil, err
	}
	founding, err := cluster.ReadFounding(cfg.Cluster.FoundingPath())
	if err != nil {
		return nil, err
	}
	n := &Node{
		id: cfg.ID, origin: founding.Origin, dir: cfg.Cluster.DataPath(cfg.ID),
		cluster: cfg.Cluster, founding: founding, predecessor: verify.PredecessorOf(founding.Genesis),
		log: slog.New(withCodes{cfg.Log.Handler()}), now: cfg.Now, metrics: metrics.New(), hooks: cfg.hooks,
	}
	n.life = lifecycle.New(n.log, n.shutDown)
	if err := n.start(cfg, entry); err != nil {
		n.release()
		return nil, err
	}
	n.log.Info("node is up", "address", entry.Address, "origin", n.origin, "version", client.Build())
	return n, nil
}

func (n *Node) start(cfg Config, entry *cluster.NodeConfig) error {
	watchdog := disk.NewWatchdog(n.metrics.StoreSeconds, cfg.hang)
	if err := n.open(cfg, watchdog); err != nil {
		return err
	}
	n.assembleConsensus(cfg, entry.Address)
	n.assembleServices(cfg, entry.Address, watchdog)
	n.observeState(watchdog)
	if err := n.listen(cfg, entry); err != nil {
		return err
	}
	if view := n.tree.View(); view != nil {
		n.heads.Add(view)
	}
	n.exchange.Restore()
	n.witness.LoadMarker()
	n.disk.Check()
	// Raft starts last, because the state machine calls into the other components.
	if err := n.startRaft(); err != nil {
		return err
	}
	n.life.Go(func() { n.server.Serve(n.port.HTTPS()) })
	n.life.Go(n.api.Run)
	n.life.Run(
		n.batcher.Run, n.rounds.Run, n.exchange.Run, n.witness.Remember, n.peers.Run,
		n.membership.Reconcile, n.membership.Discover, n.scrubber.Run, n.scrubber.RunRepairs,
		n.bootstrapLog, n.logChanges, n.attester.RunWitnesses, n.attester.RunTimestamps,
		func(ctx context.Context) { n.watchDisk(ctx, cfg.diskCheckEvery) },
		func(ctx context.Context) { n.documents.Run(ctx, max(cfg.Scrub, 0)) },
	)
	if cfg.Metrics != "" {
		n.life.Go(func() { n.serveMetrics(cfg.Metrics) })
	}
	// Stop does not wait for these two goroutines, so that it can return when a disk hangs.
	go n.stopIfHung(watchdog, cfg.hangTicks)
	if cfg.Backups.Dir != "" {
		go n.keepBackups(n.life.Context(), cfg.Backups)
	}
	return nil
}

// listen opens the node's port and prepares the HTTPS server.
func (n *Node) listen(cfg Config, entry *cluster.NodeConfig) (err error) {
	address := cmp.Or(entry.Listen, entry.Address)
	n.port, err = wire.Listen(address, wire.Config{
		Identity: n.keys.Identity(), Advertise: entry.Address, Dialer: cfg.Dial,
		RaftPeer: n.registry.RaftPeer, HTTPSPeer: n.registry.RejectRevoked, Holder: n.registry.Holder,
		PinsOf: n.peers.PinsAt, AlsoAt: n.peers.FallbackAddress,
		Refused: func(_ net.Addr, reason string, _ error) { n.metrics.ConnsRefused.WithLabelValues(reason).Inc() },
	})
	if err != nil {
		return fault.New("listen", address, "the node's port cannot be opened").Because(err).WithHint(wire.ListenHint(err))
	}
	n.metrics.Registry.MustRegister(gauges{n})
	if err := n.openDocuments(cfg); err != nil {
		return err
	}
	n.api = api.New(api.Config{
		Ctx: n.life.Context(), Node: n, ID: n.id, Dir: n.dir, Origin: n.origin, Cluster: n.cluster,
		Passphrase: cfg.Passphrase, Log: n.log, Now: n.now, State: n.state, Heads: n.heads, Documents: n.documents,
		PerSecond: float64(cfg.MaxRequests), RateClock: cfg.rateClock, ReadsEvery: cfg.ReadLogInterval,
		Others: n.endpoints(), Says: n.hooks.submit, Attester: n.attester, Stale: n.staleError,
		Refusals: func(code string) { n.metrics.Refusals.WithLabelValues(code).Inc() },
	})
	n.server = &http.Server{
		Handler: n.api.Routes(), ConnContext: api.WithPin, MaxHeaderBytes: 32 << 10,
		ReadHeaderTimeout: 10 * time.Second, ReadTimeout: time.Minute,
		WriteTimeout: 5 * time.Minute, IdleTimeout: 2 * time.Minute,
		ErrorLog: slog.NewLogLogger(n.log.Handler(), slog.LevelDebug),
	}
	return nil
}
