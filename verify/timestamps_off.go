//go:build milepost_no_timestamps

package verify

// timestamps does nothing in the first program that the buyer's page loads: X.509 would add a third to its download.
// Such a build treats every policy as if it listed no authority, so Options.RequireTimestamps rejects every file.
func (c *check) timestamps([][]byte) {}
