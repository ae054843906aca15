package record

import (
	"slices"
	"strings"
)

// Warranty cover and claims.
func init() {
	workshop, dealer, maker, decider := []string{"workshop"}, []string{"DLR"}, []string{"MFR"}, []string{"MFR", "ARB"}
	const plain = `{"case":"` + exampleHash + `","prev":"` + exampleHashB + `"}`
	const deadline = "within the deadline of the case"
	lineNo := need("line", Whole{0, 199}, "which line of the claim; the first is 0")
	amount := need("amount", digest, "commitment to the amount")
	claimed := append(slices.Clone(line), may("causal_part", Text{32}, "number of the part that caused the failure"),
		may("diagnosis", Text{16}, "manufacturer's diagnosis code"), may("symptom", Text{16}, "manufacturer's symptom code"))
	define(
		Type{
			Name: "warranty.cover/1", Sentence: "a manufacturer declares warranty cover",
			Subjects: workshop, Writers: maker, Fresh: "real time",
			Body: Object{
				need("coverage", code, "kind of cover, such as powertrain"), need("ends", dayForm, "last day of cover"),
				may("exclusions", listOf(code, 32), "exclusions"), may("limit_km", odometer, "mileage limit in kilometres"),
				need("parts_groups", listOf(code, 64), "covered part groups"), need("starts", dayForm, "first day of cover"),
				need("transferable", YesNo{}, "whether the cover transfers to a new owner"),
			},
			Example: `{"coverage":"powertrain","ends":"2029-03-01","exclusions":["wear"],"limit_km":100000,"parts_groups":["engine","gearbox"],` +
				`"starts":"2026-03-02","transferable":true}`,
			Demands: "The cover must not end before it starts.",
			Rule: func(r *Record) error {
				if r.Body.Get("ends").Str < r.Body.Get("starts").Str {
					return badField("body.ends", "the cover ends before it starts")
				}
				return nil
			},
		},
		Type{
			Name: "warranty.claim/1", Sentence: "a dealer claims work or parts on warranty",
			Subjects: workshop, Writers: dealer, Fresh: "real time", Case: "warranty",
			Body: Object{
				need("failure_date", dayForm, "date of the failure"), need("for", Enum{"self", "owner", "fleet"}, "on whose behalf the claim is made"),
				need("lines", listOf(claimed, 200), "what is claimed, line by line"), need("order_no", Text{32}, "number of the order"),
				need("parts_requested", YesNo{}, "whether parts are requested"), may("price_list", hexHash, "SHA-256 of the price list that applies"),
				may("prior", hexHash, "leaf hash of the claim that this claim replaces"), readingRef,
				need("version", Whole{1, 1000}, "1, or the version of prior plus 1"),
			},
			Example: `{"failure_date":"2026-05-02","for":"owner","lines":[{"campaign":"26V-014","causal_part":"21010-4","cause":"leaks","complaint":"loses coolant",` +
				`"correction":"pump replaced","cost":"` + exampleB64 + `","diagnosis":"D-31","hours_100":250,"op_code":"WP-2",` +
				`"parts":[{"no":"21010-4","quantity_100":100}],"pay":"warranty","symptom":"S-07","work_type":"cooling"}],"order_no":"W-2041","parts_requested":true,"price_list":"` + exampleHash + `","prior":"` + exampleHashB + `","reading_ref":"` + exampleHash + `","version":2}`,
			Demands: "failure_date must not be after the date of event_time. prior is required for versions above 1 and forbidden for version 1.",
			Rule: func(r *Record) error {
				if day := r.EventTime.Format("2006-01-02"); r.Body.Get("failure_date").Str > day {
					return badField("body.failure_date", "the failure date is after the event, %s", day)
				}
				if r.Body.Has("prior") != (r.Body.Get("version").Int > 1) {
					return badField("body.prior", "prior is required for versions above 1 and forbidden for version 1")
				}
				return nil
			},
		},
		Type{
			Name: "warranty.status/1", Sentence: "the manufacturer updates the status of a claim",
			Subjects: workshop, Writers: decider, Fresh: "daily to owner and dealer", Case: "warranty",
			Body: Object{
				caseID, may("cover_ref", Ref{"warranty.cover/1"}, "leaf hash of the cover that applies"),
				may("interval", Whole{0, 63}, "which interval of the service plan was missed; the first is 0"),
				may("lines", listOf(Object{lineNo, need("ok", YesNo{}, "whether it is approved")}, 200), "what is approved, line by line"),
				may("missing", listOf(code, 32), "kinds of attachment that are missing"),
				may("plan_ref", hexHash, "leaf hash of the service.plan that was not followed"), casePrev,
				may("reason", code, "why"),
				need("status", Enum{"more_info", "registered", "suspended", "resumed", "approved", "partly", "refused"}, "new status of the claim"),
			},
			Example: `{"case":"` + exampleHash + `","interval":1,"plan_ref":"` + exampleHash + `","prev":"` + exampleHashB + `","reason":"maintenance_missed","status":"refused"}`,
			Demands: "missing requires the status more_info; cover_ref requires registered; lines requires approved or partly; plan_ref and interval require refused. Each line may appear once.",
			Rule: func(r *Record) error {
				if err := checkStatusFields(r, map[string][]string{
					"missing": {"more_info"}, "cover_ref": {"registered"}, "lines": {"approved", "partly"}, "plan_ref": {"refused"}, "interval": {"refused"},
				}); err != nil {
					return err
				}
				return linesOnce(r)
			},
		},
		Type{
			Name: "warranty.assessed/1", Sentence: "the manufacturer assesses each line of a claim against the cover",
			Subjects: workshop, Writers: maker, Fresh: deadline, Case: "warranty",
			Body: Object{
				caseID, need("lines", listOf(Object{
					may("cover_ref", Ref{"warranty.cover/1"}, "leaf hash of the cover that applies"), need("covered", YesNo{}, "whether it is covered"),
					lineNo, need("rule", code, "manufacturer's reason code"),
				}, 200), "assessment of each line"), casePrev, need("rules", Whole{1, 1 << 31}, "version of the manufacturer's rules that was applied"),
			},
			Example: `{"case":"` + exampleHash + `","lines":[{"cover_ref":"` + exampleHash + `","covered":true,"line":0,"rule":"within_term"}],"prev":"` + exampleHashB + `","rules":3}`,
			Demands: "Each line may appear once.",
			Rule:    linesOnce,
		},
		Type{
			Name: "warranty.job_report/1", Sentence: "the dealer reports the work that was approved",
			Subjects: workshop, Writers: dealer, Fresh: deadline, Case: "warranty",
			Body:    Object{caseID, need("order_no", Text{32}, "number of the order"), casePrev},
			Example: `{"case":"` + exampleHash + `","order_no":"W-2041","prev":"` + exampleHashB + `"}`,
		},
		Type{
			Name: "warranty.payment_requested/1", Sentence: "the dealer requests payment for warranty work",
			Subjects: workshop, Writers: dealer, Fresh: "real time", Case: "warranty",
			Body:    Object{amount, caseID, casePrev},
			Example: `{"amount":"` + exampleB64 + `","case":"` + exampleHash + `","prev":"` + exampleHashB + `"}`,
		},
		Type{
			Name: "warranty.paid/1", Sentence: "the manufacturer has paid a claim",
			Subjects: workshop, Writers: maker, Fresh: deadline, Case: "warranty",
			Body:    Object{amount, caseID, casePrev},
			Example: `{"amount":"` + exampleB64 + `","case":"` + exampleHash + `","prev":"` + exampleHashB + `"}`,
		},
		Type{
			Name: "warranty.appealed/1", Sentence: "the dealer appeals against a full or partial refusal",
			Subjects: workshop, Writers: dealer, Fresh: "within the window of the case", Case: "warranty",
			Body: Object{caseID, casePrev}, Example: plain,
		},
		Type{
			Name: "warranty.appeal_decided/1", Sentence: "a different person decides the appeal of a claim",
			Subjects: workshop, Writers: decider, Fresh: deadline, Case: "warranty",
			Body:    Object{caseID, need("outcome", Enum{"upheld", "granted", "partly"}, "outcome of the appeal; upheld confirms the original decision"), casePrev, reasons},
			Example: `{"case":"` + exampleHash + `","outcome":"granted","prev":"` + exampleHashB + `","reasons":"the invoice shows the service"}`,
		},
	)
}

// checkStatusFields rejects fields that the body's status does not allow.
func checkStatusFields(r *Record, statuses map[string][]string) error {
	for _, f := range r.Body.Obj {
		if with, bound := statuses[f.Name]; bound && !slices.Contains(with, r.Body.Get("status").Str) {
			return badField("body."+f.Name, "this field requires the status %s", strings.Join(with, " or "))
		}
	}
	return nil
}

// linesOnce rejects duplicate references to a claim line.
func linesOnce(r *Record) error {
	seen := map[int64]bool{}
	for i, l := range r.Body.Get("lines").List {
		n := l.Get("line").Int
		if seen[n] {
			return badField(indexed("body.lines", i), "line %d is listed twice", n)
		}
		seen[n] = true
	}
	return nil
}
