// Package reach connects to a node at either its registered address or the address in the cluster file, which an
// operator updates when the node moves. Callers must authenticate the node by its key at either address.
package reach

import (
	"context"
	"io"
	"time"
)

// headStart is the delay before the second address is tried concurrently. A connection to a machine that no longer
// exists may hang rather than fail.
const headStart = 300 * time.Millisecond

// Either tries two addresses and returns the first connection that succeeds. The second address may be empty. If
// both attempts fail, Either returns the error for the first address.
func Either[C io.Closer](ctx context.Context, address, other string, try func(context.Context, string) (C, error)) (C, error) {
	if other == "" || other == address {
		return try(ctx, address)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type result struct {
		conn C
		err  error
		at   string
	}
	results := make(chan result, 2)
	begin := func(at string) {
		go func() {
			conn, err := try(ctx, at)
			results <- result{conn, err, at}
		}()
	}
	begin(address)
	wait := time.NewTimer(headStart)
	defer wait.Stop()
	var first error
	for trying, tried := 1, false; ; {
		select {
		case r := <-results:
			if trying--; r.err == nil {
				if trying > 0 {
					go func() { // close the slower connection
						if late := <-results; late.err == nil {
							late.conn.Close()
						}
					}()
				}
				return r.conn, nil
			}
			if r.at == address {
				first = r.err
			}
		case <-wait.C:
		}
		if !tried {
			begin(other)
			tried, trying = true, trying+1
		}
		if trying == 0 {
			var none C
			return none, first
		}
	}
}
