package joining

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/health"
	"github.com/milepost-log/milepost/node/internal/quorum"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Watch monitors one node's addition or removal.
type Watch struct {
	Client     *client.Client // client for any reachable node
	ID         string         // ID of the monitored node
	Notes      [][]byte       // records to submit first; nil if they are already on the log
	Policy     *verify.Policy // local trust policy
	PolicyPath string
	Wait       time.Duration // overall timeout
	Now        func() time.Time
	Say        func(line string)
	Draw       func(doing string, done, total uint64) // draws a progress bar; may be nil
	EndDraw    func()

	covered     uint64 // size of a checkpoint that covers Notes
	maybeSent   bool   // a submission had an unknown outcome
	notStarted  error  // refusal to report if the new node, which the quorum needs, does not start in time
	lastMessage string // last progress message
	target      uint64 // tree size that a joining node must reach
	size        uint64 // tree size at which roots are compared; set once the node has caught up
	root        string
}

// Join submits the records and waits for the node to join. If w.Wait elapses first, Join fails with not_in_time, but
// the records remain in effect. If the new quorum needs the node, Join submits nothing until the node is running, and
// fails with few_cosigners if it does not start in time.
func (w *Watch) Join(ctx context.Context) error { return w.follow(ctx, w.joining) }

// Leave submits the records and waits for the node's removal, with the same timeout as Join.
func (w *Watch) Leave(ctx context.Context) error { return w.follow(ctx, w.leaving) }

func (w *Watch) follow(ctx context.Context, poll func(context.Context) (done bool, err error)) error {
	deadline := time.NewTimer(w.Wait) // the loop always polls at least once
	defer deadline.Stop()
	for {
		err := w.send(ctx)
		done := false
		if err == nil {
			done, err = poll(ctx)
		}
		switch {
		case w.notStarted != nil:
			w.printLine("Waiting for %s to start, because the new quorum needs it: milepost node run --node %s", w.ID, w.ID)
		case done || err != nil && !isTemporary(err):
			return err
		case fault.Code(err) == "documents_pending":
			w.printLine("Waiting: %v.", err)
		case err != nil:
			w.printLine("No response yet: %v.", err)
		}
		select {
		case <-time.After(250 * time.Millisecond):
		case <-ctx.Done():
			return ctx.Err()
		case <-deadline.C:
			if w.notStarted != nil {
				return w.notStarted
			}
			return fault.New("not_in_time", "", fmt.Sprintf("timed out after %s. Last status: %s", w.Wait, w.lastMessage))
		}
	}
}

// send submits the records unless they have already been acknowledged. The quorum may need the new node's own
// cosignature, so the outcome can remain unknown until that node runs. The caller keeps retrying in the meantime. If
// there are no records, the function just stores the current published size.
func (w *Watch) send(ctx context.Context) error {
	switch {
	case w.covered > 0:
		return nil
	case w.Notes == nil:
		data, err := w.Client.Get(ctx, "/v1/status?consistency=strict")
		if err != nil {
			return err
		}
		var st client.Status
		if err := json.Unmarshal(data, &st); err != nil {
			return fault.New("unexpected", w.Client.Address, "cannot parse the node's response").Because(err)
		}
		w.covered = st.Published
		return nil
	}
	if err := w.checkAddition(ctx); err != nil {
		return err
	}
	ans, err := w.Client.Submit(ctx, w.Notes...)
	switch {
	case err != nil && !isTemporary(err) && !client.IsOutage(err):
		return fault.Refuse(err)
	case fault.Code(err) == "no_leader" && !w.maybeSent:
		if refusal := w.checkChange(ctx); refusal != nil {
			return fault.Refuse(refusal)
		}
		return err
	case fault.Code(err) == "unknown":
		w.maybeSent = true
		return fault.New("unknown", "", "the record has no quorum yet; check that node "+w.ID+" and all its peers are running")
	case err != nil:
		return err
	}
	last := len(ans.Records) - 1
	for _, r := range ans.Records {
		if r.Error == nil {
			continue
		}
		err := fault.New(r.Error.Code, "", r.Error.Error).WithHint(r.Error.Hint)
		if isTemporary(err) {
			return err
		}
		return fault.Refuse(err)
	}
	w.covered = ans.Size
	w.printLine("%s on the log, at log index %d.",
		map[bool]string{true: "The record is", false: "The records are"}[last == 0], *ans.Records[last].Index)
	return nil
}

// checkAddition fails if submitting a new node's registration now would stop the log. It sets w.notStarted.
func (w *Watch) checkAddition(ctx context.Context) error {
	w.notStarted = nil
	change, err := record.Open(w.Notes[len(w.Notes)-1])
	if err != nil || w.maybeSent {
		return nil // the node reports an invalid record
	}
	err = quorum.CheckAddition(ctx, change, w.Client)
	awaited := quorum.AwaitsNewNode(err)
	if fault.Code(err) == "few_cosigners" {
		err = fault.Refuse(err)
	}
	if awaited {
		w.notStarted = err
	}
	return err
}

// checkChange makes the leader's check that the change can complete, for a cluster that has no leader. It returns nil
// if it cannot make the check.
func (w *Watch) checkChange(ctx context.Context) error {
	change, err := record.Open(w.Notes[len(w.Notes)-1])
	if err != nil {
		return nil
	}
	if err := quorum.CheckChangeVia(ctx, change, w.Client); fault.Code(err) == "few_cosigners" {
		return err
	}
	return nil
}

// isTemporary reports whether err is worth retrying.
func isTemporary(err error) bool {
	switch fault.Code(err) {
	case "no_leader", "overloaded", "unknown", "behind", "no_head", "no_quorum", "unreachable", "stopping", "clock",
		"documents_pending":
		return true
	}
	return false
}

// printLine prints a progress message unless it repeats the previous message.
func (w *Watch) printLine(format string, args ...any) {
	if line := fmt.Sprintf(format, args...); line != w.lastMessage {
		w.lastMessage = line
		w.Say(line)
	}
}

// verifiedGovernance fetches a governance proof from a node other than the monitored node, and verifies it against
// the local trust policy. It also returns the source node's client and status.
func (w *Watch) verifiedGovernance(ctx context.Context) (*verify.Report, *client.Client, *client.Status, error) {
	nodes, err := health.NodesNow(ctx, w.Client)
	if err != nil {
		return nil, nil, nil, err
	}
	err = fault.New("unreachable", "", "no other node is responding")
	for _, n := range nodes {
		if n.ID == w.ID {
			continue
		}
		cl := w.Client.To(n.Address, n.TLS)
		var st *client.Status
		if st, err = w.status(ctx, cl); err != nil {
			continue
		}
		data, err := cl.GovernanceProof(ctx)
		if err != nil {
			return nil, nil, nil, err
		}
		r := verify.Verify(data, verify.Options{Policy: w.Policy, Now: w.Now(), Subject: record.Governance})
		if r.Failure != nil {
			return nil, nil, nil, fault.Refuse(fault.New(fault.Code(r.Failure), n.ID,
				"the node's membership proof does not verify under the local trust policy").Because(r.Failure).
				WithHint("compare " + w.PolicyPath + " with the policy that the consortium publishes"))

		}
		if r.Size < w.covered {
			err = fault.New("behind", n.ID, "the node has not received the record yet")
			continue
		}
		return r, cl, st, nil
	}
	return nil, nil, nil, err
}

func (w *Watch) status(ctx context.Context, client *client.Client) (*client.Status, error) {
	ctx, cancel := context.WithTimeout(ctx, health.Timeout)
	defer cancel()
	return client.Status(ctx)
}

// joining polls the progress of a joining node once.
func (w *Watch) joining(ctx context.Context) (done bool, err error) {
	r, ref, refStatus, err := w.verifiedGovernance(ctx)
	if err != nil {
		return false, err
	}
	v := r.Governance.Nodes[w.ID]
	switch {
	case r.Governance.Gone(w.ID):
		return false, fault.Refuse(fault.New("node_removed", "", "governance has removed node "+w.ID).
			WithHint("IDs are never reused; register a new node"))
	case v == nil:
		return false, fault.Refuse(fault.New("node_unknown", "", "the log has no registered node "+w.ID).
			WithHint("draft node.added with `milepost member propose`, collect the signatures, " +
				"and pass the proposal file; see docs/guides/operator/operations.md"))

	}
	st, err := w.status(ctx, w.Client.To(v.Address, v.TLS.VKey))
	at := slices.IndexFunc(refStatus.Peers, func(p client.PeerStatus) bool { return p.Node == w.ID })
	switch {
	case err != nil && fault.Code(err) != "forbidden":
		// The node is not responding. The code "forbidden" is excluded, because it means only that the node has not
		// replicated the caller's key yet.
		w.printLine("%s is registered but is not responding at %s yet (%s). Start it there: milepost node run --node %s",
			w.ID, v.Address, health.Shortly(err), w.ID)
		return false, nil
	case err != nil || at < 0:
		w.printLine("%s is responding and is about to join.", w.ID)
		return false, nil
	}
	if w.target == 0 {
		w.target = r.Size
	}
	if st.Published < w.target {
		w.printLine("%s has joined Raft and is catching up.", w.ID)
		if w.Draw != nil {
			w.Draw(w.ID+" is catching up", st.TreeSize, w.target)
		}
		return false, nil
	}
	if w.size == 0 {
		w.size, w.root = st.TreeSize, st.Root
		w.EndDraw()
	}
	if r.Size < w.size {
		w.printLine("%s has caught up; waiting for the next checkpoint to verify its tree.", w.ID)
		return false, nil
	}
	root, err := (&health.Head{Client: ref, Checkpoint: &r.Head.Checkpoint}).RootAt(ctx, w.size)
	if err != nil {
		return false, err
	}
	if verify.Hex(root) != w.root {
		return false, fault.Refuse(fault.New("root_mismatch", "node "+w.ID,
			fmt.Sprintf("its tree of %d leaves does not match the log", w.size)).
			WithHint("do not promote the node; run `milepost audit` on its machine to find the cause"))

	}
	w.printLine("%s has joined: its tree of %d leaves matches the checkpoint that %d of %d nodes signed.", w.ID, w.size,
		r.Head.Signed, r.Head.Of)
	if st.Cosigned > 0 {
		w.printLine("It last cosigned at size %d.", st.Cosigned)
	} else {
		w.printLine("It will cosign from the next checkpoint.")
	}
	if refStatus.Peers[at].Votes {
		w.printLine("It has a vote.")
	} else {
		w.printLine("It has no vote, and serves reads and proofs. To give it one: milepost cluster promote %s", w.ID)
	}
	return true, nil
}

// leaving polls the progress of a node's removal once.
func (w *Watch) leaving(ctx context.Context) (done bool, err error) {
	r, _, refStatus, err := w.verifiedGovernance(ctx)
	if err != nil {
		return false, err
	}
	if !r.Governance.Gone(w.ID) {
		if r.Governance.Nodes[w.ID] == nil {
			return false, fault.Refuse(fault.New("node_unknown", "", "the log has no registered node "+w.ID))
		}
		return false, fault.Refuse(fault.New("node_registered", "", "node "+w.ID+" is registered, and no record removes it").
			WithHint("draft node.removed with `milepost member propose`, collect the signatures, " +
				"and pass the proposal file; see docs/guides/operator/operations.md"))

	}
	if slices.ContainsFunc(refStatus.Peers, func(p client.PeerStatus) bool { return p.Node == w.ID }) {
		w.printLine("%s is registered as removed; waiting for the leader to remove it from Raft.", w.ID)
		return false, nil
	}
	voters := 0
	if refStatus.Role != "observer" {
		voters++
	}
	for _, p := range refStatus.Peers {
		if p.Votes {
			voters++
		}
	}
	w.printLine("%s has been removed: %d nodes remain, %d of them vote, and %d must sign a checkpoint.", w.ID,
		len(refStatus.Peers)+1, voters, refStatus.Quorum)
	w.printLine("The node stops automatically and cannot be restarted. Delete it from every cluster.toml, and\n" +
		"publish the new trust policy from `milepost cluster policy`.")
	return true, nil
}

// CheckAddition returns an error with code few_cosigners if submitting a node.added record through the given node would
// stop the log, because too few of the nodes in its policy respond. Other records pass.
func CheckAddition(ctx context.Context, r *record.Record, node *client.Client) error {
	return quorum.CheckAddition(ctx, r, node)
}
