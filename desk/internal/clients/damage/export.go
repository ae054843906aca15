package damage

import (
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// exportedReport is a report as it appears in a client's data export.
type exportedReport struct {
	VIN         string            `json:"vin"`
	CreatedAt   time.Time         `json:"created_at"`
	Day         string            `json:"day"`
	Description string            `json:"description"`
	Closed      bool              `json:"closed"`
	ClaimState  string            `json:"claim_state,omitempty"`
	Photos      []string          `json:"photos,omitempty"` // download paths on the portal
	Messages    []exportedMessage `json:"messages,omitempty"`
}

// exportedMessage is one message of an exportedReport.
type exportedMessage struct {
	At   time.Time   `json:"at"`
	Kind MessageKind `json:"kind"`
	Text string      `json:"text"`
}

// Export adds an owner's reports to the download of personal data, oldest first.
func (s *Service) Export(e *privacy.Export) error {
	if !e.OwnsCustomer() {
		return nil
	}
	reports, err := store.All(e.Tx, func(row store.Row) (exportedReport, error) {
		report, err := s.scanner(e.Tx)(row)
		if err != nil {
			return exportedReport{}, err
		}
		return exportReport(e.Tx, report)
	}, `SELECT `+columns+` FROM damage_reports WHERE customer = ? ORDER BY created_at, id`, e.By.Client)
	return errors.Join(err, privacy.Add(e, "damage_reports", reports))
}

func exportReport(tx *store.Tx, r Report) (exportedReport, error) {
	exported := exportedReport{VIN: r.VIN, CreatedAt: r.CreatedAt, Day: r.Day, Description: r.Description, Closed: r.Closed}
	if r.Claim != nil {
		exported.ClaimState = r.Claim.State
	}
	photos, err := attachments.List(tx, r.photoForm())
	if err != nil {
		return exportedReport{}, err
	}
	for _, photo := range photos {
		exported.Photos = append(exported.Photos, r.Path()+"/photos/"+photo.ID)
	}
	messages, err := messagesOf(tx, r.ID)
	for _, message := range messages {
		exported.Messages = append(exported.Messages, exportedMessage(message))
	}
	return exported, err
}
