package consensus

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/node/wire"
)

// kind classifies Raft messages. The values are bits, so that a fault can select several kinds.
type kind int

const (
	heartbeat kind = 1 << iota
	appendEntries
	vote
	preVote
	timeoutNow
	allKinds = 1<<iota - 1
)

// message describes one request on the simulated network.
type message struct {
	from, to string
	kind     kind
}

// interceptor decides the fate of a message. It may sleep before or after calling deliver, and returns errLost to
// drop the request or the response.
type interceptor func(m message, deliver func() error) error

var errLost = errors.New("message lost")

// endpoint connects one Raft instance to the simulated network. It replaces only the TCP and TLS layer.
type endpoint struct {
	*raft.InmemTransport // supplies the address methods
	cluster              *simCluster
	id                   string
	inboxes              map[string]*inbox // keyed by the sender's ID
	closed               context.Context
	close                context.CancelFunc
}

// inbox receives the requests of one peer. Like raft.NetworkTransport, it passes heartbeats to a separate handler.
type inbox struct {
	raft.Transport
	requests  chan raft.RPC
	heartbeat func(raft.RPC)
	ready     chan struct{} // closed once heartbeat is set
}

func (in *inbox) Consumer() <-chan raft.RPC { return in.requests }

func (in *inbox) SetHeartbeatHandler(handler func(raft.RPC)) {
	in.heartbeat = handler
	close(in.ready)
}

func (n *simNode) connect(guard *wire.Guard) {
	e := &endpoint{cluster: n.cluster, id: n.id, inboxes: map[string]*inbox{}}
	_, e.InmemTransport = raft.NewInmemTransport(raft.ServerAddress(n.id))
	e.closed, e.close = context.WithCancel(context.Background())
	guard.RaftTransport = e
	for _, peer := range n.peers() {
		in := &inbox{requests: make(chan raft.RPC), ready: make(chan struct{})}
		e.inboxes[peer] = in
		go guard.Serve(peer, in, e.closed.Done())
		<-in.ready
	}
	n.endpoint.Store(e)
}

func (e *endpoint) Close() error {
	e.close()
	return nil
}

func (e *endpoint) receive(m message, request any) raft.RPCResponse {
	if e == nil || e.closed.Err() != nil {
		return raft.RPCResponse{Error: errLost}
	}
	response := make(chan raft.RPCResponse, 1)
	rpc := raft.RPC{Command: request, RespChan: response}
	if in := e.inboxes[m.from]; m.kind == heartbeat {
		in.heartbeat(rpc)
	} else {
		select {
		case in.requests <- rpc:
		case <-e.closed.Done():
		}
	}
	select {
	case r := <-response:
		return r
	case <-e.closed.Done():
		return raft.RPCResponse{Error: errLost}
	}
}

// call sends a copy of a request. A delayed request is still delivered after its sender has given up.
func call[Request, Response any](e *endpoint, to raft.ServerID, k kind, request Request, response *Response) error {
	if e.closed.Err() != nil {
		return raft.ErrTransportShutdown
	}
	m := message{from: e.id, to: string(to), kind: k}
	var result raft.RPCResponse
	done := make(chan error, 1)
	go func() {
		done <- (*e.cluster.interceptor.Load())(m, func() error {
			time.Sleep(time.Millisecond)
			result = e.cluster.nodes[m.to].endpoint.Load().receive(m, &request)
			return result.Error
		})
	}()
	select {
	case err := <-done:
		if err == nil {
			*response = *result.Response.(*Response)
		}
		return err
	case <-time.After(transportTimeout):
		return errLost
	case <-e.closed.Done():
		return raft.ErrTransportShutdown
	}
}

func (e *endpoint) AppendEntries(to raft.ServerID, _ raft.ServerAddress,
	req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	e.cluster.history.actsAsLeader(e.id, req.Term)
	if req.PrevLogEntry == 0 && len(req.Entries) == 0 && req.LeaderCommitIndex == 0 {
		return call(e, to, heartbeat, *req, resp)
	}
	return call(e, to, appendEntries, *req, resp)
}

func (e *endpoint) RequestVote(to raft.ServerID, _ raft.ServerAddress,
	req *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	return call(e, to, vote, *req, resp)
}

func (e *endpoint) RequestPreVote(to raft.ServerID, _ raft.ServerAddress,
	req *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return call(e, to, preVote, *req, resp)
}

func (e *endpoint) TimeoutNow(to raft.ServerID, _ raft.ServerAddress,
	req *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	return call(e, to, timeoutNow, *req, resp)
}

func (e *endpoint) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}
