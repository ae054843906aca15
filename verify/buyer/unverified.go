package buyer

import (
	"bytes"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify"
)

// failureReasons maps verification error codes to reason codes. Any other failure means that the file was changed.
var failureReasons = map[string]string{
	"policy_missing":    "not_checked",
	"newer_needed":      "too_new",
	"seal_origin":       "other_log",
	"checkpoint_origin": "other_log",
	"log_key_missing":   "not_signed",
	"quorum_missing":    "not_signed",
	"bridge_missing":    "not_signed",
}

// unverified explains why a file proves nothing, without reporting any of its history.
func unverified(r *verify.Report, q Question) finding {
	switch code := fault.Code(r.Failure); {
	case code == "proof_form" || code == "too_large":
		return *malformed(q.File)
	case code == "subject" && q.VIN != "" && r.Subject != "":
		f := newFinding(CantSay, "other_car", locale.Args{
			"typed": locale.Verbatim(vinOf(q.VIN)), "vin": locale.Verbatim(vinOf(r.Subject)),
		})
		if !strings.HasPrefix(r.Subject, "vehicle/") {
			f.variant("no_vehicle").details, f.advice = nil, []string{"not_a_file.advice"}
		}
		return *f
	case failureReasons[code] != "":
		return *newFinding(CantSay, failureReasons[code], nil)
	}
	return *newFinding(CantSay, "changed", nil).advise("advice.new_copy")
}

// signatures holds the magic numbers of file types that people submit by mistake instead of a proof file.
var signatures = []struct {
	offset      int
	magic, kind string
}{
	{0, "\xff\xd8\xff", "photo"}, {4, "ftyp", "photo"},
	{0, "\x89PNG", "picture"}, {0, "GIF8", "picture"}, {0, "RIFF", "picture"},
	{0, "%PDF", "pdf"},
	{0, "PK\x03\x04", "office"}, {0, "\xd0\xcf\x11\xe0", "office"},
	{0, "<!doctype html", "web"}, {0, "<!DOCTYPE html", "web"}, {0, "<html", "web"},
}

// malformed identifies data that cannot be parsed as a proof file.
func malformed(data []byte) *finding {
	for _, s := range signatures {
		if bytes.HasPrefix(data[min(len(data), s.offset):], []byte(s.magic)) {
			return newFinding(CantSay, "not_a_file", nil).variant(s.kind)
		}
	}
	code, head := "changed", data[:min(len(data), 4096)]
	switch {
	case len(data) == 0:
		code = "empty"
	case !bytes.Contains(head, []byte(`"`+verify.FileFormat+`"`)) && !bytes.HasPrefix(head, []byte(`{"bridges":`)):
		return newFinding(CantSay, "not_a_file", nil)
	case !bytes.HasSuffix(bytes.TrimSpace(data), []byte("}")):
		code = "cut_off"
	}
	return newFinding(CantSay, code, nil).advise("advice.new_copy")
}
