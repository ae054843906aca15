// Package simulate builds unsigned vehicle histories, so that tests and `make judgement` can evaluate thousands of
// verdicts without running a log. Its reports claim to be genuine without any check and must never be shown to users.
package simulate
