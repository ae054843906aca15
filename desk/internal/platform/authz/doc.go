// Package authz decides what a signed-in user may do (a permission) and to which vehicles (a scope).
//
// Everything is denied by default. An unknown role and the zero Principal have no permissions, and the zero Scope
// matches no vehicle. A Scope can only be obtained from a successful permission check, so a query that requires a
// Scope cannot bypass that check.
//
// The package trusts the Principal that it is given. Package auth loads the Principal from the database on every
// request. The log independently enforces its own rules on signed records.
package authz
