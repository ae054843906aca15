package demo

import (
	"context"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"time"

	"github.com/pquerna/otp/totp"
	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/node/demo/sample"
	"github.com/milepost-log/milepost/node/desk"
	"github.com/milepost-log/milepost/node/web"
	"github.com/milepost-log/milepost/record"
)

// Credentials of the demo's desk, which listens only on loopback.
const (
	deskEmail    = "reception@lyon.example"
	deskPassword = "three plain words"
	codeLasts    = 30 * time.Second
)

// Desk bootstraps the demo log in dir, checks the sample cars in at a garage, and serves its desk until ctx ends.
// page is the buyer's page and may be nil.
func Desk(ctx context.Context, dir string, page []byte, out io.Writer) error {
	d := &demo{out: io.Discard, dir: filepath.Clean(dir), started: time.Now(), garage: "dealer.example/lyon", text: withMaker}
	if err := d.prepare(); err != nil {
		return err
	}
	if err := d.start(ctx); err != nil {
		return err
	}
	defer d.cluster.Stop()
	if err := d.load(ctx); err != nil {
		return err
	}
	if err := d.openCases(ctx); err != nil {
		return err
	}
	l, err := net.Listen("tcp", "127.0.0.1:7490")
	if err != nil { // the port is in use
		if l, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
			return err
		}
	}
	url := fmt.Sprintf("http://localhost:%d", l.Addr().(*net.TCPAddr).Port)
	pages, err := desk.New(desk.Config{Cluster: d.cluster.Cluster, Member: d.garage, Dir: d.path("desk"), URL: url, Page: page})
	if err != nil {
		l.Close()
		return err
	}
	defer pages.Close()
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return pages.Run(ctx) })
	g.Go(func() error { return web.Serve(ctx, l, nil, pages.Handler()) })
	g.Go(func() error {
		who, err := pages.Enrol("Reception", deskEmail, deskPassword, desk.Administrator)
		if err != nil {
			return err
		}
		if err := d.checkInCars(ctx, pages, who); err != nil {
			return err
		}
		fmt.Fprintf(out, "The desk of a garage, with a log of four firms behind it, until you press Ctrl-C:\n\n   %s\n\nE-mail    %s\nPassword  %s\n", url, deskEmail, deskPassword)
		return showCodes(ctx, who.Secret, out)
	})
	return g.Wait()
}

// comeIn registers the account's key and checks the cars in, leaving some visits open. Their mileages are
// extrapolated from the real readings.
func (d *demo) checkInCars(ctx context.Context, pages *desk.Desk, who *desk.Account) error {
	request, err := pages.KeyRequest(who)
	if err != nil {
		return err
	}
	if err := d.cluster.AddKey(ctx, request); err != nil {
		return err
	}
	series, err := sample.All()
	if err != nil {
		return err
	}
	for i, s := range series {
		first, last := s.Readings[0], s.Readings[len(s.Readings)-1]
		from, err := record.ParseTime(first.EventTime)
		if err != nil {
			return err
		}
		to, err := record.ParseTime(last.EventTime)
		if err != nil {
			return err
		}
		now := last.Value + int64(float64(last.Value-first.Value)*float64(time.Since(to))/float64(to.Sub(from)))
		var work []desk.Line
		if i%2 == 0 {
			work = []desk.Line{{Work: "Yearly service", Part: "Oil filter, 4.5 l oil", Price: "312.40", Pay: "customer"}, {Work: "Front brakes", Part: "Pads", Price: "148", Pay: "customer"}}
		}
		unit := map[string]string{"KMT": " km", "SMI": " mi"}[last.Unit]
		if err := pages.Enter(ctx, who, string(s.VIN), record.Thousands(now)+unit, work...); err != nil {
			return err
		}
	}
	return nil
}

// showCodes prints the current one-time code, as an authenticator app would.
func showCodes(ctx context.Context, secret string, out io.Writer) error {
	for {
		now := time.Now()
		code, err := totp.GenerateCode(secret, now)
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "\rCode      %s  (a new one each half minute, as on a phone) ", code)
		select {
		case <-ctx.Done():
			fmt.Fprintln(out)
			return nil
		case <-time.After(time.Until(now.Truncate(codeLasts).Add(codeLasts))):
		}
	}
}
