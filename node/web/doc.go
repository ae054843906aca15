// Package web is the consortium's website. It serves the buyer's page and the current trust policy, and relays proof
// files from the nodes, whose pinned TLS keys browsers do not trust.
//
// The served policy always derives from the operator's policy by steps that verify.Follow accepts, even after a
// restart with no node available. A grant's secret and the VIN arrive in the request body and are sent only to a
// node; they are never logged or stored. Requests are limited in size, number and duration.
//
// The site does not judge proof files: the page's verifier does. Anyone who controls the site can replace that page,
// however; see docs/threat-model.md.
package web
