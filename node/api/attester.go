package api

import (
	"context"

	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/verify"
)

// Attester adds the cosignatures of outside witnesses and RFC 3161 timestamps to proofs. Its methods may wait for a few
// seconds, and succeed without the evidence of any party that fails.
type Attester interface {
	// Attach changes a proof file that was built from the given view.
	Attach(ctx context.Context, view *log.View, f *verify.File) error
	// Bridge returns a replacement for the tlog-proof of a seal.
	Bridge(ctx context.Context, plain []byte) ([]byte, error)
}
