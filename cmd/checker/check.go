// Command checker builds the page on which a buyer verifies a proof file: a single HTML file that contains the
// verifier as WebAssembly.
//
// The package compiles to three programs. Two of them target js/wasm and run in the page. The smaller one gives the
// verdict. The larger one, built with the tag "report", is loaded on request and writes the evidence report and
// verifies timestamps and receipts. Neither reads files or opens connections. On any other platform the command
// writes the page:
//
//	go run ./cmd/checker checker.html
//
// A proof file never leaves the device. docs/guides/buyer/checking.md explains how to use the page.
package main

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/buyer/sketch"
)

const (
	vinLength    = 17
	recentEvents = 12 // number of events that are shown before the rest of the history is collapsed
)

// request is the buyer's input, as typed.
type request struct {
	file        []byte
	policy, vin string
	// dashboard is the mileage that the buyer read on the car, and unit is KMT or SMI. Both are optional.
	dashboard, unit string
	lang            string
	now             time.Time
	summary         bool // selects the one-page summary instead of the full report
}

// answer is the content of the result screen, in the buyer's language.
type answer struct {
	Error string // why the check could not be run; if set, all other fields are empty

	Car                         string
	Question, State, Lead, Rest string       // State is "" if the file is not about a car
	Alerts                      []buyer.Note // damage, theft, write-offs and recalls, which precede the verdict
	Evidence                    string
	More, Do                    []string
	Odometers                   []odometer
	Unit                        string // default unit of the dashboard field
	AskVIN                      bool   // the file is genuine, but no VIN was entered
	Plot                        *sketch.Plot
	Beside                      []buyer.Note
	History, Earlier            []buyer.Event
	EarlierLabel                string

	Proof       string   // whether the file is genuine and complete; "" if it is not genuine
	Technical   []string // the verifier's findings, in English
	Outside     []string // what outside witnesses and timestamps show
	Timestamped bool     // the policy lists a timestamp authority, so only the larger program can complete Outside
	Fingerprint string   // fingerprint of the log that the policy describes
}

// odometer is a mileage figure within a sentence. The page replaces the figure's Text with a picture of an odometer.
type odometer struct {
	buyer.Figure
	False bool // true if an arbitrator ruled that the reading is false
}

// parse validates the request. If the request is invalid, the third result holds the error to display.
func (r request) parse() (opt verify.Options, q buyer.Question, refusal *answer) {
	lang, _ := locale.Parse(r.lang)
	opt = verify.Options{Now: r.now, AllowWithheld: true}
	q = buyer.Question{File: r.file, VIN: normaliseVIN(r.vin), Now: r.now, Lang: r.lang}
	var err error
	if q.VIN != "" {
		if opt.Subject, err = record.ParseVehicle(q.VIN); err != nil {
			id, length := "check.vin_invalid", utf8.RuneCountInString(q.VIN)
			if length != vinLength {
				id = "check.vin_length"
			}
			return opt, q, &answer{Error: lang.Text(id, locale.Args{"count": locale.Number(length)})}
		}
	}
	if strings.TrimSpace(r.dashboard) != "" {
		d, ok := scalar.ParseDistance(r.dashboard)
		if !ok || d.Value > scalar.MaxReading {
			return opt, q, &answer{Error: lang.Text("check.dashboard_invalid", nil)}
		}
		q.Dashboard, q.DashboardUnit = &d.Value, cmp.Or(d.Unit, r.unit)
	}
	if opt.Policy, err = verify.ParsePolicy([]byte(r.policy)); err != nil {
		return opt, q, &answer{Error: lang.Text("check.policy_invalid", nil)}
	}
	return opt, q, nil
}

// check verifies a proof file and returns the verdict.
func check(req request) answer {
	opt, q, refusal := req.parse()
	if refusal != nil {
		return *refusal
	}
	lang, _ := locale.Parse(req.lang)
	r := verify.Verify(req.file, opt)
	a := answer{Fingerprint: record.Fingerprint(opt.Policy.Origin()), Technical: technicalDetails(r)}
	b := buyer.Of(r, q)
	if b == nil {
		a.Lead = lang.Text("check.unverified", nil)
		if r.Verified {
			a.Lead = lang.Text("other_car.no_vehicle", nil)
		}
		return a
	}
	a.Question, a.State, a.Lead, a.Rest, a.More, a.Do = b.Question(), string(b.State), b.Lead(), b.Rest(), b.More, b.Do
	if r.Genuine {
		a.AskVIN = q.VIN == ""
		a.describe(r, b, lang)
		a.Outside, a.Timestamped = outsideEvidence(r, lang), listsAuthority(r.Policy)
	}
	return a
}

// describe adds the parts of the answer that are shown only if the proof file is genuine.
func (a *answer) describe(r *verify.Report, b *buyer.Answer, lang locale.Language) {
	a.Car, a.Proof = carName(r, lang), lang.Text("check.complete", nil)
	if r.Withheld > 0 {
		a.Proof = lang.Text("check.partial", nil)
	}
	if b.Evidence != nil {
		a.Evidence = b.Evidence.Sentence
	}
	for _, note := range b.Notes {
		a.More = append(a.More, note.Sentence)
	}
	a.Unit = b.DashboardUnit
	a.Odometers = []odometer{{Figure: b.Dashboard}, {Figure: b.Covered}}
	if b.Reasons[0].Code == "turned_back" {
		a.Odometers = append(a.Odometers, odometer{b.LastRead, true})
	}
	a.Odometers = slices.DeleteFunc(a.Odometers, func(o odometer) bool { return o.Text == "" })
	alerts, rest := b.Alerts()
	a.Alerts, a.Beside = notes(alerts), notes(rest)
	a.Plot, a.History = sketch.Of(r, b), b.History()
	if len(a.History) > recentEvents {
		a.History, a.Earlier = a.History[:recentEvents], a.History[recentEvents:]
		a.EarlierLabel = lang.Text("check.earlier", locale.Args{"count": locale.Number(len(a.Earlier))})
	}
}

func notes(facts []buyer.Beside) (all []buyer.Note) {
	for _, fact := range facts {
		all = append(all, buyer.Note{Sign: fact.Sign, Text: fact.Sentence})
	}
	return all
}

// carName returns the make and model, if they are recorded, followed by the last characters of the VIN.
func carName(r *verify.Report, lang locale.Language) string {
	vin := strings.TrimPrefix(strings.TrimPrefix(r.Subject, "vehicle/"), "short/")
	if len(vin) == vinLength {
		vin = "…" + vin[11:]
	}
	args := locale.Args{"vin": locale.Verbatim(vin)}
	for _, e := range r.Found.InForce(r.Results) {
		if c := e.Record; c != nil && c.Type == rectype.VehicleCreated && c.Vehicle() == r.Subject {
			args["model"] = locale.Verbatim(c.Body.Get("make").Str + " " + c.Body.Get("model").Str)
			return lang.Text("check.car", args)
		}
	}
	return lang.Text("check.vin", args)
}

func technicalDetails(r *verify.Report) []string {
	if !r.Genuine {
		return []string{strings.TrimSpace(r.Failure.Error()+". "+fault.Hint(r.Failure)) + " [" + fault.Code(r.Failure) + "]"}
	}
	scope := r.Scope()
	return slices.Concat([]string{strings.ToUpper(scope[:1]) + scope[1:] + "."}, r.PolicySteps, r.Warnings)
}

// normaliseVIN removes spaces and dashes from a typed VIN and converts it to upper case. It also accepts short/NUMBER,
// the chassis number of a classic vehicle.
func normaliseVIN(vin string) string {
	vin = strings.ToUpper(strings.Join(strings.Fields(vin), ""))
	if number, ok := strings.CutPrefix(vin, "SHORT/"); ok {
		return "short/" + number
	}
	return strings.ReplaceAll(vin, "-", "")
}
