// Package scorecard counts, for auditors, how many of each member's odometer readings were late, contradicted or
// corrected.
//
// Every rate comes with its count, and covers only the histories supplied. The caller must supply each vehicle only
// once. A high rate deserves investigation, but does not prove wrongdoing. For example, readings imported from an
// archive count as late, and an honest reading counts as contradicted if a rollback follows it.
package scorecard
