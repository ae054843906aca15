package api

import (
	"bytes"
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// getCases lists the caller's cases. It omits the per-vehicle cases of recalls, which can run into thousands; the
// campaign endpoint reports those.
func (srv *Server) getCases(w http.ResponseWriter, r *http.Request, c Caller) error {
	if err := srv.Strict(r); err != nil {
		return err
	}
	reader, err := srv.readerOf(r, c)
	if err != nil {
		return err
	}
	about := r.URL.Query().Get("vehicle")
	if about != "" {
		if about, err = record.ParseVehicle(about); err != nil {
			return err
		}
	}
	list, key := "cases", keyByDeadline
	if about != "" {
		list, key = "cases/"+about, keyByIndex
	}
	p, err := parsePage(r.URL.Query(), srv.Origin, list, client.MaxPage)
	if err != nil {
		return err
	}
	return srv.Heads.View(func(h *heads.Head) error {
		out := client.CasesAnswer{Size: h.Size, AsOf: srv.Now().UnixMilli(), Cases: []cases.Status{}}
		if reader.Member != nil {
			err := srv.runFairly(r, c, func() (err error) {
				if about != "" {
					out.Cases, err = srv.casesAbout(h.View, reader, about, out.AsOf)
				} else {
					out.Cases, err = srv.casesOf(h.View, reader, out.AsOf)
				}
				return err
			})
			if err != nil {
				return err
			}
		}
		out.Cases, out.Next, out.More = paginate(w, p, out.Cases, key)
		if err := summariseCases(h.View, out.Cases); err != nil {
			return err
		}
		out.Makers = map[string][]string{}
		srv.State.WithAuthority(func(a *verify.Authority) {
			for _, s := range out.Cases {
				if _, vin, ok := strings.Cut(s.Subject, "/"); ok && out.Makers[s.Subject] == nil {
					out.Makers[s.Subject] = a.Makers(vin)
				}
			}
		})
		WriteJSON(w, http.StatusOK, out)
		return nil
	})
}

func keyByIndex(s cases.Status) string    { return fmt.Sprintf("%016x", s.Index) }
func keyByDeadline(s cases.Status) string { return fmt.Sprintf("%016x %016x", s.Due(), s.Index) }

// casesOf lists the open cases in which a reader takes part, earliest deadline first.
func (srv *Server) casesOf(view *log.View, reader verify.Reader, asOf int64) ([]cases.Status, error) {
	all := []cases.Status{}
	err := view.States(fsm.CaseState, func(_ string, value []byte) error {
		if bytes.Contains(value, fsm.OfRecall) {
			return nil
		}
		state, err := cases.DecodeState(value)
		if err != nil || state.Closed() {
			return err
		}
		s := state.Status(asOf)
		if !s.Open {
			return nil
		}
		srv.State.WithAuthority(func(a *verify.Authority) {
			if a.TakesPart(reader, &s) {
				all = append(all, s)
			}
		})
		return nil
	})
	slices.SortStableFunc(all, func(x, y cases.Status) int {
		return cmp.Or(cmp.Compare(x.Due(), y.Due()), cmp.Compare(x.Index, y.Index))
	})
	return all, err
}

// casesAbout lists a vehicle's cases in which a reader takes part, including cases that ended less than a month ago.
func (srv *Server) casesAbout(view *log.View, reader verify.Reader, vehicle string, asOf int64) ([]cases.Status, error) {
	all := []cases.Status{}
	for _, subject := range []string{vehicle, "workshop" + strings.TrimPrefix(vehicle, "vehicle")} {
		parts, err := fsm.PartsIn(view, subject, asOf)
		if err != nil {
			return nil, err
		}
		for _, p := range parts {
			srv.State.WithAuthority(func(a *verify.Authority) {
				if p.Lives(time.UnixMilli(asOf)) && a.TakesPart(reader, &p.Status) {
					all = append(all, p.Status)
				}
			})
		}
	}
	slices.SortStableFunc(all, func(x, y cases.Status) int { return cmp.Compare(x.Index, y.Index) })
	return all, nil
}

// summariseCases adds a summary from each case's opening record.
func summariseCases(view *log.View, all []cases.Status) error {
	for i := range all {
		note, err := view.Leaf(all[i].Index)
		if err != nil {
			return err
		}
		r, err := record.Open(note)
		if err != nil {
			return err
		}
		all[i].Tell(r)
	}
	return nil
}
