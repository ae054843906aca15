package webhooks

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

var (
	senderPath     = flag.String("sender", "", "database of the sender that TestDeliverySurvivesKills_Long starts")
	senderTarget   = flag.String("target", "", "origin to which that sender may connect")
	receiverSecret = flag.String("receiver", "", "secret of the receiver that TestDeliverySurvivesKills_Long starts")
)

// The receiver reports each event and waits for the test's decision, so every kill interrupts a request. An event
// counts as received only if the test lets the receiver respond.
func TestDeliverySurvivesKills_Long(t *testing.T) {
	switch {
	case *senderPath != "":
		retryDelays = slices.Repeat([]time.Duration{0}, 100)
		newService(t, openFile(t, *senderPath), *senderTarget).Run(t.Context())
	case *receiverSecret != "":
		receive(t)
	case testing.Short() || runtime.GOOS == "windows":
		t.Skip("starts processes that inherit a socket")
	}
	// The test owns the port throughout, so that no other program can take it between two receivers.
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer listener.Close()
	socket, err := listener.(*net.TCPListener).File()
	must(t, err)
	defer socket.Close()

	const events, killEvery = 60, 10
	path, target := filepath.Join(t.TempDir(), store.FileName), "http://"+listener.Addr().String()
	db := openFile(t, path)
	secret := subscribe(t, newService(t, db, target), target)
	for index := range uint64(events) {
		storetest.Update(t, db, VehicleChange{LogIndex: index}.Publish)
	}
	must(t, db.Close())

	startSender := func() child { return start(t, socket, "-sender="+path, "-target="+target) }
	startReceiver := func() child { return start(t, socket, "-receiver="+secret) }
	sender, receiver := startSender(), startReceiver()
	ids, received := map[uint64]string{}, map[uint64]bool{}
	for request := 1; len(received) < events; request++ {
		var index uint64
		var id string
		receiver.output.Scan()
		if _, err := fmt.Sscanf(receiver.output.Text(), "verified %d %s", &index, &id); err != nil {
			t.Fatalf("after %d events, the receiver reported %q", len(received), receiver.output.Text())
		}
		if ids[index] != "" && ids[index] != id {
			t.Errorf("the ID of event %d changed", index)
		}
		ids[index] = id
		switch request % (2 * killEvery) {
		case 0:
			receiver.kill()
			receiver = startReceiver()
			continue
		case killEvery:
			sender.kill()
			sender = startSender()
		default:
			received[index] = true
		}
		fmt.Fprintln(receiver.input)
	}
}

func openFile(t *testing.T, path string) *store.DB {
	db, err := store.Open(t.Context(), store.Config{Path: path})
	must(t, err)
	return db
}

type child struct {
	input  io.Writer
	output *bufio.Scanner
	kill   func()
}

func start(t *testing.T, socket *os.File, args ...string) child {
	command := exec.Command(os.Args[0], append(args, "-test.run=^TestDeliverySurvivesKills_Long$", "-test.timeout=3m")...)
	command.Stderr, command.ExtraFiles = os.Stderr, []*os.File{socket}
	input, err := command.StdinPipe()
	must(t, err)
	output, err := command.StdoutPipe()
	must(t, err)
	must(t, command.Start())
	kill := sync.OnceFunc(func() {
		command.Process.Kill()
		command.Wait()
	})
	t.Cleanup(kill)
	return child{input, bufio.NewScanner(output), kill}
}

// receive verifies events with the reference library until the process is killed.
func receive(t *testing.T) {
	verifier, err := standardwebhooks.NewWebhook(*receiverSecret)
	must(t, err)
	listener, err := net.FileListener(os.NewFile(3, "listener"))
	must(t, err)
	var mu sync.Mutex
	must(t, http.Serve(listener, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		var event struct{ Data VehicleChange }
		body, _ := io.ReadAll(r.Body)
		if err := verifier.Verify(body, r.Header); err != nil || json.Unmarshal(body, &event) != nil {
			fmt.Println("invalid event:", err)
		}
		fmt.Println("verified", event.Data.LogIndex, r.Header.Get("Webhook-Id"))
		fmt.Scanln()
	})))
}
