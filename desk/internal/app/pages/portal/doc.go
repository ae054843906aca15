// Package portal serves the pages for owners and corporate clients.
//
// Its routes are mounted only on the portal's listener, where every session belongs to a client. Handlers parse, call
// a service and render; the services limit each request to the user's own client and vehicles.
package portal
