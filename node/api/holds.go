package api

import (
	"io"
	"net/http"
	"path/filepath"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/holds"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// holdsFile stores the node's holds in the data directory.
const holdsFile = "holds.json"

// maxHoldBody limits the size, in bytes, of a proposal with one record and its signatures.
const maxHoldBody = 256 << 10

func (srv *Server) openHolds() {
	var err error
	if srv.holds, err = holds.Open(filepath.Join(srv.Dir, holdsFile)); err != nil {
		srv.Log.Warn("cannot load pending decisions", "err", err)
	}
}

// postHold places a hold on the subject of a decision that at least one governor has signed.
func (srv *Server) postHold(w http.ResponseWriter, r *http.Request, c Caller) error {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxHoldBody))
	if err != nil {
		return ReadError(err)
	}
	var p *record.Proposal
	if err := srv.runFairly(r, c, func() (err error) { p, err = record.ParseProposal(body); return err }); err != nil {
		return err
	}
	if len(p.Records) != 1 {
		return fault.New("request_form", "records", "expected a proposal with one record")
	}
	decision := p.Records[0]
	if decision.Record.Origin != srv.Origin {
		return fault.New("origin", "origin", "the record belongs to another log: "+decision.Record.Origin)
	}
	if err := CheckTimes(decision.Record, srv.Now()); err != nil {
		return err
	}
	if err := srv.Strict(r); err != nil {
		return err
	}
	return srv.Heads.View(func(h *heads.Head) error {
		until, err := srv.holds.Add(decision, srv.governors(), h.View, srv.Now())
		if err == nil {
			WriteJSON(w, http.StatusOK, client.HoldAnswer{Until: record.FormatUTC(until)})
		}
		return err
	})
}

// checkHolds refuses a record that would void or evade a pending decision.
func (srv *Server) checkHolds(view *log.View, r *record.Record) (refusal, err error) {
	return srv.holds.Check(r, view, func() string { return srv.governors().Appointed }, srv.Now())
}

// governors returns a copy of the part of the governance state that describes the governors and the feature level.
func (srv *Server) governors() *verify.Governance {
	current := &verify.Governance{}
	srv.State.WithAuthority(func(a *verify.Authority) {
		if g := a.Governance; g != nil {
			current.Governors, current.Threshold, current.Appointed = g.Governors, g.Threshold, g.Appointed
			current.Level = g.Level
		}
	})
	return current
}
