package segments

import (
	"context"
	"errors"
	"runtime"
	"sync"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

const (
	defaultRangeSize = 4000

	// maxWorkers leaves half of the database's read connections to other requests.
	maxWorkers = 4
)

// idRange is a range of customer IDs, including both ends.
type idRange struct{ first, last int64 }

func lastCustomer(tx *store.Tx) (int64, error) {
	return store.Value[int64](tx, `SELECT coalesce(max(id), 0) FROM customers`)
}

// rangesAfter divides the IDs of the customers after the given one into ranges, in ascending order.
func (s *Service) rangesAfter(ctx context.Context, after int64) (ranges []idRange, err error) {
	last, err := store.Read(ctx, s.db, lastCustomer)
	for ; after < last; after += s.rangeSize {
		ranges = append(ranges, idRange{after + 1, after + s.rangeSize})
	}
	return ranges, err
}

// readAll is like readRanges for all customers.
func readAll[T any](ctx context.Context, s *Service, read func(*store.Tx, idRange) (T, error)) ([]T, error) {
	ranges, err := s.rangesAfter(ctx, 0)
	if err != nil {
		return nil, err
	}
	return readRanges(ctx, s.db, ranges, read)
}

// readRanges calls read concurrently, and returns the results in the order of the ranges.
func readRanges[T any](
	ctx context.Context, db *store.DB, ranges []idRange, read func(*store.Tx, idRange) (T, error),
) ([]T, error) {
	results, errs := make([]T, len(ranges)), make([]error, min(maxWorkers, runtime.GOMAXPROCS(0)))
	var workers sync.WaitGroup
	for worker := range errs {
		workers.Go(func() {
			for i := worker; i < len(ranges) && errs[worker] == nil; i += len(errs) {
				results[i], errs[worker] = store.Read(ctx, db, func(tx *store.Tx) (T, error) { return read(tx, ranges[i]) })
			}
		})
	}
	workers.Wait()
	return results, errors.Join(errs...)
}
