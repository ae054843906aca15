package privacy

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Data declares the tables that a feature owns, and how it treats the personal data in them. Every table of the
// database appears in exactly one list of one feature. All fields are optional.
type Data struct {
	Impersonal []string          // tables that hold nothing about a customer
	Personal   []string          // tables that erasure and export both cover
	Unexported map[string]string // tables that erasure covers, with the reason why the export omits them
	Retained   map[string]string // tables whose rows can outlive an erasure, with the reason

	// Erase runs just before a customer's row is deleted. It is not needed for rows that a foreign key deletes.
	Erase func(*store.Tx, Customer) error
	// Notice tells an erased customer what the feature retains. It returns the zero value if that is nothing.
	Notice func(tx *store.Tx, customer int64) (Notice, error)
	// Export adds the feature's sections to the download of personal data.
	Export func(*Export) error
	// Merge runs before a duplicate record is hidden behind the retained one, and Unmerge after they are separated.
	Merge, Unmerge func(*store.Tx, Merge) error
}

// Customer is a customer record that is being erased.
type Customer struct {
	ID                 int64
	Name, Phone, Email string
	VINs               []string // the vehicles that were registered to the customer
}

// Notice explains which data must outlive an erasure.
type Notice struct {
	Text i18n.Message
	URL  string // page of the staff site that shows the data
}

// Merge identifies the two records of a merge.
type Merge struct {
	Retained, Duplicate int64
	Receipt             int64 // the event that recorded the merge
}

// Registry holds the declarations of all features. Its methods call the features in reverse order, so that each acts
// while the data that it builds on is still unchanged. The callers check permissions.
type Registry struct {
	Features []Data // not modified once the desk is open
}

func (r *Registry) each(call func(Data) error) error {
	for _, data := range slices.Backward(r.Features) {
		if err := call(data); err != nil {
			return err
		}
	}
	return nil
}

func callIfSet[T any](hook func(*store.Tx, T) error, tx *store.Tx, argument T) error {
	if hook == nil {
		return nil
	}
	return hook(tx, argument)
}

// Erase calls every Data.Erase.
func (r *Registry) Erase(tx *store.Tx, customer Customer) error {
	return r.each(func(d Data) error { return callIfSet(d.Erase, tx, customer) })
}

// Merge calls every Data.Merge.
func (r *Registry) Merge(tx *store.Tx, merge Merge) error {
	return r.each(func(d Data) error { return callIfSet(d.Merge, tx, merge) })
}

// Unmerge calls every Data.Unmerge.
func (r *Registry) Unmerge(tx *store.Tx, merge Merge) error {
	return r.each(func(d Data) error { return callIfSet(d.Unmerge, tx, merge) })
}

// Notices lists what the features retain about an erased customer.
func (r *Registry) Notices(tx *store.Tx, customer int64) (notices []Notice, err error) {
	err = r.each(func(d Data) error {
		if d.Notice == nil {
			return nil
		}
		notice, err := d.Notice(tx, customer)
		if !notice.Text.IsZero() {
			notices = append(notices, notice)
		}
		return err
	})
	return notices, err
}
