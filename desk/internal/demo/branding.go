package demo

import (
	"bytes"
	"image"
	"image/color"
	"image/png"
	"math"

	"github.com/milepost-log/milepost/desk/internal/platform/branding"
)

// brandPortals gives the two portals their hosts' details. The telephone numbers are reserved for fiction.
func brandPortals(w *world) {
	for member, edit := range map[string]branding.Edit{
		garage: {NewLogo: wheelLogo(w, color.RGBA{0x15, 0x52, 0xc4, 0xff}), Details: branding.Details{
			Name: "Garage de Lyon", Phone: "04 65 71 20 00", Hours: "Monday to Saturday, 8:00–18:00",
		}},
		maker: {NewLogo: wheelLogo(w, color.RGBA{0x00, 0x79, 0x7a, 0xff}), Details: branding.Details{
			Name: "Example Motors", Colour: "#00797a", Phone: "01 99 00 40 00", Hours: "Monday to Friday, 7:30–17:30",
		}},
	} {
		w.check(w.desks[member].Branding.Save(w.ctx, administrator, edit))
	}
}

// wheelLogo draws a wheel with five spokes.
func wheelLogo(w *world, ink color.Color) []byte {
	const radius = 120
	picture := image.NewRGBA(image.Rect(-radius, -radius, radius, radius))
	for y := -radius; y < radius; y++ {
		for x := -radius; x < radius; x++ {
			distance, angle := math.Hypot(float64(x), float64(y))/radius, math.Atan2(float64(x), float64(-y))
			if spoke := math.Cos(5*angle) > 0.6; distance < 0.95 && (distance > 0.68 || distance < 0.24 || spoke) {
				picture.Set(x, y, ink)
			}
		}
	}
	var file bytes.Buffer
	w.check(png.Encode(&file, picture))
	return file.Bytes()
}
