package branding

import (
	"bytes"
	"image"
	"image/png"
	"math"
	"testing"
)

func TestEveryColourIsLegibleInBothThemes(t *testing.T) {
	if got := contrast(colour{0x76, 0x76, 0x76}, white); math.Abs(got-4.54) > 0.01 { // a known value
		t.Fatalf("the contrast of #767676 with white is %.2f", got)
	}
	const levels = 16
	for i := range levels * levels * levels {
		brand := colour{byte(i % levels * 17), byte(i / levels % levels * 17), byte(i / levels / levels * 17)}
		for _, theme := range []theme{light, dark} {
			accent, soft := theme.shades(brand)
			for _, background := range []colour{soft, theme.surface, theme.weakest} {
				if contrast(accent, background) < 4.5 {
					t.Fatalf("%s gives %s on %s", brand, accent, background)
				}
			}
		}
	}
	if accent, _ := light.shades(colour{0x15, 0x52, 0xc4}); accent.String() != DefaultColour {
		t.Errorf("a legible colour was changed to %s", accent)
	}
}

func blankPNG(t testing.TB, width, height int) []byte {
	var file bytes.Buffer
	if err := png.Encode(&file, image.NewGray(image.Rect(0, 0, width, height))); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

func TestLogoRetainsItsShape(t *testing.T) {
	logo, _ := shrinkLogo(blankPNG(t, 1200, 300))
	if size, err := png.DecodeConfig(bytes.NewReader(logo)); err != nil || size.Width != 144 || size.Height != 36 {
		t.Errorf("the logo has %d by %d pixels: %v", size.Width, size.Height, err)
	}
	if _, ok := shrinkLogo(blankPNG(t, maxLogoSide+1, 1)); ok {
		t.Error("an oversized picture was accepted")
	}
}

func FuzzLogo(f *testing.F) {
	f.Add(blankPNG(f, 400, 1))
	f.Add([]byte(`<svg xmlns="http://www.w3.org/2000/svg"/>`))
	f.Fuzz(func(t *testing.T, file []byte) {
		if logo, ok := shrinkLogo(file); ok {
			size, err := png.DecodeConfig(bytes.NewReader(logo))
			if err != nil || size.Width > logoWidth || size.Height > logoHeight {
				t.Errorf("the logo has %d by %d pixels: %v", size.Width, size.Height, err)
			}
		}
	})
}
