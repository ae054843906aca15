// Package investigation checks an uploaded list of vehicles, and maintains a worklist of those whose mileage is in
// doubt.
//
// The buyer's verdict and buyer.ClaimChecker decide what is in doubt. They run on a node's responses, without
// verifying proofs. A vehicle that the member may not read is listed as not checked, and nothing from its history is
// retained.
//
// A background job checks vehicles in batches, and stores each batch in one transaction, so it resumes after a
// restart. A vehicle is checked again when its history or the member's right to read it changes. Every check is a read
// that the vehicle's owner can see. Deleting an investigation ends these reads.
//
// Only an analyst closes a finding: it stays open even if a correction removes the doubt. A dismissal applies to the
// evidence that the analyst saw. Different evidence reopens the finding.
package investigation
