// Package simulate builds unsigned vehicle histories, so that tests and `make judgement` can evaluate thousands of
// verdicts without running a log. Its reports are marked as genuine although nothing has been verified, so they must
// never be shown to users.
package simulate
