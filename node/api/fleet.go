package api

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/fleet"
)

// parseFleet parses a request for a fleet report.
func parseFleet(body []byte) (vehicles []fleet.Vehicle, o fleet.Options, err error) {
	bad := func(where, what string) ([]fleet.Vehicle, fleet.Options, error) {
		return nil, o, fault.New("request_form", where, what)
	}
	var q client.FleetRequest
	d := json.NewDecoder(bytes.NewReader(body))
	d.DisallowUnknownFields()
	if err := d.Decode(&q); err != nil || d.More() {
		return bad("", `expected {"vehicles":[{"vin":"...","label":"..."}]}, optionally with "from" and "to" (YYYY-MM-DD), "ahead_days" and "lines"`)
	}
	if n := len(q.Vehicles); n == 0 || n > client.MaxFleet {
		return bad("vehicles", fmt.Sprintf("expected 1 to %d vehicles, got %d", client.MaxFleet, n))
	}
	seen := map[string]bool{}
	for i, v := range q.Vehicles {
		at := fmt.Sprintf("vehicles[%d].vin", i)
		vin, err := record.ParseVIN(v.VIN)
		if err != nil {
			return nil, o, fault.New(fault.Code(err), at, err.Error())
		}
		if seen[string(vin)] {
			return bad(at, string(vin)+" is listed twice")
		}
		seen[string(vin)] = true
		vehicles = append(vehicles, fleet.Vehicle{Label: v.Label, VIN: string(vin)})
	}
	o = fleet.Options{From: q.From, To: q.To, Ahead: q.Ahead, Lines: q.Lines}
	if err := o.Check(); err != nil {
		return bad("", err.Error())
	}
	return vehicles, o, nil
}

// postFleet reports on each requested vehicle that the caller may read. The report omits costs. To obtain them, a
// client fetches the openings of the cost commitments and adds up the amounts, as `milepost fleet` does.
func (srv *Server) postFleet(w http.ResponseWriter, r *http.Request, c Caller) error {
	return srv.serveFleet(w, r, c, func(vehicles []fleet.Vehicle, o fleet.Options) any { return fleet.Of(vehicles, nil, o) })
}

// postCounts returns aggregate counts that identify no vehicle.
func (srv *Server) postCounts(w http.ResponseWriter, r *http.Request, c Caller) error {
	return srv.serveFleet(w, r, c, func(vehicles []fleet.Vehicle, o fleet.Options) any {
		return fleet.CountsOf(vehicles, fleet.Of(vehicles, nil, o), o)
	})
}

func (srv *Server) serveFleet(w http.ResponseWriter, r *http.Request, c Caller, answer func([]fleet.Vehicle, fleet.Options) any) error {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return ReadError(err)
	}
	vehicles, options, err := parseFleet(body)
	if err != nil {
		return err
	}
	if err := srv.Strict(r); err != nil {
		return err
	}
	reader, err := srv.readerOf(r, c)
	if err != nil {
		return err
	}
	who, _ := srv.callerName(c, r)
	return srv.Heads.View(func(h *heads.Head) error {
		readings, failed := make([]*reading, len(vehicles)), make([]error, len(vehicles))
		parts := make([]func(), len(vehicles))
		for i := range vehicles {
			parts[i] = func() { readings[i], failed[i] = srv.inFleet(reader, c, h, &vehicles[i]) }
		}
		if err := srv.inTurn(r.Context(), who, parts...); err != nil {
			return err
		}
		for i, err := range failed {
			if err != nil {
				return fmt.Errorf("history of %s: %w", vehicles[i].VIN, err)
			}
		}
		if err := srv.usage.record(r.Context(), readings...); err != nil {
			return err
		}
		w.Header().Set(client.SizeHeader, strconv.FormatUint(h.Size, 10))
		options.AsOf = srv.Now().UTC().Format(time.DateOnly)
		WriteJSON(w, http.StatusOK, answer(vehicles, options))
		return nil
	})
}

// inFleet loads one vehicle's history, and its workshop history if the reader may open it. A refusal is stored in
// v.Refused.
func (srv *Server) inFleet(reader verify.Reader, c Caller, h *heads.Head, v *fleet.Vehicle) (*reading, error) {
	subject := record.VehicleSubject(v.VIN)
	rd, err := srv.openVehicle(reader, c, h, subject, nil)
	if code := fault.Code(err); fleet.MayRefuse(code) {
		v.Refused = code
		return rd, nil
	}
	if err != nil {
		return nil, err
	}
	with := historyOptions{notices: true}
	if workshop := "workshop/" + v.VIN; rd.open(workshop) == nil {
		with.histories = []string{workshop}
	}
	out, err := rd.answer(h, subject, &with)
	if err != nil {
		return nil, err
	}
	return rd, out.InFleet(v)
}
