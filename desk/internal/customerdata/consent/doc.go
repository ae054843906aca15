// Package consent stores each customer's decisions about the use of their data, by purpose and channel.
//
// Without a decision there is no consent, and every consent expires. Each decision has a receipt that states its wording
// and source. A withdrawal takes effect on hand-overs in the transaction that stores it. Neither an outdated
// report, nor a merge of two records, nor undoing that merge, can reverse a withdrawal or extend a consent.
package consent
