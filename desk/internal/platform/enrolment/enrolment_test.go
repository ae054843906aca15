package enrolment

import (
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
)

func FuzzParse(f *testing.F) {
	f.Add([]byte(`{"format":"` + Format + `","changes":[{"actor":"1","grant_role":"support"}]}`))
	f.Add([]byte(`{"format":"milepost/request@v1"}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		if file, err := Parse(data); err == nil && file.Format != Format || err != nil && fault.Code(err) != "request_form" {
			t.Errorf("Parse returned %+v and %v", file, err)
		}
	})
}
