// Package proofbatch verifies a folder of proof files in parallel, for insurers and auditors.
//
// Every proof file gets exactly one row, in path order, even if it is unreadable or forged. At most one file per
// processor is in memory at a time. The user supplies no expected VINs, so each verdict applies to the vehicle
// identified inside the file. If a file is named VIN.mileproof, its content must match that VIN.
package proofbatch
