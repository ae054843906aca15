package identity

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

// maxCandidates is the largest number of customers for which a shared name or address is still a useful hint.
const maxCandidates = 5

// Source is one system of a business function.
type Source struct {
	Function authz.Function
	Name     string
}

// Person is a source's description of a customer. At least one of Number, SourceID and Name is required.
type Person struct {
	Number   int64  // the desk's customer number
	SourceID string // the customer's ID in the source
	customers.Contact
}

// Digest is equal for descriptions that differ only in the way in which they are written.
func (p Person) Digest() []byte {
	digest := sha256.Sum256(fmt.Appendf(nil, "%d %q %q %q %q",
		p.Number, p.SourceID, search.NameKey(p.Name), strings.ToLower(p.Email), significantDigits(p.Phone)))
	return digest[:]
}

// Match is the record that a Person describes.
type Match struct {
	Record    int64 // may be a merged record; see customers.Current
	Created   bool
	Uncertain bool // the new record awaits a review

	byName bool
}

// Resolve finds or creates a person's record, and remembers the source's ID for it. The caller checks that the user
// acts for the source's function. Invalid input gives form.Errors.
func (s Source) Resolve(tx *store.Tx, by authz.Principal, p Person) (match Match, err error) {
	linked, err := s.linked(tx, "id", p.SourceID)
	switch {
	case err != nil:
	case p.Number != 0:
		match.Record, err = cmp.Or(linked, p.Number), s.checkNumber(tx, by, p.Number, linked)
	case linked != 0:
		match.Record = linked
	case p.Name == "":
		err = form.Errors{"name": i18n.M("identity.error.unknown")}
	default:
		match, err = s.matchContact(tx, by, p)
		match.byName = true
	}
	if err != nil {
		return Match{}, err
	}
	return match, errors.Join(
		s.link(tx, "id", p.SourceID, match.Record),
		tx.Exec(`INSERT INTO function_customers (customer, function, named) VALUES (?, ?, ?)
			ON CONFLICT DO UPDATE SET named = named OR excluded.named`, match.Record, s.Function, match.byName),
	)
}

// linked returns the record that has an identifier, or 0.
func (s Source) linked(tx *store.Tx, identifierType, value string) (int64, error) {
	return store.Value[int64](tx, `SELECT coalesce(max(customer), 0) FROM customer_identifiers
		WHERE function = ? AND source = ? AND type = ? AND value = ?`, s.Function, s.Name, identifierType, value)
}

func (s Source) link(tx *store.Tx, identifierType, value string, record int64) error {
	if value == "" {
		return nil
	}
	return tx.Exec(`INSERT INTO customer_identifiers (function, source, type, value, customer) VALUES (?, ?, ?, ?, ?)
		ON CONFLICT DO NOTHING`, s.Function, s.Name, identifierType, value, record)
}

// checkNumber lets a function use only the numbers that it has learnt from its own imports or from a hand-over.
func (s Source) checkNumber(tx *store.Tx, by authz.Principal, number, linked int64) error {
	unknown := form.Errors{"customer": i18n.M("identity.error.number")}
	customer, err := customers.Current(tx, number)
	if errors.Is(err, store.ErrNotFound) {
		return unknown
	} else if err != nil {
		return err
	}
	var known, consistent bool
	err = tx.Get(`SELECT
		EXISTS (SELECT 1 FROM function_customers WHERE customer IN `+customers.RecordsSQL+` AND function = ?2)
		OR EXISTS (SELECT 1 FROM disclosures JOIN deliveries ON id = delivery
			WHERE customer IN `+customers.RecordsSQL+` AND recipient = ?2),
		?3 = 0 OR ?3 IN `+customers.RecordsSQL, customer.ID, s.Function, linked).Scan(&known, &consistent)
	switch {
	case err != nil:
		return err
	case !known && !by.Can(authz.ViewCustomers):
		return unknown
	case !consistent:
		return form.Errors{"customer_id": i18n.M("identity.error.linked")}
	}
	return nil
}

// candidate is a customer who resembles a Person.
type candidate struct {
	record, current int64
	reason          Reason
}

func (s Source) matchContact(tx *store.Tx, by authz.Principal, p Person) (Match, error) {
	candidates, err := findCandidates(tx, p.Contact)
	if err != nil {
		return Match{}, err
	}
	equal := withReason(candidates, SameDetails)
	if len(equal) == 1 {
		distinct, err := s.hasAnotherID(tx, equal[0].current, p.SourceID)
		if err != nil || !distinct {
			return Match{Record: equal[0].record}, err
		}
	}
	// Ambiguous details without a source ID share one new record, instead of adding another for every row.
	var ambiguous string
	if len(equal) > 1 && p.SourceID == "" {
		ambiguous = fmt.Sprintf("%x", p.Digest())
		if record, err := s.linked(tx, "contact", ambiguous); err != nil || record != 0 {
			return Match{Record: record}, err
		}
	}
	match := Match{Created: true}
	if match.Record, err = customers.Create(tx, by, p.Contact); err != nil {
		return Match{}, err
	}
	match.Uncertain, err = queueReviews(tx, match.Record, candidates)
	return match, errors.Join(err, s.link(tx, "contact", ambiguous, match.Record))
}

// hasAnotherID reports whether the source itself distinguishes a customer from the person with a new ID, as it would a
// parent and child with the same name and address.
func (s Source) hasAnotherID(tx *store.Tx, customer int64, newID string) (bool, error) {
	if newID == "" {
		return false, nil
	}
	return store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM customer_identifiers
		WHERE customer IN `+customers.RecordsSQL+` AND +function = ?2 AND source = ?3 AND type = 'id')`,
		customer, s.Function, s.Name)
}

// findCandidates returns each similar customer once, with the strongest reason among that customer's records.
func findCandidates(tx *store.Tx, contact customers.Contact) (candidates []candidate, err error) {
	records, err := similarRecords(tx, contact)
	if err != nil {
		return nil, err
	}
	for _, reason := range reasons {
		for _, record := range records {
			if compare(record.Contact, contact) != reason {
				continue
			}
			current, err := customers.Current(tx, record.ID)
			if err != nil {
				return nil, err
			}
			if !slices.ContainsFunc(candidates, func(c candidate) bool { return c.current == current.ID }) {
				candidates = append(candidates, candidate{record: record.ID, current: current.ID, reason: reason})
			}
		}
	}
	return candidates, nil
}

// compare returns the way in which two similar contacts resemble each other.
func compare(a, b customers.Contact) Reason {
	switch {
	case !sameName(a, b):
		return SameAddress
	case !sameAddress(a, b):
		return SameName
	}
	return SameDetails
}

func withReason(candidates []candidate, reason Reason) []candidate {
	return slices.DeleteFunc(slices.Clone(candidates), func(c candidate) bool { return c.reason != reason })
}

func queueReviews(tx *store.Tx, record int64, candidates []candidate) (queued bool, err error) {
	for _, reason := range reasons {
		similar := withReason(candidates, reason)
		if reason != SameDetails && len(similar) > maxCandidates {
			continue
		}
		for _, c := range similar {
			queued = true
			err = errors.Join(err, tx.Exec(`INSERT INTO match_reviews (customer, candidate, reason) VALUES (?, ?, ?)`,
				record, c.current, reason))
		}
	}
	return queued, err
}
