package verify

import (
	"runtime"
	"sync"
	"sync/atomic"
)

// signatureQueue verifies Ed25519 signatures concurrently with its caller.
type signatureQueue struct {
	verifies SigCheck
	queued   chan signature
	workers  sync.WaitGroup
	invalid  atomic.Bool
}

type signature struct{ public, text, sig []byte }

// maxQueuedSignatures limits the work that a forged file can cause before its first invalid signature is found.
const maxQueuedSignatures = 256

func verifyInBackground() *signatureQueue {
	q := &signatureQueue{verifies: newSigCheck(), queued: make(chan signature, maxQueuedSignatures)}
	for range runtime.GOMAXPROCS(0) - 1 {
		q.workers.Go(q.work)
	}
	return q
}

// add is a SigCheck that returns true until any signature is known to be invalid. Its arguments must not be modified
// afterwards.
func (q *signatureQueue) add(public, text, sig []byte) bool {
	select {
	case q.queued <- signature{public, text, sig}:
	default:
		q.check(signature{public, text, sig})
	}
	return !q.invalid.Load()
}

// allValid helps to verify the queued signatures and returns the result. The queue cannot be used afterwards.
func (q *signatureQueue) allValid() bool {
	close(q.queued)
	q.work()
	q.workers.Wait()
	return !q.invalid.Load()
}

func (q *signatureQueue) work() {
	for s := range q.queued {
		q.check(s)
	}
}

func (q *signatureQueue) check(s signature) {
	if !q.invalid.Load() && !q.verifies(s.public, s.text, s.sig) {
		q.invalid.Store(true)
	}
}
