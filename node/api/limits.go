package api

import (
	"time"

	"github.com/milepost-log/milepost/certs/fault"
)

// Limits of the API.
const (
	maxBody    = 8 << 20   // bytes per request
	maxBodies  = 128 << 20 // total bytes of the submissions in progress
	maxHandled = 32768     // maximum number of records being processed; further submissions get status 503

	// AnswerTimeout limits how long a request waits for the cluster.
	AnswerTimeout = 20 * time.Second

	// MaxAhead is how far a timestamp may be ahead of a node's clock.
	MaxAhead = 10 * time.Minute
)

// Temporary errors, after which the client may repeat the request.
var (
	ErrNoLeader = fault.New("no_leader", "", "there is no leader at the moment").WithHint("try again in a moment; sending the same bytes again is always safe")
	ErrBusy     = fault.New("overloaded", "", "too many records are waiting").WithHint("try again in a moment; sending the same bytes again is always safe")
	ErrStopping = fault.New("stopping", "", "the node is stopping").WithHint("send the request to another node")

	// ErrLate means that a read timed out waiting for a checkpoint. The equivalent for writes is client.ErrUnknown.
	ErrLate = fault.New("behind", "", "this node has no sufficiently recent cosigned checkpoint yet").WithHint("check that enough nodes are running, and try again in a moment")
)
