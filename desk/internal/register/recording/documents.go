package recording

import (
	"cmp"
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

func outsideReceipt(c *composer) {
	body := c.body("kind", "issuer", "issued", "trust").With("reading", c.mileage("km", false, record.MaxOdometer))
	c.add(submit.Entry{Body: body, Attachments: c.file("document", true)})
}

// issuedDocument builds the form that records the digest of a PDF file that the member has issued. The file itself
// is not sent to the nodes.
func issuedDocument(c *composer) {
	kind := c.code("kind", "report", "valuation", "advice", "document").Str
	body := jcs.Make()
	requester := c.choose("requester", false, codes("owner", "buyer", "insurer", "court", "dealer"))
	if kind == "report" {
		if body = body.With("requester", jcs.Text(requester)); requester == "" {
			c.errs["requester"] = i18n.M("form.required")
		}
	}
	files := c.file("document", true)
	switch {
	case c.history == nil:
		c.fail(vehicles.ErrUnknown)
	case len(files) == 0:
	case files[0].IsPhoto(): // Refuse photos: removing their location metadata would change the digest.
		c.errs[intake.FilePrefix+"document"] = i18n.M("record.error.pdf")
	default:
		content, err := c.service.Attachments.Content(c.ctx, files[0])
		c.fail(err)
		c.add(submit.Entry{Type: kind + ".issued/1", Body: body.
			With("as_of", jcs.Number(int64(c.history.Response.Size-1))). // The last leaf is the seal.
			With("digest", jcs.Text(verify.Hex(sha256.Sum256(content)))),
		})
	}
}

func placeHold(c *composer) {
	const maxRecords = 32 // maximum number of records in one legal hold
	var options []form.Option
	for _, r := range slices.Backward(c.records()) {
		if len(documents.Of(r)) > 0 {
			options = append(options, c.option(r))
		}
	}
	targets, reason := c.tick("targets", true, options), c.code("reason", "litigation", "investigation", "other")
	for part := range slices.Chunk(targets, maxRecords) {
		c.record(jcs.Make().With("reason", reason).With("records", jcs.Texts(part)))
	}
	c.expect("release", "")
}

// holdsInForce returns a member's legal holds that still cover at least one record. It applies the same rule as the
// log: a release ends a hold only if the two records give the same reason.
func holdsInForce(records []*record.Record, member string) map[string]*record.Record {
	latest := map[[2]string]*record.Record{} // keyed by reason and covered record
	for _, r := range records {
		if r.Author == member && strings.HasPrefix(r.Type, "hold.") {
			for _, target := range r.Body.Get("records").Strings() {
				latest[[2]string{r.Body.Get("reason").Str, target}] = r
			}
		}
	}
	holds := map[string]*record.Record{}
	for _, r := range latest {
		if r.Type == rectype.HoldPlaced {
			holds[verify.Hex(r.Hash)] = r
		}
	}
	return holds
}

func releaseHold(c *composer) {
	var options []form.Option
	records := c.records()
	holds := holdsInForce(records, c.host.Name)
	for _, r := range records {
		if holds[verify.Hex(r.Hash)] != nil {
			options = append(options, c.option(r))
		}
	}
	for _, leaf := range c.tick("targets", true, options) {
		c.record(holds[leaf].Body)
	}
	if len(c.entries) == len(holds) {
		c.complete("release")
	}
}

// personalFields are the committed values that identify a person or a contract. All others are amounts.
var personalFields = []string{"mark", "claim", "from", "to", "owner", "plate"}

// nextErasure returns the next record that is needed to erase a document or value, together with a label for the
// form. The label is zero if the erasure is complete. A personal.erased record declares that an erasure has
// happened, so it is offered last. If it came first, the log would accept it even when a legal hold prevents the
// erasure.
func nextErasure(document documents.Document, erased map[string]bool) (entry submit.Entry, label i18n.Message) {
	body, personal := jcs.Make().With("record", jcs.Text(document.Leaf)), slices.Contains(personalFields, document.Field)
	entry = submit.Entry{Subject: document.History, Body: body.With("digest", jcs.Text(document.Sum))}
	switch gone := erased[document.Leaf+"/"+document.Sum]; {
	case gone && personal && !erased[document.Leaf+"/"+document.Field]:
		entry = submit.Entry{Type: rectype.PersonalErased, Body: body.With("fields", jcs.Texts([]string{document.Field}))}
		return entry, i18n.M("record.erase.declare")
	case gone, document.History == "":
		return entry, i18n.Message{}
	case personal:
		return entry, i18n.M("record.erase.personal")
	case document.Field != "":
		return entry, i18n.M("case.amount")
	}
	return entry, vehicles.CodeLabel("document.kind", document.Kind)
}

func erase(c *composer) {
	var options []form.Option
	entries := map[string]submit.Entry{} // keyed by the value of the form option
	erased := map[string]bool{}          // keyed by "LEAF/DIGEST" or "LEAF/FIELD"
	for _, r := range slices.Backward(c.records()) {
		if strings.HasSuffix(r.Type, ".erased/1") {
			for _, item := range append(r.Body.Get("fields").Strings(), r.Body.Get("digest").Str) {
				erased[r.Body.Get("record").Str+"/"+item] = true
			}
		}
		if r.Author != c.host.Name && (r.Def.Case == "" || !slices.Contains(c.host.Kinds, "ARB")) {
			continue
		}
		for i, document := range documents.Of(r) {
			if entry, what := nextErasure(document, erased); !what.IsZero() {
				key := document.Leaf + "/" + cmp.Or(entry.Body.Get("digest").Str, document.Field)
				label := i18n.M("record.erase.option", "number", i+1, "what", what, "entry", c.option(r).Label)
				options, entries[key] = append(options, form.Option{Value: key, Label: label}), entry
			}
		}
	}
	targets, basis := c.tick("targets", true, options), c.code("basis", "request", "retention", "mistake")
	for _, target := range targets {
		entry := entries[target]
		entry.Body = entry.Body.With("basis", basis)
		c.add(entry)
	}
}
