package branding

import (
	"bytes"
	"image"
	_ "image/jpeg" // a logo may be a JPEG file
	"image/png"

	"golang.org/x/image/draw"
)

const (
	maxLogoSide = 4096 // pixels; limits the memory that decoding needs

	// A logo is stored at twice the largest size at which pages show it.
	logoWidth, logoHeight = 144, 60
)

// shrinkLogo converts a PNG or JPEG file to a small PNG file without metadata.
func shrinkLogo(file []byte) (logo []byte, ok bool) {
	size, format, err := image.DecodeConfig(bytes.NewReader(file))
	if err != nil || format != "png" && format != "jpeg" ||
		min(size.Width, size.Height) < 1 || max(size.Width, size.Height) > maxLogoSide {
		return nil, false
	}
	original, _, err := image.Decode(bytes.NewReader(file))
	if err != nil {
		return nil, false
	}
	scale := min(1, logoWidth/float64(size.Width), logoHeight/float64(size.Height))
	scaled := func(length int) int { return max(1, int(float64(length)*scale+0.5)) }
	small := image.NewNRGBA(image.Rect(0, 0, scaled(size.Width), scaled(size.Height)))
	draw.CatmullRom.Scale(small, small.Bounds(), original, original.Bounds(), draw.Src, nil)
	var encoded bytes.Buffer
	err = png.Encode(&encoded, small)
	return encoded.Bytes(), err == nil
}
