package record

// Disputes before an arbitrator.
func init() {
	vehicle, anyone, arbitrator := []string{"vehicle"}, []string{WriterAny}, []string{"ARB"}
	costs := may("costs", digest, "commitment to the allocation of costs")
	findings := need("findings", listOf(Object{
		may("effective", correctedFields, "the corrected values of a reading found not actual, if known"),
		need("finding", Enum{"actual", "not_actual", "undetermined"}, "the finding"),
		need("target", hexHash, "leaf hash of the disputed record"),
	}, 32), "one finding per disputed record")
	const found = `"findings":[{"effective":{"event_time":"2026-05-04T10:12:00+02:00","unit":"KMT","value":131450},"finding":"not_actual","target":"` + exampleHash + `"}]`
	const findingsDemand = "Each target may appear once. The field effective must not be empty, and is allowed only if the finding is not_actual."
	checkFindings := func(r *Record) error {
		for i, f := range r.Body.Get("findings").List {
			at := indexed("body.findings", i) + ".effective"
			if f.Has("effective") && f.Get("finding").Str != "not_actual" {
				return badField(at, "this field requires the finding not_actual")
			}
			if err := notEmpty(f.Get("effective"), at, "the corrected values"); err != nil {
				return err
			}
		}
		return once(r.Body.Get("findings"), "target", "body.findings")
	}
	define(
		Type{
			Name: "dispute.opened/1", Sentence: "a member disputes records before an arbitrator",
			Subjects: vehicle, Writers: anyone, Fresh: "real time", Case: "dispute",
			Body: Object{
				need("arbitrator", name, "the member that is to decide"),
				need("claim", Enum{"reading_wrong", "rolled_back", "replaced_unrecorded", "work_not_done", "work_missing", "warranty", "other"}, "the allegation"),
				need("for", Enum{"self", "owner", "buyer", "fleet"}, "on whose behalf the dispute is opened"),
				need("remedy", Text{500}, "the remedy sought"),
				need("targets", listOf(anyRecord, 32), "leaf hashes of the disputed records, all of this vehicle"),
			},
			Example: `{"arbitrator":"arbiter.example","claim":"rolled_back","for":"buyer","remedy":"that the reading of the sale does not count",` +
				`"targets":["` + exampleHash + `"]}`,
			Demands: "Each target may appear once.",
			Rule:    func(r *Record) error { return once(r.Body.Get("targets"), "", "body.targets") },
		},
		Type{
			Name: "dispute.answered/1", Sentence: "the author of a disputed record responds",
			Subjects: vehicle, Writers: anyone, Fresh: "within the deadline of the case", Case: "dispute",
			Body:    Object{caseID, need("position", Enum{"admits", "denies", "no_knowledge"}, "the author's position"), casePrev},
			Example: `{"case":"` + exampleHash + `","position":"denies","prev":"` + exampleHash + `"}`,
		},
		Type{
			Name: "dispute.decided/1", Sentence: "the arbitrator decides a dispute",
			Subjects: vehicle, Writers: arbitrator, Fresh: "within the deadline of the case", Case: "dispute",
			Body:    Object{caseID, costs, findings, casePrev, reasons},
			Example: `{"case":"` + exampleHash + `","costs":"` + exampleB64 + `",` + found + `,"prev":"` + exampleHash + `","reasons":"the inspection of the year before shows more"}`,
			Demands: findingsDemand,
			Rule:    checkFindings,
		},
		Type{
			Name: "dispute.appealed/1", Sentence: "a party appeals against the decision of a dispute",
			Subjects: vehicle, Writers: anyone, Fresh: "within the window of the case", Case: "dispute",
			Body:    Object{caseID, casePrev},
			Example: `{"case":"` + exampleHash + `","prev":"` + exampleHash + `"}`,
		},
		Type{
			Name: "dispute.appeal_decided/1", Sentence: "another arbitrator decides the appeal of a dispute",
			Subjects: vehicle, Writers: arbitrator, Fresh: "within the deadline of the case", Case: "dispute",
			Body: Object{caseID, costs, findings, need("outcome", Enum{"upheld", "granted", "partly"}, "outcome of the appeal; upheld confirms the original decision"), casePrev, reasons},
			Example: `{"case":"` + exampleHash + `","costs":"` + exampleB64 + `",` + found + `,"outcome":"upheld","prev":"` + exampleHash + `",` +
				`"reasons":"the examination confirms it"}`,
			Demands: findingsDemand,
			Rule:    checkFindings,
		},
	)
}
