//go:build !js || report

package main

import "github.com/milepost-log/milepost/verify/render/page"

// version is the milepost version. It is set by a linker flag, because importing the package that defines the
// version would make the page too large.
var version string

// report returns the evidence report on a proof file as an HTML page, or the reason why it cannot be written.
func report(req request, fileName string) (html, failure string) {
	opt, q, refusal := req.parse()
	if refusal != nil {
		return "", refusal.Error
	}
	in := page.Input{
		File: req.file, FileName: fileName, Policy: opt.Policy, VIN: q.VIN, Now: req.now, Version: version, Allowed: true,
		Dashboard: q.Dashboard, DashboardUnit: q.DashboardUnit,
	}
	in.Verify(opt.Subject)
	out, err := page.HTML(in)
	if err != nil {
		return "", err.Error()
	}
	return string(out), ""
}
