package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/node/web"
)

// Config configures the demo.
type Config struct {
	Dir   string           // an empty directory for the log and the desks
	Page  []byte           // the web page that checks proof files; needed for sharing histories by link
	Ready func(url string) // called with the URL of the page on which visitors choose a role
}

// world is a running demo. The functions that create its data pass their errors to the check method. After the first
// error, the remaining steps do nothing. Only one goroutine may call check.
type world struct {
	ctx     context.Context
	running *errgroup.Group
	log     *embed.Cluster
	desks   map[string]*app.Desk // by member
	users   map[string]user      // by role ID
	err     error

	timeline
	systems   systems
	outside   outside
	random    *rand.Rand
	vehicles  []*vehicle              // the garage's vehicles; see world.vehicle
	followers []func(context.Context) // background work that starts once the clock has reached the present
}

// user is an account at a desk.
type user struct {
	authz.Principal
	desk *app.Desk
}

// check records err if it is not nil, and reports whether all steps have succeeded so far.
func (w *world) check(err error) bool {
	w.err = cmp.Or(w.err, err)
	return w.err == nil
}

// Run serves the demo until ctx is cancelled.
func Run(ctx context.Context, cfg Config) error {
	return run(ctx, cfg, func(_ *world, url string) { cfg.Ready(url) })
}

func run(ctx context.Context, cfg Config, ready func(w *world, url string)) (err error) {
	if err := i18n.Load(assets); err != nil {
		return err
	}
	w := &world{desks: map[string]*app.Desk{}, users: map[string]user{}, random: rand.New(rand.NewPCG(1, 1))}
	if err := w.rewind(); err != nil {
		return err
	}
	w.log, err = embed.New(embed.Config{
		Dir: cfg.Dir, Text: clusterFile, LastWord: embed.WriteFile(cfg.Dir, clusterFile), Now: w.now, Timeout: "3s",
		// The nodes share one process and their data is disposable, so they can do less while they are idle.
		Each: func(_ string, c *node.Config) { c.IdleInterval, c.Scrub = 250*time.Millisecond, -1 },
	})
	if err != nil {
		return err
	}
	defer w.log.Stop()
	for _, n := range w.log.Cluster.Nodes {
		if err := w.log.Run(n.ID); err != nil {
			return err
		}
	}

	ctx, stop := context.WithCancel(ctx)
	defer stop()
	w.running, w.ctx = errgroup.WithContext(ctx)
	if address := w.start(cfg); w.err == nil {
		ready(w, address)
	} else {
		stop()
	}
	w.check(w.running.Wait())
	for _, d := range w.desks {
		w.check(d.Close())
	}
	return w.err
}

// start opens the desks and creates their data. It returns the URL of the page on which visitors choose a role.
func (w *world) start(cfg Config) string {
	// The start allocates much and retains little, so collecting less often saves time at a small cost in memory.
	defer debug.FreeOSMemory()
	defer debug.SetGCPercent(debug.SetGCPercent(500))
	if cfg.Page != nil {
		w.startWebsite(cfg)
	}
	w.startOutside(filepath.Join(cfg.Dir, "mail"))
	w.startDesks(cfg) // meanwhile the nodes elect their leader
	electing, elected := context.WithTimeout(w.ctx, time.Minute)
	defer elected()
	if w.err != nil || !w.check(w.log.Ready(electing)) {
		return ""
	}
	if w.connectSystems(); w.err != nil {
		return ""
	}
	defer w.systems.node.Close()
	w.createHistory()
	if w.err != nil {
		return ""
	}
	for _, follow := range w.followers {
		w.background(follow)
	}
	const preferredPort = 7490
	listener, address := w.listen(preferredPort)
	if w.err == nil {
		w.serve(listener, w.chooser(address))
	}
	return address.String()
}

// createHistory plays the scenes. Meanwhile the desks only run their jobs: a desk that followed the log would read
// each history again after every record.
func (w *world) createHistory() {
	ctx, stop := context.WithCancel(w.ctx)
	var jobs sync.WaitGroup
	defer jobs.Wait()
	defer stop()
	for _, d := range w.desks {
		jobs.Go(func() { d.Jobs.Run(ctx) })
	}
	for _, scene := range scenes {
		if w.err == nil {
			scene(w)
		}
	}
	w.play()
}

// listen opens the given port on the loopback interface. If the port is 0 or is in use, it chooses a free port.
func (w *world) listen(port int) (net.Listener, *url.URL) {
	listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
	if err != nil {
		listener, err = net.Listen("tcp", "127.0.0.1:0")
	}
	if w.check(err); err != nil {
		return nil, &url.URL{}
	}
	// Close the listener even if no server is ever started on it.
	context.AfterFunc(w.ctx, func() { listener.Close() })
	return listener, &url.URL{Scheme: "http", Host: fmt.Sprintf("localhost:%d", listener.Addr().(*net.TCPAddr).Port)}
}

func (w *world) serve(listener net.Listener, handler http.Handler) {
	w.running.Go(func() error {
		if err := web.Serve(w.ctx, listener, nil, handler); w.ctx.Err() == nil {
			return err
		}
		return nil
	})
}

func (w *world) background(run func(context.Context)) {
	w.running.Go(func() error {
		run(w.ctx)
		return nil
	})
}

// startWebsite serves the page that buyers open from a shared link.
func (w *world) startWebsite(cfg Config) {
	listener, address := w.listen(0)
	policy, policyErr := w.log.Policy()
	lyon, err := w.log.Client("lyon", garage)
	if !w.check(errors.Join(policyErr, err)) {
		return
	}
	site, err := web.New(web.Config{
		Page: cfg.Page, Policy: policy, Dir: filepath.Join(cfg.Dir, "web"), Member: lyon.Identity(),
		Nodes: []web.Node{{Address: lyon.Address, Pin: lyon.Pin()}}, Now: w.now, Log: slog.New(slog.DiscardHandler),
	})
	if w.check(err) {
		w.log.Cluster.Website = address.String()
		w.followers = append(w.followers, func(ctx context.Context) { site.Follow(ctx) })
		w.serve(listener, site.Handler())
	}
}

// startDesks opens the members' desks concurrently, and serves them.
func (w *world) startDesks(cfg Config) {
	type site struct {
		staff, portal net.Listener
		desk          *app.Desk
	}
	sites := map[string]*site{}
	var opening errgroup.Group
	for _, r := range roles {
		if w.err != nil || sites[r.member] != nil {
			continue
		}
		s, config := &site{}, app.Config{
			Cluster: w.log.Cluster, Member: r.member, Page: cfg.Page, Now: w.now, Disposable: true,
			Dir: filepath.Join(cfg.Dir, "desk", strings.ReplaceAll(r.member, "/", "_")),
		}
		var address *url.URL
		s.staff, address = w.listen(0)
		config.URL = address.String()
		if slices.ContainsFunc(roles, func(other role) bool { return other.member == r.member && !other.role.IsStaff() }) {
			s.portal, address = w.listen(0)
			config.PortalURL = address.String()
			w.check(w.outside.connect(&config))
		}
		sites[r.member] = s
		opening.Go(func() (err error) {
			s.desk, err = app.Open(w.ctx, config)
			return err
		})
	}
	w.check(opening.Wait())
	for member, s := range sites {
		if s.desk != nil {
			w.desks[member] = s.desk // to be closed, even after an error
		}
		if w.err != nil {
			continue
		}
		w.followers = append(w.followers, s.desk.Run)
		if w.serve(s.staff, s.desk.Handler()); s.portal != nil {
			w.serve(s.portal, s.desk.PortalHandler())
		}
	}
}
