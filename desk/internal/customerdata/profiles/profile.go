package profiles

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/handovers"
	"github.com/milepost-log/milepost/desk/internal/customerdata/identity"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
)

// ViewProfiles lets a user open a profile; other permissions determine what it shows.
var ViewProfiles = authz.Permit("profiles.view", authz.Administrator, authz.Reception, authz.AnyFunction)

// Service builds profiles. All fields are required.
type Service struct {
	DB        *store.DB
	Vehicles  *vehiclefacts.Store
	Handovers *handovers.Service
}

// Profile is the part of a customer's data that a user may see.
type Profile struct {
	ID                int64
	customers.Contact // a function sees at most the name
	Identifiers       []identity.Identifier
	Consents          []consent.State
	Timeline          store.Page[Entry] // newest first
}

// Entry is one item of a timeline. Exactly one of Fact and Vehicle is set.
type Entry struct {
	Day     string // YYYY-MM-DD
	Fact    *Fact
	Vehicle *VehicleEvent

	key string // unique within the timeline
}

// Fact is a fact as the user may see it.
type Fact struct {
	facts.Stored
	// Received is true for a fact that another function handed over. Only its kind and permitted fields are set.
	Received bool
}

// Get returns a profile with one page of its timeline. For a merged record, it returns the retained record's profile.
// Days are those of the given zone.
func (s *Service) Get(
	ctx context.Context, by authz.Principal, customer int64, zone *time.Location, after string,
) (Profile, error) {
	if err := by.Require(ViewProfiles); err != nil {
		return Profile{}, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (Profile, error) {
		current, err := customers.Current(tx, customer)
		if err != nil {
			return Profile{}, err
		}
		b := builder{tx: tx, zone: zone, Profile: Profile{ID: current.ID}}
		if err := b.addOwned(by); err != nil {
			return Profile{}, err
		}
		if function := by.Role.Function(); function != "" {
			err = b.addForFunction(function, current.Name)
		} else if by.Can(authz.ViewCustomers) {
			err = b.addForStaff(s.Vehicles, current.Contact)
		}
		if err != nil {
			return Profile{}, err
		}
		b.Timeline = paginate(b.entries, after)
		return b.Profile, nil
	})
}

// builder collects the parts of one profile.
type builder struct {
	Profile
	tx      *store.Tx
	zone    *time.Location
	entries []Entry
}

// day returns the local date. An event that has only a date is stored as midnight UTC, and retains that date.
func (b *builder) day(t time.Time) string {
	if t.Equal(t.Truncate(24 * time.Hour)) {
		return t.UTC().Format(time.DateOnly)
	}
	return t.In(b.zone).Format(time.DateOnly)
}

func (b *builder) addFact(day string, fact Fact) {
	b.entries = append(b.entries, Entry{Day: day, Fact: &fact, key: fmt.Sprintf("f%012d", fact.ID)})
}

// addOwned adds the facts and identifiers of the functions for which the user acts.
func (b *builder) addOwned(by authz.Principal) error {
	all, err := facts.OfCustomer(b.tx, b.ID)
	if err != nil {
		return err
	}
	for _, fact := range all {
		if by.ActsFor(facts.Kinds[fact.Kind].Owner) {
			b.addFact(fact.Fields["date"], Fact{Stored: fact})
		}
	}
	identifiers, err := identity.Identifiers(b.tx, b.ID)
	b.Identifiers = slices.DeleteFunc(identifiers, func(i identity.Identifier) bool { return !by.ActsFor(i.Function) })
	return err
}

func (b *builder) addForFunction(function authz.Function, name string) error {
	supplied, named, err := identity.KnownTo(b.tx, function, b.ID)
	if err != nil {
		return err
	}
	received, err := handovers.Received(b.tx, function, b.ID)
	if err != nil {
		return err
	}
	for _, r := range received {
		named = named || r.WithName
		// Unless the date is a permitted field, even the position in the timeline must not reveal it.
		b.addFact(cmp.Or(r.Fields["date"], b.day(r.Delivered)), Fact{
			Stored: facts.Stored{ID: r.ID, Fact: facts.Fact{Kind: r.Kind, Fields: r.Fields}}, Received: true,
		})
	}
	if !supplied && len(b.entries) == 0 {
		return store.ErrNotFound
	}
	if named {
		b.Name = name
	}
	return nil
}

func (b *builder) addForStaff(vehicles *vehiclefacts.Store, contact customers.Contact) (err error) {
	b.Contact = contact
	if b.Consents, err = consent.Of(b.tx, b.ID); err != nil {
		return err
	}
	return b.addVehicles(vehicles)
}

// paginate sorts entries and returns those that follow a cursor. An unknown cursor yields the first page.
func paginate(entries []Entry, after string) (page store.Page[Entry]) {
	slices.SortFunc(entries, func(a, b Entry) int {
		return cmp.Or(strings.Compare(b.Day, a.Day), strings.Compare(b.key, a.key))
	})
	page.Items = entries[slices.IndexFunc(entries, func(e Entry) bool { return e.key == after })+1:]
	if len(page.Items) > store.PageSize {
		page.Items = page.Items[:store.PageSize]
		page.Next = page.Items[store.PageSize-1].key
	}
	return page
}
