// Package proofbatch verifies a folder of proof files in parallel, for insurers and auditors.
//
// Every proof file gets exactly one row, in path order, even if it is unreadable or forged. At most one file per
// processor is in memory at a time. Nobody has read a VIN from the cars, so each verdict is about the vehicle that the
// file names; a file called VIN.mileproof must be about that VIN.
package proofbatch
