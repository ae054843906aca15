package vehicles

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/media"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Document refers to an attachment of a record.
type Document struct {
	Index   int // position among the record's attachments
	Label   i18n.Message
	URL     string
	IsPhoto bool // browsers can display it
}

// File is the content of a document or proof.
type File struct {
	Name      string
	MediaType string
	Content   []byte
}

// Users without the permission to see prices may open only these kinds of attachment, and photos. Any other kind
// could be an invoice.
var (
	technicalKinds = []string{"specialist_report", "defect_report", "technical_description", "job_report"}
	letterKinds    = []string{"application", "message", "decision", "justification", "claim", "answer"}
)

// mayOpen decides whether a user may open a record's attachment. The caller has already checked that the user may
// view the vehicle.
func mayOpen(by authz.Principal, history *readmodel.History, r *record.Record, file record.Attachment) bool {
	inCase := r.Def == nil || r.Def.Case != "" && r.Def.Case != "recall"
	switch {
	case inCase && !by.Can(authz.ViewCases):
		return false
	case !by.Role.IsStaff():
		priced := file.Kind == "invoice" || by.Role.IsPortal() && file.Kind != "photo"
		return slices.Contains(r.Subjects, history.Subject()) && ofCurrentOwner(by, history, r) &&
			(!priced || by.Can(authz.ViewInvoices))
	case by.Can(authz.ViewPrices), slices.Contains(technicalKinds, file.Kind):
		return true
	case file.MediaType == attachments.LetterType:
		return slices.Contains(letterKinds, file.Kind)
	}
	return file.Kind == "photo" && strings.HasPrefix(file.MediaType, "image/")
}

// ofCurrentOwner reports whether a record's event time and log time are both after the latest change of owner.
// Checking both times hides the seller's visits even if they were submitted late or the sale was backdated.
func ofCurrentOwner(by authz.Principal, history *readmodel.History, r *record.Record) bool {
	ownership := history.Ownership()
	loggedAt := time.UnixMilli(history.Find(verify.Hex(r.Hash)).Time)
	return !r.EventTime.Before(ownership.Since) && loggedAt.After(ownership.LoggedAt) &&
		!r.EventTime.Before(by.OwnedFrom[history.VIN].Truncate(time.Second))
}

// Documents lists those attachments of a record that the user may open. The record must belong to the given history.
func Documents(by authz.Principal, history *readmodel.History, r *record.Record) (visible []Document) {
	for i, file := range r.Attachments() {
		if mayOpen(by, history, r, file) {
			visible = append(visible, Document{
				Index: i, Label: CodeLabel("document.kind", file.Kind), IsPhoto: media.Displayable(file.MediaType),
				URL: fmt.Sprintf("%s/documents/%x/%d", Path(history.VIN), r.Hash, i),
			})
		}
	}
	return visible
}

// Document fetches an attachment of one of the vehicle's records, verified against the record's digest.
func (s *Service) Document(ctx context.Context, by authz.Principal, vin, leaf string, index int) (File, error) {
	load := s.cfg.Model.History
	if by.Can(authz.ViewCases) {
		load = s.cfg.Model.CaseHistory
	}
	history, err := s.open(ctx, by, vin, load)
	if err == nil && history.Find(leaf) == nil { // the record may be newer than the cached history
		s.cfg.Model.Invalidate(vin)
		history, err = s.open(ctx, by, vin, load)
	}
	if err != nil {
		return File{}, err
	}
	result := history.Find(leaf)
	if result == nil || index < 0 || index >= len(result.Record.Attachments()) {
		return File{}, store.ErrNotFound
	}
	file := result.Record.Attachments()[index]
	if !mayOpen(by, history, result.Record, file) {
		return File{}, authz.ErrForbidden
	}
	content, err := s.cfg.Attachments.Fetch(ctx, result.Record, index)
	name := fmt.Sprintf("%s-%d%s", file.Kind, index+1, media.Extension(file.MediaType))
	return File{Name: name, MediaType: file.MediaType, Content: content}, err
}
