package record

// Orders and returns of parts for warranty claims.
func init() {
	workshop, both := []string{"workshop"}, []string{"DLR", "MFR"}
	mayCase := may("case", hexHash, "leaf hash of the record that opened the case; absent in the opening record")
	mayPrev := may("prev", hexHash, "leaf hash of the newest record of the case; absent in the first")
	define(
		Type{
			Name: "part.order/1", Sentence: "a part is ordered for a warranty claim, or the order's status changes",
			Subjects: workshop, Writers: both, Fresh: "real time", Case: "order",
			Body: Object{
				mayCase, may("claim_case", hexHash, "leaf hash of the related warranty.claim"), may("expected", dayForm, "when the part is expected"),
				may("part_no", Text{32}, "part number"), mayPrev, may("quantity", Whole{1, 10_000}, "pieces"), may("reason", code, "why"),
				need("status", Enum{"requested", "technical_check", "ordered", "in_import", "customs", "arrived", "shipped", "received", "refused", "cancelled"},
					"new status of the order"),
				may("unique", YesNo{}, "whether the part has to be made for this vehicle"),
			},
			Example: `{"claim_case":"` + exampleHash + `","part_no":"21010-4","quantity":1,"status":"requested","unique":true}`,
			Demands: "case and prev are required for every status except requested, which forbids them. claim_case, part_no, quantity and unique require the status requested; expected requires ordered; reason requires refused or cancelled.",
			Rule: func(r *Record) error {
				if err := checkCaseLinks(r, r.Body.Get("status").Str != "requested"); err != nil {
					return err
				}
				return checkStatusFields(r, map[string][]string{
					"claim_case": {"requested"}, "part_no": {"requested"}, "quantity": {"requested"}, "unique": {"requested"},
					"expected": {"ordered"}, "reason": {"refused", "cancelled"},
				})
			},
		},
		Type{
			Name: "part.return/1", Sentence: "a part is returned, or the return's status changes",
			Subjects: workshop, Writers: both, Fresh: "real time", Case: "return",
			Body: Object{
				may("amount", digest, "commitment to the amount credited"), mayCase,
				may("order_case", hexHash, "leaf hash of the original part.order"), mayPrev, may("reason", code, "why"),
				need("status", Enum{"requested", "accepted", "refused", "received", "credited"}, "new status of the return"),
			},
			Example: `{"order_case":"` + exampleHash + `","reason":"wrong_part","status":"requested"}`,
			Demands: "case and prev are required for every status except requested, which forbids them. order_case requires the status requested; amount requires credited; reason requires requested or refused.",
			Rule: func(r *Record) error {
				if err := checkCaseLinks(r, r.Body.Get("status").Str != "requested"); err != nil {
					return err
				}
				return checkStatusFields(r, map[string][]string{"order_case": {"requested"}, "amount": {"credited"}, "reason": {"requested", "refused"}})
			},
		},
	)
}

// checkCaseLinks requires the fields "case" and "prev" in a follow-up record, and forbids them in an opening record.
func checkCaseLinks(r *Record, follows bool) error {
	for _, f := range [...]string{"case", "prev"} {
		switch {
		case follows && !r.Body.Has(f):
			return badField("body."+f, Missing)
		case !follows && r.Body.Has(f):
			return badField("body."+f, "a record that opens a case must not have %s", f)
		}
	}
	return nil
}
