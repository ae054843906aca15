// Package staff holds the pages on which a member's staff work with visits, vehicles, customers and cases.
//
// A handler parses the request, calls a service with the signed-in principal and renders the result. It never opens a
// transaction or signs a record, and it relies on the service for authorisation beyond the route's permission.
package staff
