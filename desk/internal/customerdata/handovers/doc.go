// Package handovers passes facts from one business function to another along a fixed set of data flows.
//
// A delivery stores references to facts and never their values. Every inbox page, file and webhook request is built
// when it is needed, from the permitted fields of the facts that the legal basis and retention period still cover. A
// withdrawal or erasure therefore leaves no copy in the desk. A flow passes on only the sender's own facts.
//
// Before a recipient can see a customer's data, the disclosure and its receipt are committed. After a withdrawal or
// erasure, each such recipient gets a deletion notice. The desk relies on the recipient's confirmation: it cannot
// delete a downloaded file or recall a request that is already in progress.
package handovers
