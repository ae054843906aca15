// Package access summarises a vehicle's grants and logged reads, and defines the standard scope of a grant for each
// kind of reader. It only presents records: it neither verifies them nor enforces access.
package access
