// Package pdf converts an HTML page to PDF with a locally installed Chromium.
package pdf
