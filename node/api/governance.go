package api

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

func governanceAnswer(a *verify.Authority) *client.GovernanceAnswer {
	g := a.Governance
	out := &client.GovernanceAnswer{
		Origin: a.Origin, Threshold: g.Threshold, Rules: g.Rules.Version, Types: slices.Clone(g.Rules.Types), Level: g.Level,
		Policy: g.Policy, Policies: len(g.Policies), Closed: g.Closed, Last: g.Last, Governors: []client.GovernorAnswer{}, Nodes: []client.NodeAnswer{},
	}
	for _, v := range g.Governors {
		out.Governors = append(out.Governors, client.GovernorAnswer{Name: v.Name, Key: v.Key.VKey, KeyID: v.Key.ID})
	}
	for _, n := range g.Nodes {
		out.Nodes = append(out.Nodes, client.NodeAnswer{ID: n.ID, Member: n.Member, Address: n.Address, Log: n.Log.VKey, Cosigner: n.Cosigner.VKey, TLS: n.TLS.VKey})
	}
	slices.SortFunc(out.Nodes, func(a, b client.NodeAnswer) int { return strings.Compare(a.ID, b.ID) })
	return out
}

func memberAnswer(m *verify.Member) *client.MemberAnswer {
	out := &client.MemberAnswer{
		Name: m.Name, LegalName: m.LegalName, Kinds: slices.Clone(m.Kinds), Country: m.Country, Zone: m.Zone, WMI: slices.Clone(m.WMI),
		ValidFrom: m.ValidFrom, ValidTo: m.ValidTo, Keys: []client.KeyAnswer{}, Last: m.Last,
	}
	if s := m.Suspended; s != nil {
		out.Suspended = &client.SuspendedAnswer{Index: s.Index, Since: verify.FormatLogTime(s.Time), Reason: s.Reason}
	}
	for _, k := range m.Keys {
		v := client.KeyAnswer{ID: k.ID, Use: k.Use, Public: k.VKey, Actor: k.Actor, State: "live", Index: k.Index}
		if k.Device != nil {
			device := *k.Device
			v.Device = &device
		}
		if r := k.Revoked; r != nil {
			ended := r.Index
			v.State, v.Ended, v.Since, v.Fell = r.Reason, &ended, r.Since, r.Via
			v.Reported = fmt.Sprintf("by %s on %s", r.By, verify.FormatLogTime(r.Time))
		}
		out.Keys = append(out.Keys, v)
	}
	if len(m.Roles) > 0 {
		out.Roles = map[string][]string{}
		for actor, roles := range m.Roles {
			out.Roles[actor] = slices.Clone(roles)
		}
	}
	return out
}

// getGovernance returns the governance state. ?history=true adds the governance records.
func (srv *Server) getGovernance(w http.ResponseWriter, r *http.Request, c Caller) error {
	return srv.answerAuthority(w, r, record.Governance, func(a *verify.Authority, size uint64, history []client.HistoryEntry) (any, error) {
		if a.Governance == nil {
			return nil, fault.New("no_genesis", "", "the log has no genesis yet").WithHint("try again in a moment")
		}
		out := governanceAnswer(a)
		out.Size, out.History = size, history
		return out, nil
	})
}

// getMembers lists the members, sorted by name.
func (srv *Server) getMembers(w http.ResponseWriter, r *http.Request, c Caller) error {
	if err := srv.Strict(r); err != nil {
		return err
	}
	p, err := parsePage(r.URL.Query(), srv.Origin, "members", unlimited)
	if err != nil {
		return err
	}
	out := []*client.MemberAnswer{}
	srv.State.WithAuthority(func(a *verify.Authority) {
		for _, m := range a.Members {
			out = append(out, memberAnswer(m))
		}
	})
	slices.SortFunc(out, func(a, b *client.MemberAnswer) int { return strings.Compare(a.Name, b.Name) })
	out, _, _ = paginate(w, p, out, func(m *client.MemberAnswer) string { return m.Name })
	WriteJSON(w, http.StatusOK, out)
	return nil
}

// getMember returns one member. Slashes in the member's name must be escaped in the path. With ?history=true, the
// response includes the member's records.
func (srv *Server) getMember(w http.ResponseWriter, r *http.Request, c Caller) error {
	name := r.PathValue("name")
	if !certs.ValidName(name) {
		return fault.New("request_form", "name", "expected a member's name, with slashes written as %2F")
	}
	return srv.answerAuthority(w, r, record.MemberSubject(name), func(a *verify.Authority, _ uint64, history []client.HistoryEntry) (any, error) {
		m := a.Members[name]
		if m == nil {
			return nil, fault.New("no_member", "", "there is no member "+name)
		}
		out := memberAnswer(m)
		out.History = history
		return out, nil
	})
}

// getBridge returns the inclusion proof of a seal (?seal=<log index>) in the latest cosigned checkpoint. A verifier
// uses it to check a proof file that is older than its trust policy. The proof contains only hashes, which are
// public in the tiles anyway.
func (srv *Server) getBridge(w http.ResponseWriter, r *http.Request, c Caller) error {
	index, err := strconv.ParseUint(r.URL.Query().Get("seal"), 10, 62)
	if err != nil {
		return fault.New("request_form", "seal", "expected the log index of a seal")
	}
	var data []byte
	err = srv.Heads.View(func(h *heads.Head) (err error) {
		if index >= h.Size || !h.View.IsSeal(index+1) {
			return fault.New("no_record", "", "no cosigned checkpoint has a seal at this log index").
				WithHint("use the index in the proof file's seal, and check that the file comes from this log")
		}
		data, err = Receipt(h.View, index, h.Note)
		return err
	})
	if err == nil && srv.Attester != nil {
		data, err = srv.Attester.Bridge(r.Context(), data) // may wait for witnesses, so it must not hold the view
	}
	if err != nil {
		return err
	}
	return WriteText(w, client.Plain, data)
}

// answerAuthority responds with the current governance or membership state. On request, it adds the subject's
// history up to the published checkpoint. Unless the request has ?consistency=strict, the state may reflect records
// that the history does not include yet.
func (srv *Server) answerAuthority(w http.ResponseWriter, r *http.Request, subject string, fn func(*verify.Authority, uint64, []client.HistoryEntry) (any, error)) error {
	withHistory := false
	if h := r.URL.Query().Get("history"); h != "" {
		var err error
		if withHistory, err = strconv.ParseBool(h); err != nil {
			return fault.New("request_form", "history", "expected true or false")
		}
	}
	if err := srv.Strict(r); err != nil {
		return err
	}
	return srv.Heads.View(func(h *heads.Head) error {
		var history []client.HistoryEntry
		if withHistory {
			var err error
			if history, err = historyEntries(h.View, subject, "", nil); err != nil {
				return err
			}
		}
		var out any
		var err error
		srv.State.WithAuthority(func(a *verify.Authority) { out, err = fn(a, h.Size, history) })
		if err != nil {
			return err
		}
		w.Header().Set(client.SizeHeader, strconv.FormatUint(h.Size, 10))
		WriteJSON(w, http.StatusOK, out)
		return nil
	})
}
