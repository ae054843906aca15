package buyer_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/buyer/buyertest"
)

// Every verdict state is produced from a real proof file, policy, VIN and time.
func TestStates(t *testing.T) {
	t.Parallel()
	for _, c := range buyertest.Cases() {
		r := verify.Verify(c.File, c.Options())
		a := buyer.Of(r, buyer.Question{File: c.File, VIN: c.VIN, Now: c.Now})
		if a.State != c.State || a.Sentence != c.Sentence || a.Reasons[0].Sentence != a.Sentence || len(a.Do) == 0 {
			t.Errorf("%s: %+v", c.Name, a)
		}
		if sure := a.State == buyer.Yes; sure && a.DashboardAtLeastKM == nil || a.State == buyer.No && a.CoveredAtLeastKM == nil {
			t.Errorf("%s names no mileage", c.Name)
		}
		if a.State == buyer.CantSay && (a.DashboardAtLeastKM != nil || a.LastRead.Value != 0 || len(a.Beside) > 0) {
			t.Errorf("%s tells of what is not proven: %+v", c.Name, a)
		}
		if slices.ContainsFunc(a.Beside, func(b buyer.Beside) bool { return b.Code == "dispute_open" }) {
			t.Errorf("%s: its only dispute is about the mileage: %+v", c.Name, a.Beside)
		}
	}
}

// All doubts are reported, with the most serious first.
func TestEveryDoubtIsReported(t *testing.T) {
	t.Parallel()
	c := buyertest.Cases()[1]
	c.VIN, c.Now = "", c.Now.AddDate(0, 3, 5)
	a := buyer.Of(verify.Verify(c.File, c.Options()), buyer.Question{File: c.File, Now: c.Now})
	if says := strings.Join(a.More, " "); a.Sentence != c.Sentence || !strings.Contains(says, "This file is 3 months old. Is this the file of your car?") {
		t.Errorf("%s %s", a.Sentence, says)
	}
}

// Files commonly mistaken for a proof file are identified.
func TestOtherFileTypesAreIdentified(t *testing.T) {
	t.Parallel()
	like := buyertest.Cases()[0]
	for _, c := range []struct{ data, code, sentence string }{
		{"\xff\xd8\xff\xe0\x00\x10JFIF", "not_a_file", "This is a photo, not the car's file."},
		{"\x00\x00\x00\x18ftypheic", "not_a_file", "This is a photo, not the car's file."},
		{"%PDF-1.7\n", "not_a_file", "This is a PDF, not the car's file."},
		{"<!DOCTYPE html>\n<html>", "not_a_file", "This is a web page, not the car's file."},
		{"BMW 320, 84,210 km", "not_a_file", "This is not a car's file."},
		{"Dear buyer", "not_a_file", "This is not a car's file."},
		{"", "empty", "This file is empty."},
	} {
		r := verify.Verify([]byte(c.data), like.Options())
		a := buyer.Of(r, buyer.Question{File: []byte(c.data), VIN: like.VIN, Now: like.Now})
		if a.State != buyer.CantSay || a.Sentence != c.sentence || a.Reasons[0].Code != c.code || len(a.Do) == 0 {
			t.Errorf("%.20q: %+v", c.data, a)
		}
	}
}

// A recall's proof file gives no vehicle verdict, but is not reported as invalid.
func TestARecallsFile(t *testing.T) {
	t.Parallel()
	r := &verify.Report{Subject: "campaign/26V-014", Genuine: true}
	if a := buyer.Of(r, buyer.Question{}); a != nil {
		t.Errorf("%+v", a)
	}
	r.Genuine, r.Failure = false, fault.New("subject", "subject", "the file is about campaign/26V-014")
	if a := buyer.Of(r, buyer.Question{VIN: "vehicle/VAVCRV7G9KT004217"}); a.State != buyer.CantSay || a.Sentence != "This file is not about a car." {
		t.Errorf("%+v", a)
	}
	r.Subject = "vehicle/VAVCRV7G9KT004217"
	if a := buyer.Of(r, buyer.Question{VIN: "campaign/26V-014"}); a != nil {
		t.Errorf("%+v", a)
	}
}
