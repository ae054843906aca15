// Package outside records which of the desk's outside services are failing: the mail server, the OpenID Connect
// provider and each webhook destination.
//
// A service's client reports every outcome, and makes no automatic request before the outage's RetryAt. The Status
// page, the Today page, the metrics and `milepost doctor` all read the same rows. An outage concerns a whole service:
// the failure of one recipient or one user is not an outage. Errors must not contain secrets or personal data.
package outside
