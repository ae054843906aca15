// Package app assembles the desk. It lists the features, and builds the staff site and the portal from their
// declarations. The end-to-end tests are here too.
//
// Each area imports only those after it: customerdata, clients, trade, cases, workshop, register, platform. No service
// receives the whole desk. Every route and service denies access unless a permission grants it.
package app
