// Package receipt names the facts that features state in receipts. The format is in the top-level internal/receipt,
// which the checker also imports.
package receipt

import format "github.com/milepost-log/milepost/internal/receipt"

// Fact is one named value of an event.
type Fact = format.Fact
