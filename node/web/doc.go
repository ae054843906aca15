// Package web is the consortium's website. It serves the buyer's page and the current trust policy, and relays proof
// files from the nodes. The relay is needed because browsers do not trust the nodes' pinned TLS keys.
//
// The site serves the operator's policy, updated only by changes that verify.Follow has accepted. This holds even after
// a restart with no node available. A grant's secret and the VIN arrive in the request body and are sent only to a
// node; they are never logged or stored. Requests are limited in size, number and duration.
//
// The site does not judge proof files: the page's verifier does. Anyone who controls the site can replace that page,
// however; see docs/design/threat-model.md.
package web
