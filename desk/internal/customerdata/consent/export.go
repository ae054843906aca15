package consent

import (
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
)

type exportedState struct {
	Purpose  Purpose        `json:"purpose"`
	Channels []string       `json:"channels"`
	Granted  bool           `json:"granted"`
	Expires  time.Time      `json:"expires,omitzero"`
	Receipt  int64          `json:"receipt"`
	Day      string         `json:"date"`
	Wording  string         `json:"wording"`
	Source   string         `json:"source"`
	Supplier authz.Function `json:"function,omitempty"`
}

// Export adds an owner's decisions to the download of personal data.
func Export(e *privacy.Export) error {
	if !e.OwnsCustomer() {
		return nil
	}
	var exported []exportedState
	states, err := Of(e.Tx, e.By.Client)
	for _, state := range states {
		exported = append(exported, exportedState(state))
	}
	return errors.Join(err, privacy.Add(e, "consents", exported))
}
