package app_test

import (
	"net/http"
	"slices"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
)

func uploadFile(u *desktest.User, path, action, file string, fields ...string) *desktest.Page {
	values := u.Get(path).Form("do=" + action)
	for pair := range slices.Chunk(fields, 2) {
		values.Set(pair[0], pair[1])
	}
	return u.PostFiles(path, values, map[string][]byte{"file": []byte(file)})
}

func TestUploadsArePreviewedAndListEveryError(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	admin := d.Hire("Ada", authz.Administrator)
	buyer := d.PortalUser(openShop(t, admin), authz.ClientCustomer)
	const pads = "/parts/items/4106r"

	confirm := uploadFile(admin, "/parts/pricing", "import", "number,price\n41 06 R,60\n", "more", "1").
		Shows("50.00", "60.00").Form("previewed")
	buyer.Get(pads).Shows("45.00 EUR")
	d.Hire("Bo", authz.Administrator).Post("/parts/pricing", confirm).Shows(msg("parts.preview.expired"))
	admin.Post("/parts/pricing", confirm).WantStatus(http.StatusOK)
	buyer.Get(pads).Shows("54.00 EUR", "Renault Clio")

	const delivery = "warehouse,number,quantity\nCentral,4106R,5\n"
	uploadFile(admin, "/parts/stock", "book", delivery+"Attic,4106R,1\nCentral,NONE,1\nCentral,4106R,x\n").
		Shows(msg("parts.error.warehouse"), msg("parts.error.unknown"), msg("parts.error.range"))
	confirm = uploadFile(admin, "/parts/stock", "book", delivery, "more", "1").Form("previewed")
	buyer.Get(pads).Shows(msg("parts.quantity_in_stock", "quantity", "2"))
	for range 2 {
		admin.Post("/parts/stock", confirm).WantStatus(http.StatusOK)
	}
	buyer.Get(pads).Shows(msg("parts.quantity_in_stock", "quantity", "7"))
}

func TestPartsBelowTheirReorderLevelAreListed(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	admin := d.Hire("Ada", authz.Administrator)
	buyer := d.PortalUser(openShop(t, admin), authz.ClientCustomer)
	const low = "/parts/stock?show=low"
	takeStep(admin, "/parts/items/4106r", "reorder", "reorder_level", "2")
	admin.Get(low).Lacks("41 06 R")
	admin.Get("/").Lacks(msg("parts.stock.low"))
	orderPads(buyer, "")
	uploadFile(admin, "/parts/stock", "book", "warehouse,number,quantity,reorder_level\nCentral,1520R,0,4\n")
	uploadFile(admin, "/parts/stock", "book", "warehouse,number,quantity\nCentral,1520R,1\nCentral,4107R,1\n")
	admin.Get(low).Shows("41 06 R", "15 20 R").Lacks("41 07 R")
	admin.Get("/").Shows(msg("parts.stock.low"))
}
