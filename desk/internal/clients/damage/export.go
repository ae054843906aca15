package damage

import (
	"context"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// ExportedReport is a report as it appears in a client's data export.
type ExportedReport struct {
	VIN         string            `json:"vin"`
	CreatedAt   time.Time         `json:"created_at"`
	Day         string            `json:"day"`
	Description string            `json:"description"`
	Closed      bool              `json:"closed"`
	ClaimState  string            `json:"claim_state,omitempty"`
	Photos      []string          `json:"photos,omitempty"` // download paths on the portal
	Messages    []ExportedMessage `json:"messages,omitempty"`
}

// ExportedMessage is one message of an ExportedReport.
type ExportedMessage struct {
	At   time.Time   `json:"at"`
	Kind MessageKind `json:"kind"`
	Text string      `json:"text"`
}

// Export returns all reports of the user's client, oldest first.
func (s *Service) Export(ctx context.Context, by authz.Principal) ([]ExportedReport, error) {
	if err := by.Require(authz.RequestService); err != nil {
		return nil, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) ([]ExportedReport, error) {
		return store.All(tx, func(row store.Row) (ExportedReport, error) {
			report, err := s.scanner(tx)(row)
			if err != nil {
				return ExportedReport{}, err
			}
			return exportReport(tx, report)
		}, `SELECT `+columns+` FROM damage_reports WHERE customer = ? ORDER BY created_at, id`, by.Client)
	})
}

func exportReport(tx *store.Tx, r Report) (ExportedReport, error) {
	exported := ExportedReport{VIN: r.VIN, CreatedAt: r.CreatedAt, Day: r.Day, Description: r.Description, Closed: r.Closed}
	if r.Claim != nil {
		exported.ClaimState = r.Claim.State
	}
	photos, err := attachments.List(tx, r.photoForm())
	if err != nil {
		return ExportedReport{}, err
	}
	for _, photo := range photos {
		exported.Photos = append(exported.Photos, r.Path()+"/photos/"+photo.ID)
	}
	messages, err := messagesOf(tx, r.ID)
	for _, message := range messages {
		exported.Messages = append(exported.Messages, ExportedMessage(message))
	}
	return exported, err
}
