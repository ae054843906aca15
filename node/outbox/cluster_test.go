package outbox

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
)

// envWorkshop makes the test binary run as a workshop process, which a test can kill.
const envWorkshop = "MILEPOST_TEST_WORKSHOP"

func TestMain(m *testing.M) {
	if text := os.Getenv(envWorkshop); text != "" {
		if err := runWorkshopProcess([]byte(text)); err != nil {
			fmt.Fprintln(os.Stderr, "workshop:", err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// place configures a workshop process.
type place struct {
	Dir, Address, Pin string // cluster directory, and address and TLS pin of one node
	Queue, Folder     string
	Origin            string
}

// runWorkshopProcess runs until the parent test exits or kills it.
func runWorkshopProcess(text []byte) error {
	var p place
	if err := json.Unmarshal(text, &p); err != nil {
		return err
	}
	go func() {
		io.Copy(io.Discard, os.Stdin) // returns when the parent exits
		os.Exit(3)
	}()
	cl := &cluster.Cluster{}
	cl.SetDir(p.Dir)
	tls, err := keyfile.ReadKeyFile(cl.KeyPath(member, keyfile.UseTLS), nil)
	if err != nil {
		return err
	}
	identity, err := tls.TLS()
	if err != nil {
		return err
	}
	q, err := Create(Config{Dir: p.Queue, Origin: p.Origin, Member: member})
	if err != nil {
		return err
	}
	l, err := Listen("127.0.0.1:0")
	if err != nil {
		return err
	}
	w, err := NewWorkshop(WorkshopConfig{
		Queue: q, Log: client.NewClient(p.Address, p.Pin, identity, nil), Signer: recordKey(cl), Origin: p.Origin, Member: member, Zone: time.UTC,
		Listener: l, Token: "token", Wait: 90 * time.Second, Folder: p.Folder, Poll: 10 * time.Millisecond,
	})
	if err != nil {
		return err
	}
	fmt.Println(l.Addr())
	return w.Run(context.Background())
}

func recordKey(cl *cluster.Cluster) func() (certs.Signer, error) {
	return func() (certs.Signer, error) {
		k, err := keyfile.ReadKeyFile(cl.KeyPath(member, keyfile.UseRecord), nil)
		if err != nil {
			return nil, err
		}
		return k.Signer()
	}
}

func startCluster(t *testing.T) (*embed.Cluster, string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 90*time.Second)
	defer cancel()
	c, err := embed.Start(ctx, embed.Config{Dir: t.TempDir()})
	must(t, err)
	t.Cleanup(c.Stop)
	f, err := cluster.ReadFounding(c.Cluster.FoundingPath())
	must(t, err)
	return c, f.Origin
}

// vehicle returns an unsigned record for the i-th test vehicle.
func vehicle(i int) (vin string, data []byte) {
	vin = fmt.Sprintf("VF1AAAA%010d", i)
	return vin, []byte(strings.Replace(string(unsigned(i)), "VF1AAAA0000000001", vin, 1))
}

// once checks that a vehicle has one record on the log.
func once(t *testing.T, c *embed.Cluster, vin string) {
	t.Helper()
	cl, err := c.Cluster.Client("lyon", member, nil)
	must(t, err)
	defer cl.Close()
	var data []byte
	(&testEndpoint{t: t}).until("an answer about "+vin, func() bool {
		data, err = cl.Get(t.Context(), client.HistoryPath("vehicle/"+vin)+"?consistency=strict")
		return err == nil // a busy machine may briefly have no leader
	})
	var h client.HistoryAnswer
	must(t, json.Unmarshal(data, &h))
	if len(h.Entries) != 1 {
		t.Errorf("%s has %d records on the log, not 1", vin, len(h.Entries))
	}
}

// dropFile writes a file atomically.
func dropFile(t *testing.T, dir, name string, data []byte) {
	t.Helper()
	tmp := filepath.Join(dir, "."+name)
	must(t, os.WriteFile(tmp, data, 0o644))
	must(t, os.Rename(tmp, filepath.Join(dir, name)))
}

// A workshop works in-process with a leader, a follower and a non-voting node.
func TestWorkshopOfANode(t *testing.T) {
	t.Parallel()
	c, origin := startCluster(t)
	for i, id := range []string{"lyon", "turin", "mutual"} {
		l, err := Listen("127.0.0.1:0")
		must(t, err)
		q, err := Create(Config{Dir: filepath.Join(t.TempDir(), "q"), Origin: origin, Member: member})
		must(t, err)
		folder := t.TempDir()
		w, err := NewWorkshop(WorkshopConfig{
			Queue: q, Log: c.Nodes[id], Signer: recordKey(c.Cluster), Origin: origin, Member: member, Zone: time.UTC,
			Listener: l, Token: "token", Wait: 90 * time.Second, Folder: folder, Poll: 10 * time.Millisecond,
		})
		must(t, err)
		d := &testEndpoint{w, t, "http://" + l.Addr().String()}
		d.run()
		vin, data := vehicle(10 + i)
		status, ans, _ := d.ask("POST", "/v1/sign", "job-1", data, nil)
		if status != 200 || ans.Status != Acknowledged || !strings.HasPrefix(ans.Receipt, "c2sp.org/tlog-proof@v1\n") {
			t.Fatalf("%s: %d %+v", id, status, ans)
		}
		once(t, c, vin)
		// The log refuses a record that refers to a missing record.
		answer := strings.Replace(strings.Replace(string(data), "odometer.reading", "dispute.answered", 1), string(data[strings.Index(string(data), `"body"`):]),
			fmt.Sprintf(`"body": {"case": %q, "prev": %[1]q, "position": "denies"}}`, strings.Repeat("0", 64)), 1)
		if status, ans, code := d.ask("POST", "/v1/sign", "job-2", []byte(answer), nil); status != 422 || ans.Status != Refused || code == "" {
			t.Fatalf("%s: %d %+v %s", id, status, ans, code)
		}
		vin, data = vehicle(20 + i)
		dropFile(t, folder, "job.json", data)
		d.until("the response file", func() bool {
			_, err := os.Stat(filepath.Join(folder, "done", "job.json"))
			return err == nil
		})
		once(t, c, vin)
	}
}

// child is a workshop in a process of its own.
type child struct {
	cmd   *exec.Cmd
	stdin io.Closer
	url   string
}

func startChild(t *testing.T, p place) *child {
	t.Helper()
	self, err := os.Executable()
	must(t, err)
	text, err := json.Marshal(p)
	must(t, err)
	ch := &child{cmd: exec.Command(self)}
	ch.cmd.Env = append(os.Environ(), envWorkshop+"="+string(text))
	ch.cmd.Stderr = os.Stderr
	ch.stdin, err = ch.cmd.StdinPipe()
	must(t, err)
	out, err := ch.cmd.StdoutPipe()
	must(t, err)
	must(t, ch.cmd.Start())
	line, err := bufio.NewReader(out).ReadString('\n')
	must(t, err)
	ch.url = "http://" + strings.TrimSpace(line)
	return ch
}

// kill sends SIGKILL.
func (ch *child) kill() {
	ch.cmd.Process.Kill()
	ch.cmd.Wait()
	ch.stdin.Close()
}

// Every record is logged exactly once, although the workshop is killed repeatedly while files and requests arrive.
func TestKilledWorkshop(t *testing.T) {
	t.Parallel()
	const asked, dropped, kills = 12, 12, 6
	c, origin := startCluster(t)
	entry, err := c.Cluster.Node("turin")
	must(t, err)
	k, err := keyfile.ReadKeyFile(c.Cluster.KeyPath("node/turin", keyfile.UseTLS), nil)
	must(t, err)
	pin, err := k.Public()
	must(t, err)
	p := place{Dir: c.Cluster.Path(), Address: entry.Address, Pin: pin, Queue: filepath.Join(t.TempDir(), "q"), Folder: t.TempDir(), Origin: origin}

	var mu sync.Mutex
	ch := startChild(t, p)
	defer func() { ch.kill() }()
	url := func() string { mu.Lock(); defer mu.Unlock(); return ch.url }
	signed := func() int {
		names, _ := osDisk{}.list(filepath.Join(p.Queue, requestsDir))
		n := 0
		for _, name := range names {
			if !strings.HasPrefix(name, partial) {
				n++
			}
		}
		return n
	}
	var wg sync.WaitGroup
	stopped := make(chan struct{})
	hashes := make([]string, asked)
	for i := range asked {
		wg.Go(func() {
			_, data := vehicle(100 + i)
			for end := time.Now().Add(90 * time.Second); time.Now().Before(end); <-time.After(5 * time.Millisecond) {
				select {
				case <-stopped:
					return
				default:
				}
				if i > 2*signed() { // pace the input, so that each kill interrupts some work
					continue
				}
				r, err := http.NewRequest("POST", url()+"/v1/sign", strings.NewReader(string(data)))
				if err != nil {
					t.Error(err)
					return
				}
				r.Header.Set("Authorization", "Bearer token")
				r.Header.Set("Content-Type", "application/json")
				r.Header.Set("Idempotency-Key", fmt.Sprint("job-", i))
				resp, err := http.DefaultClient.Do(r)
				if err != nil {
					continue // killed
				}
				var ans Answer
				err = json.NewDecoder(resp.Body).Decode(&ans)
				resp.Body.Close()
				if err == nil && resp.StatusCode == 200 && ans.Status == Acknowledged {
					hashes[i] = ans.LeafHash
					return
				}
				if err == nil && resp.StatusCode < 500 && resp.StatusCode != 202 {
					t.Errorf("job %d: %d %+v", i, resp.StatusCode, ans)
					return
				}
			}
		})
	}
	for i := range dropped {
		_, data := vehicle(200 + i)
		dropFile(t, p.Folder, fmt.Sprintf("%d.json", i), data)
	}
	d := &testEndpoint{t: t}
	func() {
		defer func() {
			if t.Failed() {
				close(stopped)
			}
			wg.Wait()
		}()
		for n := 1; n <= kills; n++ {
			d.until("more signed records", func() bool { return signed() >= n*(asked+dropped)/(kills+1) })
			ch.kill()
			next := startChild(t, p)
			mu.Lock()
			ch = next
			mu.Unlock()
		}
	}()
	d.until("a response to every file", func() bool {
		found, _ := filepath.Glob(filepath.Join(p.Folder, "done", "*.answer.json"))
		left, _ := filepath.Glob(filepath.Join(p.Folder, "pending", "*.json"))
		return len(found) == dropped && len(left) == 0
	})
	for i := range asked {
		vin, _ := vehicle(100 + i)
		if hashes[i] == "" {
			t.Errorf("job %d has no response", i)
		}
		once(t, c, vin)
	}
	for i := range dropped {
		vin, _ := vehicle(200 + i)
		once(t, c, vin)
	}
	q, err := Open(Config{Dir: p.Queue, Origin: origin, Member: member})
	must(t, err)
	sent, err := q.Acknowledged()
	if must(t, err); sent != asked+dropped {
		t.Errorf("%d are acknowledged, not %d", sent, asked+dropped)
	}
	if pending, err := q.Pending(); err != nil && fault.Code(err) != "file" || len(pending) > 0 {
		t.Errorf("%d are pending: %v", len(pending), err)
	}
}
