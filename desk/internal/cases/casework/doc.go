// Package casework opens and advances cases: warranty claims, mileage corrections, disputes, and orders and returns
// of parts.
//
// Package verify/cases decides which steps a case allows and who may take them. This package offers a form for each
// step that the user's role and approval limit permit, and converts the input into records. A submitted form is
// checked against the current state of the case. If the case changes again before the record arrives, the log
// rejects the record.
//
// The log does not see amounts, so the desks check them: moneyOf derives a claim's money from its records, and both the
// claimant and the payer must confirm an amount above the decision. ReadClaims copies that money into the read model.
//
// Input is stored as a draft before anything else happens, so it is not lost after a validation error, a rejection,
// an outage or a session timeout. Package submit delivers the signed records with their letters, files and amounts.
package casework
