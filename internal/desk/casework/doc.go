// Package casework opens and advances cases: warranty claims, mileage corrections, disputes, and orders and returns of
// parts.
//
// Package verify/cases decides which steps a case allows and who may take them. This package turns each step into a
// form, narrows the choice by the user's role and approval limit, and converts the input into records. A submitted form
// is checked against the case as it is at that moment, and the log refuses a record if the case has moved on since.
//
// Input is stored as a draft before anything else happens, so validation errors, refusals, outages and expired sessions
// lose nothing. Signed records go through package submit, which delivers them with their letters, files and amounts.
package casework
