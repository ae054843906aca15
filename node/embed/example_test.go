package embed_test

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/verify"
)

// This example submits a record to a node, then fetches a proof file that anyone with the trust policy can verify.
func ExampleCluster_Client() {
	dir, err := os.MkdirTemp("", "milepost-")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(dir)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	cluster, err := embed.Start(ctx, embed.Config{Dir: dir})
	if err != nil {
		panic(err)
	}
	defer cluster.Stop()

	node, err := cluster.Client("turin", "dealer.example/lyon")
	if err != nil {
		panic(err)
	}
	key, err := cluster.Signer("dealer.example/lyon")
	if err != nil {
		panic(err)
	}
	const car = "VF1AAAA0000000001"
	note, err := reading(cluster.Nodes["turin"].Origin(), "dealer.example/lyon", key, car, 84_120, time.Now())
	if err != nil {
		panic(err)
	}
	if _, err := node.Submit(ctx, note); err != nil { // returns once the record is durable
		panic(err)
	}

	file, err := node.Proof(ctx, "vehicle/"+car)
	if err != nil {
		panic(err)
	}
	policy, err := cluster.Policy()
	if err != nil {
		panic(err)
	}
	r := verify.Verify(file, verify.Options{Policy: policy, Now: time.Now()})
	fmt.Println(r.Verified, r.Records, "record")
	// Output: true 1 record
}
