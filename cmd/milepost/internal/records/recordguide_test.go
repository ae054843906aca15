package records

import (
	"bufio"
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

const (
	guidedCar = "vehicle/1N4AZ0CP1DC900001"
	guidedLog = "milepost.example/demo/0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a0a"
)

// guidedHistory builds a vehicle history from records given as author, type, subject, date and body.
func guidedHistory(t *testing.T, records ...[5]string) (h *client.Vehicle, hashes []string) {
	t.Helper()
	h = &client.Vehicle{Answer: &client.HistoryAnswer{Subject: guidedCar, Known: &client.KnownAnswer{}}}
	for i, r := range records {
		body, err := jcs.Read([]byte(strings.ReplaceAll(r[4], "READING", append(hashes, askHash)[0])))
		if err != nil {
			t.Fatal(err)
		}
		text, err := record.Draft{Author: r[0], Type: r[1], Subjects: []string{r[2]}, EventTime: r[3] + "T10:00:00+02:00", Precision: "minute", Captured: r[3] + "T09:00:00Z",
			ID: "0197a3f2-79b0-7cc3-98c4-dc0c0c07398" + string(rune('0'+i)), Origin: guidedLog, Body: body}.Text()
		if err != nil {
			t.Fatal(err)
		}
		key, err := certs.NewEd25519Signer(r[0], make([]byte, 32))
		if err != nil {
			t.Fatal(err)
		}
		note, err := record.Sign(text, key)
		if err != nil {
			t.Fatal(err)
		}
		at, _ := record.Open(note)
		hashes = append(hashes, verify.Hex(at.Hash))
		h.Answer.Entries = append(h.Answer.Entries, client.HistoryEntry{Subject: r[2], Index: uint64(i), Time: at.Captured.UnixMilli(), LeafHash: verify.Hex(at.Hash), Note: string(note)})
	}
	var err error
	if h.Results, err = h.Answer.Results(); err != nil {
		t.Fatal(err)
	}
	return h, hashes
}

// A claim, a correction and a dispute can each be completed with a few answers. The prompts suggest values from the
// log and explain each required document.
func TestCasesAreFinishedAtThePrompt(t *testing.T) {
	t.Parallel()
	const lyon = "dealer.example/lyon"
	const read = `{"precision":"exact","purpose":"service_in","result":"read","source":"visual","unit":"KMT","value":`
	h, hashes := guidedHistory(t,
		[5]string{lyon, "odometer.reading/1", guidedCar, "2026-03-04", read + `48210}`},
		[5]string{"dealer.example/turin", "odometer.reading/1", guidedCar, "2026-05-02", read + `5310}`},
		[5]string{lyon, "service.visit/1", guidedCar, "2026-05-03", `{"lines":[{"pay":"customer","work_type":"oil"}],"odometer_work":false,"order_no":"W-2041","reading_in":"READING","service_type":"maintenance"}`},
		[5]string{"maker.example", "warranty.cover/1", "workshop/1N4AZ0CP1DC900001", "2026-01-02", `{"coverage":"powertrain","ends":"2029-03-01","parts_groups":["engine"],"starts":"2026-01-02","transferable":true}`},
	)
	paper := filepath.Join(t.TempDir(), "leak.jpg")
	if err := os.WriteFile(paper, []byte("a photo"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		typ     string
		answers []string
		body    string
		attach  []string // expected kinds of attachment
		says    []string
	}{
		{
			"warranty.claim/1", []string{"2", "", "cooling: loses coolant", "air con", "", "no", "", "", "", paper, "nowhere.jpg", paper},
			`{"failure_date":"2026-05-04","for":"owner","lines":[{"complaint":"loses coolant","pay":"warranty","work_type":"cooling"},{"pay":"warranty","work_type":"air_con"}],` +
				`"order_no":"W-2041","parts_requested":false,"reading_ref":"` + hashes[0] + `","version":1}`,
			[]string{"application", "photo"},
			[]string{"  1  2026-05-02 5,310 km", "  2  2026-03-04 48,210 km", "press Enter for W-2041, the order of 2026-05-03", "press Enter for 2026-05-04",
				"cover at the failure on 2026-05-04, at 48,210 km", "powertrain in force", "photo: a photo of the failure", "nowhere.jpg: the file cannot be read"},
		},
		{
			"correction.requested/1", []string{"", "", "53100", "missing_digit", "owner", "", "invoice=" + paper},
			`{"claim":{"value":53100},"field":"value","for":"owner","noticed_by":"owner","reason":"missing_digit","target":"` + hashes[1] + `"}`,
			[]string{"invoice"}, []string{"a number, or a leaf hash; press Enter for 1, the newest", "claim.value: the mileage", "as KIND=FILE"},
		},
		{
			"dispute.opened/1", []string{"1,2", "rolled_back", "The price is to be paid back.", "buyer", "", paper},
			`{"arbitrator":"arbiter.example","claim":"rolled_back","for":"buyer","remedy":"The price is to be paid back.","targets":["` + hashes[2] + `","` + hashes[1] + `"]}`,
			[]string{"claim"}, []string{"  1  2026-05-03 ", "arbitrators: arbiter.example"},
		},
	} {
		t.Run(c.typ[:8], func(t *testing.T) {
			t.Parallel()
			n := &newDraft{def: record.Lookup(c.typ), vehicle: guidedCar, look: func() (*client.Vehicle, error) { return h, nil }, arbitrators: func() []string { return []string{"arbiter.example"} },
				draft: record.Draft{Author: lyon, Captured: "2026-05-04T08:20:11Z", EventTime: "2026-05-04T10:12:00+02:00", Precision: "minute",
					ID: "0197a3f2-79b0-7cc3-98c4-dc0c0c07398f", Origin: guidedLog, Type: c.typ, Body: jcs.Make()}}
			flags := flag.NewFlagSet("new", flag.ContinueOnError)
			ctx := cli.NewContext(cli.NewApp(), flags, nil)
			var out bytes.Buffer
			a := &asker{bufio.NewReader(strings.NewReader(strings.Join(c.answers, "\n") + "\n")), &out}
			text, err := n.complete(a)
			if err == nil {
				n.printCover(a, text)
				err = n.askDocuments(ctx, a)
			}
			if got := string(n.draft.Body.Bytes()); err != nil || got != c.body {
				t.Errorf("%v\n%s\nwant\n%s\n%s", err, got, c.body, out.String())
			}
			for _, w := range c.says {
				if !strings.Contains(out.String(), w) {
					t.Errorf("the output does not contain %q:\n%s", w, out.String())
				}
			}
			var kinds []string
			for _, f := range n.files {
				kinds = append(kinds, f.Kind)
			}
			if rest, _ := a.in.ReadString('\n'); rest != "" || !slices.Equal(kinds, c.attach) {
				t.Errorf("left over: %q; attached: %q\n%s", rest, kinds, out.String())
			}
		})
	}
}
