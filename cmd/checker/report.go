//go:build !js || report

package main

import (
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/render/page"
)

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
		Dashboard: q.Dashboard, DashboardUnit: q.DashboardUnit, Lang: req.lang, Summary: req.summary,
	}
	in.Verify(opt.Subject)
	out, err := page.HTML(in)
	if err != nil {
		return "", err.Error()
	}
	return string(out), ""
}

// outside returns the outside evidence including the timestamps, which the smaller program cannot verify.
func outside(req request) []string {
	opt, _, refusal := req.parse()
	if refusal != nil {
		return nil
	}
	r := verify.Verify(req.file, opt)
	if !r.Genuine {
		return nil
	}
	lang, _ := locale.Parse(req.lang)
	return outsideEvidence(r, lang)
}
