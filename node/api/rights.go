package api

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// postRights reports the caller's rights to a list of vehicles. It returns no records, so it logs no read.
func (srv *Server) postRights(w http.ResponseWriter, r *http.Request, c Caller) error {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return ReadError(err)
	}
	var in client.RightsRequest
	if err := json.Unmarshal(body, &in); err != nil || len(in.Vehicles) == 0 || len(in.Vehicles) > client.MaxFleet {
		return fault.New("request_form", "vehicles", fmt.Sprintf("expected a list of 1 to %d VINs", client.MaxFleet))
	}
	if err := srv.Strict(r); err != nil {
		return err
	}
	reader, err := srv.readerOf(r, c)
	if err != nil {
		return err
	}
	return srv.Heads.View(func(h *heads.Head) error {
		out := client.RightsAnswer{Size: h.Size}
		for _, vin := range in.Vehicles {
			subject, err := record.ParseVehicle(vin)
			if err != nil {
				return err
			}
			err = srv.runFairly(r, c, func() error {
				rd, err := srv.newReading(reader, h, subject)
				if err == nil {
					out.Vehicles = append(out.Vehicles, rd.rights())
				}
				return err
			})
			if err != nil {
				return err
			}
		}
		WriteJSON(w, http.StatusOK, out)
		return nil
	})
}

// rights summarises the reader's current rights to the vehicle.
func (rd *reading) rights() client.VehicleRights {
	out := client.VehicleRights{
		VIN:      rd.on.VIN,
		History:  rd.mayOpen(verify.ClassVehicle) || rd.count == 0 && verify.MayReadMembers(rd.reader) == nil,
		Workshop: rd.mayOpen(verify.ClassWorkshop),
		Access:   rd.mayOpen(verify.ClassAccess),
	}
	var expiries []int64
	for _, g := range rd.memberGrants() {
		if inForce(g, rd.srv.Now()) {
			expiries = append(expiries, g.Expires)
		}
	}
	for _, part := range rd.cases() {
		out.Cases = true
		if part.Ended != 0 {
			expiries = append(expiries, time.UnixMilli(part.Ended).UTC().AddDate(0, 1, 0).UnixMilli())
		}
	}
	if len(expiries) > 0 {
		out.Until = slices.Min(expiries)
	}
	return out
}

// mayOpen reports whether the reader may open the history selected by class: vehicle, workshop or access.
func (rd *reading) mayOpen(class string) bool {
	var err error
	rd.srv.State.WithAuthority(func(a *verify.Authority) { _, err = a.MayOpen(rd.reader, rd.on, class, rd.srv.Now()) })
	return err == nil
}

// memberGrants returns the grants that the reader's member has received for this vehicle, including ended grants.
func (rd *reading) memberGrants() (grants []verify.Grant) {
	m := rd.reader.Member
	if m == nil || rd.reader.Customer() {
		return nil
	}
	for _, g := range rd.on.Grants {
		if g.Member == m.Name && g.Author != m.Name {
			grants = append(grants, g)
		}
	}
	return grants
}

// cases returns the vehicle's open and recently ended cases in which the reader takes part.
func (rd *reading) cases() (parts []cases.Part) {
	rd.srv.State.WithAuthority(func(a *verify.Authority) {
		for _, part := range rd.on.Cases {
			if part.Lives(rd.srv.Now()) && a.TakesPart(rd.reader, &part.Status) {
				parts = append(parts, part)
			}
		}
	})
	return parts
}
