//go:build !js

package verify

import "github.com/milepost-log/milepost/internal/sigcache"

func newSigCheck() SigCheck { return sigcache.New().Verify }
