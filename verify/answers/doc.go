// Package answers derives facts other than the mileage from a vehicle's history: service compliance, warranty cover,
// software versions, write-offs, lease distance and gaps.
//
// The results are inferences that depend only on the input, so anyone can recompute them. Each names the records it
// is based on, and anything that the records do not establish is reported as unknown. The package does not verify
// its input.
//
// A service without a record is reported as not shown, never as not done. Results name only the members that signed
// records, never owners.
package answers
