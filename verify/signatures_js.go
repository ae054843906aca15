package verify

import "github.com/milepost-log/milepost/certs"

// The buyer's page does not precompute keys, because the additional code would enlarge its download.
func newSigCheck() SigCheck { return certs.VerifyEd25519 }
