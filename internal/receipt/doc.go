// Package receipt encodes and verifies receipts for off-log events, as specified in docs/reference/format.md.
//
// An anchor is a log record that commits to a batch of such events. A verified receipt proves that a member had
// recorded exactly this event by the time that the anchor was logged. It does not prove that the event is true, or
// that no later event superseded it. It reveals nothing about the other events in the batch except their number.
//
// Verification needs no network. It assumes a trust policy that was obtained independently of the receipt.
package receipt
