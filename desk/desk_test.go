package desk_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/node/desk"
)

func TestEmbeddedDeskEntersAVisit(t *testing.T) {
	log, vin := desktest.StartLog(t), desktest.VIN(1)
	d, err := desk.New(desk.Config{Cluster: log.Config(), Member: desktest.Lyon, Dir: t.TempDir(), URL: "http://localhost"})
	desktest.Must(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	stopped := make(chan error)
	go func() { stopped <- d.Run(ctx) }()
	defer func() {
		cancel()
		desktest.Must(t, <-stopped)
		desktest.Must(t, d.Close())
	}()

	account, err := d.Enrol("Ada", "ada@lyon.example", "three plain words", desk.Reception)
	desktest.Must(t, err)
	for mileage, code := range map[string]string{"84,210": "key_unknown", "a lot": "field"} {
		if err := d.Enter(ctx, account, vin, mileage); fault.Code(err) != code {
			t.Errorf("got %v, want code %s", err, code)
		}
	}
	request, err := d.KeyRequest(account)
	desktest.Must(t, err)
	desktest.Must(t, log.AddKey(ctx, request))
	desktest.Must(t, d.Enter(ctx, account, vin, "84,210", desk.Line{Work: "Brakes", Price: "148"}))
	node := log.As(desktest.Lyon)
	desktest.Eventually(t, func() error {
		if prices, err := node.Openings(ctx, "vehicle/"+vin, "cost"); len(prices) != 1 || prices[0].Value != "148.00 EUR" {
			return fmt.Errorf("the node has the prices %v (%v)", prices, err)
		}
		return nil
	})
	if records := log.Records(vin); len(records) != 2 || records[1].Actor != account.Actor() {
		t.Errorf("the log has %v", records)
	}
}

func TestOnThisMachine(t *testing.T) {
	for address, want := range map[string]bool{
		"localhost:7490": true, "127.0.0.1:7490": true, "[::1]:7490": true,
		":7490": false, "0.0.0.0:7490": false, "localhost.example:7490": false, "localhost": false,
	} {
		if got := desk.OnThisMachine(address); got != want {
			t.Errorf("OnThisMachine(%q) = %v", address, got)
		}
	}
}
