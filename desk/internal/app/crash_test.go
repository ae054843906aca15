package app_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/web"
)

var kills = flag.Int("kills", 12, "number of times that TestKillsDuringSaves_Long kills the desk")

func killCount() int {
	if testing.Short() {
		return 3
	}
	return *kills
}

const deskProcessVariable = "MILEPOST_TEST_DESK_PROCESS"

// deskProcessConfig is passed to a child process as JSON.
type deskProcessConfig struct {
	ClusterFile, ClusterDir string
	Nodes                   []cluster.NodeConfig
	Dir, URL, Listen        string
}

// A copy of the test binary that is started with deskProcessVariable runs a desk instead of the tests.
func init() {
	if config := os.Getenv(deskProcessVariable); config != "" {
		fmt.Fprintln(os.Stderr, runDeskProcess(config))
		os.Exit(1)
	}
}

func runDeskProcess(configJSON string) error {
	var cfg deskProcessConfig
	if err := json.Unmarshal([]byte(configJSON), &cfg); err != nil {
		return err
	}
	c, err := cluster.ParseCluster([]byte(cfg.ClusterFile))
	if err != nil {
		return err
	}
	c.SetDir(cfg.ClusterDir)
	c.Nodes = cfg.Nodes
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute) // in case the parent dies first
	defer cancel()
	d, err := app.Open(ctx, app.Config{Cluster: c, Member: desktest.Lyon, Dir: cfg.Dir, URL: cfg.URL})
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", cfg.Listen)
	if err != nil {
		return err
	}
	go d.Run(ctx)
	fmt.Println("ready")
	return web.Serve(ctx, listener, nil, d.Handler())
}

type deskProcess struct {
	output *bufio.Scanner // yields a line once the desk listens
	kill   func()
}

func startDeskProcess(t *testing.T, cfg app.Config, clusterFile, listen string) deskProcess {
	config, err := json.Marshal(deskProcessConfig{
		ClusterFile: clusterFile, ClusterDir: cfg.Cluster.Path(), Nodes: cfg.Cluster.Nodes,
		Dir: cfg.Dir, URL: cfg.URL, Listen: listen,
	})
	desktest.Must(t, err)
	command := exec.Command(os.Args[0])
	command.Env, command.Stderr = append(os.Environ(), deskProcessVariable+"="+string(config)), t.Output()
	output, err := command.StdoutPipe()
	desktest.Must(t, err)
	desktest.Must(t, command.Start())
	kill := sync.OnceFunc(func() {
		command.Process.Kill()
		command.Wait()
	})
	t.Cleanup(kill)
	return deskProcess{output: bufio.NewScanner(output), kill: kill}
}

// persistentClerk enters one visit after another. It repeats an interrupted request, but never an acknowledged one.
type persistentClerk struct {
	user     *desktest.User
	next     int        // number of the vehicle being entered
	form     url.Values // nil between visits
	attached bool
	saved    []string // VINs
}

// enterVisit completes the current visit or enters a new one. It returns false if the connection breaks.
func (c *persistentClerk) enterVisit(t *testing.T) bool {
	post := func(path, body string, want int) bool {
		response, err := c.user.Client.Post(c.user.Desk.URL.String()+path,
			"application/x-www-form-urlencoded", strings.NewReader(body))
		if err != nil {
			return false
		}
		defer response.Body.Close()
		target := response.Header.Get("Location")
		if response.StatusCode != want || target != "" && target != "/visit/"+c.form.Get("id") {
			page, _ := io.ReadAll(response.Body)
			t.Errorf("%s: status %d, redirect %q: %s", path, response.StatusCode, target, page)
			return false
		}
		return true
	}
	vin := desktest.VIN(c.next)
	if c.form == nil {
		c.form = desktest.Set(nil, "id", drafts.NewID(time.Now()), "editor", drafts.NewID(time.Now()),
			"vin", vin, "km", "5000", "seen", "first_record "+vin+" 5000 KMT",
			"customer", fmt.Sprint("Odile Exemple ", c.next), "work0", "Brakes", "price0", "731.45")
	}
	invoice := string(desktest.PDF("Invoice for Odile Exemple"))
	c.attached = c.attached || post("/visit/"+c.form.Get("id")+"/papers", invoice, http.StatusOK)
	if !c.attached || !post("/visit", c.form.Encode(), http.StatusSeeOther) {
		return false
	}
	c.saved, c.next, c.form, c.attached = append(c.saved, vin), c.next+1, nil, false
	return true
}

func wantUnreadable(t *testing.T, dir string, texts ...string) {
	t.Helper()
	desktest.Must(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		for _, text := range texts {
			if bytes.Contains(content, []byte(text)) {
				t.Errorf("%q is readable in %s", text, path)
			}
		}
		return err
	}))
}

// Two clerks save visits while the desk follows the change feed, and the desk is killed at random moments.
func TestKillsDuringSaves_Long(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada := d.Hire("Ada", authz.Reception)
	ada.Client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	clerks := []*persistentClerk{{user: ada, next: 1_000_000}, {user: ada, next: 2_000_000}}
	d.Stop()

	var vehicles []string
	// window is the time from start-up until two saves have finished. It adapts the timing of the kills to the
	// machine's speed.
	var window time.Duration
	for round := range killCount() {
		vehicles = append(vehicles, desktest.VIN(round)) // the desk learns of these only from the feed
		d.Cluster.Reading(desktest.Lyon, desktest.VIN(round), 5000, 0)
		process := startDeskProcess(t, d.Config, desktest.ClusterFile, d.Address)
		if !process.output.Scan() {
			t.Fatalf("the desk did not start after %d kills", round)
		}
		if start := time.Now(); round == 0 {
			clerks[0].enterVisit(t)
			clerks[1].enterVisit(t)
			window = time.Since(start)
		}
		var working sync.WaitGroup
		for _, clerk := range clerks {
			working.Go(func() {
				for clerk.enterVisit(t) {
				}
			})
		}
		time.Sleep(rand.N(window))
		process.kill()
		working.Wait()
		wantUnreadable(t, d.Config.Dir, "Exemple", "exemple", "VF1AAAA")
	}

	d.Start()
	var saved []string
	for _, clerk := range clerks {
		if !clerk.enterVisit(t) {
			t.Fatal("the last visit was not saved")
		}
		saved = append(saved, clerk.saved...)
	}
	t.Logf("%d visits were saved across %d kills", len(saved), killCount())
	d.Drain()
	d.Sync()
	desktest.Must(t, d.DB.Check(t.Context()))
	node := d.Cluster.As(desktest.Lyon)
	for _, vin := range saved {
		work := wantRecords(t, d.Cluster, vin, "odometer.reading", "service.visit")[1]
		stored, err := node.Documents(t.Context(), fmt.Sprintf("%x", work.Hash))
		desktest.Must(t, err)
		if all := stored.Documents; len(all) != 2 || len(all[0].Nodes) != 1 || len(all[1].Nodes) != 1 {
			t.Errorf("the node lacks the invoice or price of %s: %+v", vin, all)
		}
	}
	for _, table := range []string{"visits", "customers", "amounts", "audit_events WHERE action = 'visit.checked_in'"} {
		wantRows(t, d, len(saved), table)
	}
	for _, vin := range append(vehicles, saved...) {
		found, err := d.Vehicles.Search(t.Context(), ada.Principal, vin, "")
		if err != nil || len(found.Items) != 1 || found.Items[0].Reading.Value != 5000 {
			t.Errorf("searching for %s finds %+v (%v)", vin, found.Items, err)
		}
	}
}
