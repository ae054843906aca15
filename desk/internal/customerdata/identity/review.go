package identity

import (
	"context"
	"fmt"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

// MergeCustomers lets a user review uncertain matches, merge records and undo merges.
var MergeCustomers = authz.Permit("customers.merge", authz.Administrator, authz.Reception)

// Reason is the way in which two records resemble each other. Its values are stored.
type Reason string

// The reasons.
const (
	SameDetails Reason = "details" // the name and an address match, but not uniquely
	SameAddress Reason = "address" // an email address or phone number matches, but the name differs
	SameName    Reason = "name"
)

// reasons lists the strongest reason first.
var reasons = []Reason{SameDetails, SameAddress, SameName}

// Label explains the reason.
func (r Reason) Label() i18n.Message { return i18n.M("identity.reason." + string(r)) }

// Service lets staff review matches and merge records. All fields are required.
type Service struct {
	DB      *store.DB
	Privacy *privacy.Registry
}

// Review is a pair of records that may describe the same person.
type Review struct {
	Customer, Candidate customers.Customer // Customer is the record that an import created
	Reason              Reason
}

// Reviews returns a page of the undecided pairs, oldest first.
func (s *Service) Reviews(ctx context.Context, by authz.Principal, after string) (store.Page[Review], error) {
	if err := by.Require(MergeCustomers); err != nil {
		return store.Page[Review]{}, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[Review], error) {
		scan := func(row store.Row) (r Review, err error) {
			if err = row.Scan(&r.Customer.ID, &r.Candidate.ID, &r.Reason); err != nil {
				return r, err
			}
			if r.Customer, err = customers.Record(tx, r.Customer.ID); err != nil {
				return r, err
			}
			r.Candidate, err = customers.Record(tx, r.Candidate.ID)
			return r, err
		}
		return store.List(tx, scan, store.Query{
			Select: "customer, candidate, reason", From: "match_reviews", Where: "true", Key: []string{"id"}, After: after,
		})
	})
}

// Dismiss records that two records describe different people.
func (s *Service) Dismiss(ctx context.Context, by authz.Principal, first, second int64) error {
	if err := by.Require(MergeCustomers); err != nil {
		return err
	}
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		deleted, err := deleteReview(tx, first, second)
		if err != nil || deleted == 0 {
			return err
		}
		return audit.Record(tx, audit.Event{
			Account: by.Account, Action: "customer.match_dismissed", Subject: subject(first), Detail: subject(second),
		})
	})
}

func deleteReview(tx *store.Tx, first, second int64) (deleted int64, err error) {
	return tx.ExecCount(`DELETE FROM match_reviews WHERE customer IN (?1, ?2) AND candidate IN (?1, ?2)`, first, second)
}

// moveReviews makes a duplicate's other reviews refer to the retained record.
func moveReviews(tx *store.Tx, retained, duplicate int64) error {
	if _, err := deleteReview(tx, retained, duplicate); err != nil {
		return err
	}
	for _, column := range []string{"customer", "candidate"} {
		err := tx.Exec(`UPDATE OR REPLACE match_reviews SET `+column+` = ? WHERE `+column+` = ?`, retained, duplicate)
		if err != nil {
			return err
		}
	}
	return nil
}

func subject(customer int64) string { return fmt.Sprint("customer/", customer) }
