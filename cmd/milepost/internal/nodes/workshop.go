package nodes

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"sync"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/cmd/milepost/internal/records"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/outbox"
)

// workshopFlags returns the `node run` flags that let the node sign records on behalf of workshop software.
func workshopFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "workshop", EnvVars: []string{"MILEPOST_WORKSHOP"},
			Usage: "serve the signing endpoint for workshop systems on a loopback `ADDRESS`, such as 127.0.0.1:7480"},
		&cli.StringFlag{Name: "watch-folder", EnvVars: []string{"MILEPOST_WATCH_FOLDER"},
			Usage: "sign and submit the unsigned records (NAME.json) that are placed in `DIR`"},
		records.OutboxFlag,
		&cli.StringFlag{Name: "record-key", Usage: "sign with the record key in `FILE` instead of the key in the cluster directory"},
	}
}

// workshopTokenFile is relative to the cluster directory.
const workshopTokenFile = "workshop.token"

// workshopConfig returns the signing configuration for the node's member, or nil if signing is not enabled.
func workshopConfig(c *cli.Context, cl *cluster.Cluster, id string, logger *slog.Logger) (*outbox.WorkshopConfig, error) {
	address, folder := c.String("workshop"), c.String("watch-folder")
	if address == "" && folder == "" {
		return nil, nil
	}
	entry, err := cl.Node(id)
	if err != nil {
		return nil, err
	}
	key := &keyOnDisk{path: c.String("record-key"), member: entry.Member, passphrase: command.Passphrase(c)}
	if key.path == "" {
		key.path = cl.KeyPath(entry.Member, keyfile.UseRecord)
	}
	if _, err := key.signer(); err != nil { // fail before opening the port or the outbox
		return nil, err
	}
	box, err := records.MemberOutbox(c, cl, entry.Member)
	if err != nil {
		return nil, err
	}
	cfg := &outbox.WorkshopConfig{
		Signer: key.signer, Origin: box.Origin, Member: entry.Member, Zone: command.MemberZone(cl,
			entry.Member), Now: command.Now, Logger: logger, Folder: folder,
	}
	if address != "" {
		if cfg.Token, err = outbox.ReadToken(cl.Path(workshopTokenFile)); err != nil {
			return nil, err
		}
		if cfg.Listener, err = outbox.Listen(address); err != nil {
			return nil, err
		}
	}
	cfg.Queue, err = outbox.Create(box)
	return cfg, err
}

// startWorkshop starts the signing service for workshop systems, unless cfg is nil. If the service fails, its error
// is sent on the returned channel. The returned function blocks until the service has stopped.
func startWorkshop(ctx context.Context, c *cli.Context, cfg *outbox.WorkshopConfig, n *node.Node) (ended <-chan error, wait func(), err error) {
	if cfg == nil {
		return nil, func() {}, nil
	}
	cfg.Log, cfg.Hashes = n, n.Hashes
	w, err := outbox.NewWorkshop(*cfg)
	if err == nil {
		err = n.Measure(cfg.Queue)
	}
	if err != nil {
		return nil, nil, err
	}
	if cfg.Listener != nil {
		fmt.Fprintf(c.App.Writer, "workshop systems: http://%s/v1/sign\n", cfg.Listener.Addr())
	}
	failed, done := make(chan error, 1), make(chan struct{})
	go func() {
		defer close(done)
		if err := w.Run(ctx); err != nil {
			failed <- err
		}
	}()
	return failed, func() { <-done }, nil
}

// keyOnDisk reloads a key file when it changes, so that a key rotation takes effect immediately.
type keyOnDisk struct {
	path, member string
	passphrase   func() ([]byte, error)

	mu   sync.Mutex
	read os.FileInfo // the file's metadata at the time when the key was loaded
	key  certs.Signer
}

func (k *keyOnDisk) signer() (certs.Signer, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	info, err := os.Stat(k.path)
	if err == nil && k.key != nil && os.SameFile(info, k.read) && info.ModTime().Equal(k.read.ModTime()) &&
		info.Size() == k.read.Size() {
		return k.key, nil
	}
	file, err := keyfile.ReadKeyFile(k.path, k.passphrase)
	if err != nil {
		return nil, err
	}
	if file.Use != keyfile.UseRecord || file.Name != k.member {
		return nil, fault.New("key_use", k.path,
			fmt.Sprintf("the file holds the %s key of %s, not the record key of %s", file.Use, file.Name, k.member)).
			WithHint("specify the record key with --record-key FILE")
	}
	if k.key, err = file.Signer(); err != nil {
		k.key = nil
	}
	k.read = info
	return k.key, err
}
