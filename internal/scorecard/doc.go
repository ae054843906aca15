// Package scorecard counts, for auditors, how many of each member's odometer readings were late, contradicted or
// corrected.
//
// Every rate comes with its count, and covers only the histories supplied. The caller supplies each vehicle once. A
// high rate is a reason to ask questions and proves nothing: imported archives are late, and the honest reading before
// a rollback is contradicted too.
package scorecard
