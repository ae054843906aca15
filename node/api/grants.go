package api

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/answers"
)

// addEndedGrants extends the response with the grants that were ended by each submitted sale. The records are already
// acknowledged, so a failure is only logged; `milepost access list` shows the same information.
func (srv *Server) addEndedGrants(out *client.SubmitAnswer, notes [][]byte) {
	for i := range out.Records {
		a := &out.Records[i]
		// If the leader supplied a list in response to a forwarded request, discard it, because the leader may be
		// dishonest.
		a.Ended = nil
		if a.Error != nil || !bytes.Contains(notes[i], []byte(`"ownership.changed/1"`)) && !bytes.Contains(notes[i], []byte(`"vehicle.sold/1"`)) {
			continue
		}
		r, err := record.Open(notes[i])
		if err != nil || !answers.OtherOwner(r) {
			continue
		}
		err = srv.Heads.View(func(h *heads.Head) error {
			v, _, err := srv.vehicleAt(h.View, r.Vehicle(), nil)
			if err != nil {
				return err
			}
			for _, g := range v.Grants {
				if g.Sold == a.LeafHash && !g.Revoked && srv.Now().UnixMilli() < g.Expires {
					a.Ended = append(a.Ended, g)
				}
			}
			return nil
		})
		if err != nil {
			srv.Log.Warn("cannot list the grants ended by a sale", "vehicle", r.Vehicle(), "err", err)
		}
	}
}

func (srv *Server) getGrants(w http.ResponseWriter, r *http.Request, c Caller) error {
	p, err := parsePage(r.URL.Query(), srv.Origin, "grants", unlimited)
	if err != nil {
		return err
	}
	if err := srv.Strict(r); err != nil {
		return err
	}
	return srv.Heads.View(func(h *heads.Head) error {
		out := client.GrantsAnswer{Size: h.Size, Grants: []client.VehicleGrant{}}
		reader, err := srv.readerOf(r, c)
		if err != nil {
			return err
		}
		if c.member != nil && !reader.Over && !reader.Customer() {
			if out.Grants, err = srv.grantsTo(h, c.member.Name, p); err != nil {
				return err
			}
		}
		out.Grants, out.Next, _ = paginate(w, p, out.Grants, grantKey)
		w.Header().Set(client.SizeHeader, strconv.FormatUint(h.Size, 10))
		WriteJSON(w, http.StatusOK, out)
		return nil
	})
}

func grantKey(g client.VehicleGrant) string { return fmt.Sprintf("%s %016x", g.VIN, g.Index) }

// inForce reports whether a grant is still valid. A grant ends through revocation, a sale or expiry.
func inForce(g verify.Grant, now time.Time) bool {
	return !g.Revoked && g.Sold == "" && now.UnixMilli() < g.Expires
}

// grantsTo lists a member's grants that are in force, starting at the page's cursor. It stops once it has found more
// grants than fit on a page.
func (srv *Server) grantsTo(h *heads.Head, member string, p page) ([]client.VehicleGrant, error) {
	all := []client.VehicleGrant{}
	usable := func(g verify.Grant) bool { return g.Member == member && g.Author != member && inForce(g, srv.Now()) }
	firstVIN, _, _ := strings.Cut(p.after, " ")
	prefix := fsm.GrantedState + member + " "
	err := h.View.States(prefix, func(key string, _ []byte) error {
		vin := strings.TrimPrefix(key, prefix)
		if vin < firstVIN {
			return nil
		}
		grants, err := fsm.GrantsOn(h.View, vin)
		if err != nil {
			return err
		}
		// Sales are recorded only in the vehicle's history, so load the history if a sale would end one of the grants.
		if slices.ContainsFunc(grants, func(g verify.Grant) bool { return usable(g) && g.OfOwner() }) {
			v, _, err := srv.vehicleAt(h.View, record.VehicleSubject(vin), nil)
			if err != nil {
				return err
			}
			grants = v.Grants
		}
		for _, g := range grants {
			if item := (client.VehicleGrant{VIN: vin, Grant: g}); usable(g) && grantKey(item) > p.after {
				all = append(all, item)
			}
		}
		if len(all) > p.limit {
			return errPageFull
		}
		return nil
	})
	if errors.Is(err, errPageFull) {
		err = nil
	}
	return all, err
}

// unattended lists the grants, links and sales whose author is a dealer that had never worked on the vehicle. It
// returns only records that the reader may see. It returns nothing if the reader may not open the access history.
func (rd *reading) unattended(view *log.View) (found []verify.Unattended, err error) {
	if len(rd.on.Grants) == 0 && rd.on.Owned.IsZero() || !rd.mayOpen(verify.ClassAccess) {
		return nil, nil
	}
	var results []verify.Result
	for _, class := range []string{"vehicle/", "workshop/"} {
		err := fsm.EachRecord(view, class+rd.on.VIN, func(e verify.Entry, r *record.Record) error {
			results = append(results, verify.Result{Record: r, Time: e.Time})
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	// Look up the grants individually instead of loading the access history, which consists mostly of logged reads.
	for _, g := range rd.on.Grants {
		var grant verify.Result
		if grant.Record, err = openLeaf(view, g.Index); err != nil {
			return nil, err
		}
		if grant.Time, err = view.Time(g.Index); err != nil {
			return nil, err
		}
		results = append(results, grant)
	}
	rd.srv.State.WithAuthority(func(a *verify.Authority) {
		records := map[string]*record.Record{}
		for i, res := range results {
			results[i].Key, records[verify.Hex(res.Record.Hash)] = a.Key(res.Record), res.Record
		}
		found = slices.DeleteFunc(verify.FindUnattended(results, a.Members), func(u verify.Unattended) bool {
			_, refusal := a.MaySee(rd.reader, rd.on, records[u.Record], rd.srv.Now())
			return refusal != nil
		})
	})
	return found, nil
}
