package privacy

import (
	"encoding/json"
	"fmt"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Export collects the personal data of one portal user, as a JSON object with named sections.
type Export struct {
	Tx *store.Tx
	By authz.Principal

	sections map[string]json.RawMessage
}

// Export returns the JSON file with the personal data of a portal user.
func (r *Registry) Export(tx *store.Tx, by authz.Principal) ([]byte, error) {
	if err := by.Require(authz.UsePortal); err != nil {
		return nil, err
	}
	export := &Export{Tx: tx, By: by, sections: map[string]json.RawMessage{}}
	err := r.each(func(d Data) error {
		if d.Export == nil {
			return nil
		}
		return d.Export(export)
	})
	if err != nil {
		return nil, err
	}
	return json.MarshalIndent(export.sections, "", "  ")
}

// OwnsCustomer reports whether the customer's data is the user's own. A company's data is not the personal data of
// one of its users.
func (e *Export) OwnsCustomer() bool { return e.By.Role == authz.Owner }

// Add adds a section to an export, unless the value is nil.
func Add[T any](e *Export, name string, value T) error {
	if e.sections[name] != nil {
		return fmt.Errorf("export personal data: two features supply the section %s", name)
	}
	data, err := json.Marshal(value)
	if err == nil && string(data) != "null" {
		e.sections[name] = data
	}
	return err
}

// AccountRows adds the rows of a query as a section; see store.Objects. Its parameter is the user's account.
func (e *Export) AccountRows(name, query string) error { return e.rows(name, query, e.By.Account) }

// CustomerRows is like AccountRows, but the parameter is the customer. It adds nothing unless OwnsCustomer.
func (e *Export) CustomerRows(name, query string) error {
	if !e.OwnsCustomer() {
		return nil
	}
	return e.rows(name, query, e.By.Client)
}

func (e *Export) rows(name, query string, id int64) error {
	objects, err := store.Objects(e.Tx, query, id)
	if err != nil {
		return fmt.Errorf("export %s: %w", name, err)
	}
	return Add(e, name, objects)
}
