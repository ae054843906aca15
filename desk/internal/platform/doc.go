// Package platform is the lowest area of the desk. It holds what every feature builds on: the database, jobs,
// accounts, permissions, the connection to the log, receipts, mail and the components of pages.
//
// The root package of each area holds its Area of services, its features' declarations and their handlers. A handler
// parses the request, calls a service with the signed-in user and renders the result. It never opens a transaction or
// signs a record. Templates and messages are in assets/FEATURE.
package platform
