// Package sample preserves the former import path of the sample series.
//
// Deprecated: Use [github.com/milepost-log/milepost/node/demo/sample].
package sample

import "github.com/milepost-log/milepost/node/demo/sample"

// Series is one vehicle and its readings.
//
// Deprecated: Use [sample.Series].
type Series = sample.Series

// All reads all series.
//
// Deprecated: Use [sample.All].
func All() ([]Series, error) { return sample.All() }
