// Package buyer answers a buyer's question about a proof file: may I trust this mileage? The command line, the web
// page, the evidence report, the API and the desk all show the verdict that this package computes.
//
// The most serious finding determines the verdict:
//
//	no        the mileage decreased without a likely innocent explanation, or was found or certified to be false
//	careful   the history has an explained anomaly or too little support, or the vehicle was stolen or written off
//	yes       independent evidence supports the mileage, provided that the dashboard shows at least the last reading
//	cant_say  the file did not verify, so none of its content is reported
//
// A verdict is an inference, described in docs/reference/judgement.md. It depends only on the report and the
// question, and it accuses nobody. Programs should rely on states and codes, because sentences vary by language and
// release.
package buyer
