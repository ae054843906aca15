package app_test

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
)

func TestDeskServesTheChecker(t *testing.T) {
	t.Parallel()
	var program bytes.Buffer
	compressor := gzip.NewWriter(&program)
	compressor.Write([]byte("\x00asm"))
	compressor.Close()
	d := desktest.Start(t, func(cfg *app.Config) {
		cfg.Page = []byte(`<meta http-equiv="Content-Security-Policy" content="default-src 'none'; connect-src 'self'">` +
			`<p>Choose a file</p><script type="application/octet-stream" id="program">` +
			base64.StdEncoding.EncodeToString(program.Bytes()) + `</script>`)
	})
	ada, vin := d.Hire("Ada", authz.Reception), desktest.VIN(1)
	ada.CheckIn(vin, "84210")
	checker := ada.Get(ada.Get("/cars/" + vin).Link(msg("vehicle.verify")).Attr("href")).Shows(verbatim("Choose a file"))
	ada.Get(checker.URL(`.+`))
	ada.Get("/trust.policy").Shows(d.Cluster.Origin)
}
