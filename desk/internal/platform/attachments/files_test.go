package attachments

import (
	"fmt"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

func TestAddEnforcesLimits(t *testing.T) {
	storetest.Update(t, storetest.Open(t), func(tx *store.Tx) (err error) {
		pdf := func(n int) []byte { return fmt.Appendf(nil, "%%PDF-1.4\n%% %d\n", n) }
		var last Attachment
		for n := range MaxPerForm {
			if last, err = Add(tx, Attachment{FormID: "form"}, pdf(n)); err != nil {
				return err
			}
		}
		if err := Remove(tx, "another form", last.ID); err != nil {
			return err
		}
		for name, test := range map[string]struct {
			content []byte
			want    error
		}{
			"repeated":  {pdf(0), nil},
			"one more":  {pdf(MaxPerForm), ErrTooMany},
			"empty":     {nil, ErrType},
			"SVG":       {[]byte(`<svg xmlns="http://www.w3.org/2000/svg"/>`), ErrType},
			"too large": {make([]byte, MaxBytes+1), ErrTooLarge},
		} {
			if _, err := Add(tx, Attachment{FormID: "form"}, test.content); err != test.want {
				t.Errorf("%s: got %v, want %v", name, err, test.want)
			}
		}
		return nil
	})
}
