package branding

import (
	"encoding/hex"
	"fmt"
	"math"
	"strings"
)

// DefaultColour is the accent of a desk without a colour of its own.
const DefaultColour = "#1552c4"

// minContrast is a little above the 4.5 that WCAG 2.2 AA requires of text.
const minContrast = 4.7

// colour is an sRGB value.
type colour [3]byte

var white, black = colour{0xff, 0xff, 0xff}, colour{}

// theme holds the tokens of the style sheet on which the accent appears.
type theme struct {
	surface colour
	weakest colour  // the neutral background that is closest to the text
	text    colour  // the extreme towards which an accent moves until it is legible
	tint    float64 // share of the accent in its soft background
}

var (
	light = theme{surface: white, weakest: colour{0xe9, 0xeb, 0xf0}, text: black, tint: 0.1}
	dark  = theme{surface: colour{0x18, 0x1c, 0x22}, weakest: colour{0x24, 0x2a, 0x33}, text: white, tint: 0.16}
)

func parseColour(text string) (c colour, ok bool) {
	digits, ok := strings.CutPrefix(text, "#")
	decoded, err := hex.DecodeString(digits)
	if !ok || err != nil || len(decoded) != len(c) {
		return c, false
	}
	return colour(decoded), true
}

func (c colour) String() string { return "#" + hex.EncodeToString(c[:]) }

// mix moves a colour a share of the way towards another.
func (c colour) mix(other colour, share float64) colour {
	for i := range c {
		c[i] = byte(math.Round(float64(c[i])*(1-share) + float64(other[i])*share))
	}
	return c
}

// luminance and contrast follow the definitions in WCAG 2.2.
func (c colour) luminance() (sum float64) {
	for i, weight := range []float64{0.2126, 0.7152, 0.0722} {
		if channel := float64(c[i]) / 255; channel <= 0.04045 {
			sum += weight * channel / 12.92
		} else {
			sum += weight * math.Pow((channel+0.055)/1.055, 2.4)
		}
	}
	return sum
}

func contrast(a, b colour) float64 {
	first, second := a.luminance()+0.05, b.luminance()+0.05
	return max(first, second) / min(first, second)
}

// shades returns the legible accent that is closest to a brand's colour, and its soft background.
func (t theme) shades(brand colour) (accent, soft colour) {
	const steps = 50
	for step := range steps + 1 {
		accent = brand.mix(t.text, float64(step)/steps)
		soft = t.surface.mix(accent, t.tint)
		if min(contrast(accent, soft), contrast(accent, t.weakest)) >= minContrast {
			break
		}
	}
	return accent, soft
}

// Stylesheet returns the rules that replace the accent colours, or "" if the host has no colour.
func (d Details) Stylesheet() string {
	brand, ok := parseColour(d.Colour)
	if !ok {
		return ""
	}
	lightAccent, lightSoft := light.shades(brand)
	darkAccent, darkSoft := dark.shades(brand)
	return fmt.Sprintf(":root {\n  --accent: light-dark(%s, %s);\n  --accent-soft: light-dark(%s, %s);\n}\n",
		lightAccent, darkAccent, lightSoft, darkSoft)
}
