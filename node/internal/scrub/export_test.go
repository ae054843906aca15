package scrub

import (
	"context"
)

var VerifyReplacement = verifyReplacement

func (s *Scrubber) Pass(ctx context.Context) bool { return s.pass(ctx) }
