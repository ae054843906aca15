// Package fleet serves the pages for fleet reports, forecasts and damage reports, on the portal and the staff site.
//
// Each table of a report is defined once, so the page and its exports always agree. The services authorise every
// request. The templates use the partials of the staff site.
package fleet
