package api

import (
	"net/http"
	"strconv"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// Every member may read the whole history of a recall campaign.

// campaignParam checks that the caller acts for a current member, and parses {id}.
func (srv *Server) campaignParam(r *http.Request, c Caller) (subject string, err error) {
	reader, err := srv.readerOf(r, c)
	if err == nil {
		err = verify.MayReadMembers(reader)
	}
	if err != nil {
		return "", err
	}
	if reader.Customer() {
		return "", fault.New("no_access", "", "a customer's key may not list the vehicles in a recall")
	}
	subject = record.CampaignSubject(r.PathValue("id"))
	_, err = record.SubjectClass(subject)
	return subject, err
}

func (srv *Server) getCampaign(w http.ResponseWriter, r *http.Request, c Caller) error {
	subject, err := srv.campaignParam(r, c)
	if err != nil {
		return err
	}
	if err := srv.Strict(r); err != nil {
		return err
	}
	return srv.Heads.View(func(h *heads.Head) error {
		entries, err := historyEntries(h.View, subject, "", nil)
		if err != nil {
			return err
		}
		out := &client.HistoryAnswer{Subject: subject, Size: h.Size, Entries: entries, Known: srv.known()}
		results, err := out.Results()
		if err != nil {
			return err
		}
		vehicles, book := verify.CampaignVehicles(client.EntriesOf(results, subject)), cases.NewMemory()
		if err := fsm.Casework(h.View, book, append(vehicles, subject)...); err != nil {
			return err
		}
		out.Known.Cases = append(out.Known.Cases, verify.CampaignCases(book, subject, vehicles, out.Known.AsOf)...)
		w.Header().Set(client.SizeHeader, strconv.FormatUint(h.Size, 10))
		WriteJSON(w, http.StatusOK, out)
		return nil
	})
}

func (srv *Server) getCampaignProof(w http.ResponseWriter, r *http.Request, c Caller) error {
	subject, err := srv.campaignParam(r, c)
	if err != nil {
		return err
	}
	return srv.serveWholeProof(w, r, subject)
}

// serveWholeProof responds with the proof file of a history from which nothing is withheld.
func (srv *Server) serveWholeProof(w http.ResponseWriter, r *http.Request, subject string) error {
	if err := srv.Strict(r); err != nil {
		return err
	}
	srv.Refresh(r.Context())
	return srv.Heads.View(func(h *heads.Head) error {
		f, err := ProofFile(h.View, []string{subject}, h.Note, srv.Heads.Bridges(h.Size), nil)
		if err != nil {
			return err
		}
		return srv.writeProof(w, r, h, f)
	})
}
