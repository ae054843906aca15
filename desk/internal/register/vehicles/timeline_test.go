package vehicles

import (
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

func TestSummaryNamesEveryJobOnce(t *testing.T) {
	described := func(text string) jcs.Value { return jcs.Make().With("correction", jcs.Text(text)) }
	coded := func(code string) jcs.Value { return jcs.Make().With("op_code", jcs.Text(code)) }
	for want, lines := range map[string][]jcs.Value{
		"Annual service":          {described("Annual service"), coded("service")},
		"Ignition coil, OIL":      {described("Ignition coil"), coded("OIL")},
		"Front brake pads, Brake": {described("Front brake pads"), described("Brake")},
		"Rear, Wiper, rear wiper": {described("Rear"), described("Wiper"), coded("rear wiper")},
	} {
		visit := &record.Record{Type: rectype.ServiceVisit, Body: jcs.Make().With("lines", jcs.Array(lines...))}
		var event Event
		event.Records = append(event.Records, &verify.Result{Record: visit})
		if event.summarise(i18n.NewPrinter("en", nil)); event.Work != want {
			t.Errorf("the summary is %q, want %q", event.Work, want)
		}
	}
}
