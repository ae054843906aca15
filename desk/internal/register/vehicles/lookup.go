package vehicles

import (
	"context"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// MatchingVINs returns the best matches of Search, so that other features can find their objects by vehicle or by order
// number.
func (s *Service) MatchingVINs(ctx context.Context, by authz.Principal, query string) (vins []string, err error) {
	found, err := s.matching(ctx, by, query)
	for _, vehicle := range found {
		vins = append(vins, vehicle.VIN)
	}
	return vins, err
}

// matching returns nothing to a user who is limited to certain vehicles.
func (s *Service) matching(ctx context.Context, by authz.Principal, query string) ([]Summary, error) {
	scope, err := by.Scope(authz.ViewVehicles)
	if err != nil || !scope.All() {
		return nil, err
	}
	found, err := store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (store.Page[Summary], error) { return find(tx, by, query, "") })
	return found.Items, err
}

// ResolvePlate returns the VIN of the only vehicle that has the typed text as its plate. It returns any other text
// unchanged.
func (s *Service) ResolvePlate(ctx context.Context, by authz.Principal, typed string) (string, error) {
	found, err := s.matching(ctx, by, typed)
	found = slices.DeleteFunc(found, func(vehicle Summary) bool { return !search.Same(typed, vehicle.Plate) })
	if err != nil || len(found) != 1 {
		return typed, err
	}
	return found[0].VIN, nil
}
