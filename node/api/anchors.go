package api

import (
	"net/http"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// getAnchorProof serves the proof file of one anchor, or the proof that the log has no such anchor.
func (srv *Server) getAnchorProof(w http.ResponseWriter, r *http.Request, c Caller) error {
	reader, err := srv.readerOf(r, c)
	if err != nil {
		return err
	}
	if err := verify.MayReadMembers(reader); err != nil {
		return err
	}
	subject := "anchor/" + r.PathValue("id")
	if _, err := record.SubjectClass(subject); err != nil {
		return err
	}
	return srv.serveWholeProof(w, r, subject)
}
