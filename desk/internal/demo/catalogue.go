package demo

import (
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/trade/parts"
)

// partKind is a part that the catalogue has for each of the manufacturer's models.
type partKind struct {
	name, group string
	price       int64 // for a car of 25,000 euros, in cents
	wear        parts.Wear
}

var partKinds = []partKind{
	{"Front brake pads", "brakes", 54_90, parts.FrontPads}, {"Rear brake pads", "brakes", 42_50, parts.RearPads},
	{"Front brake disc", "brakes", 68_00, ""}, {"Rear brake disc", "brakes", 57_00, ""},
	{"Brake calliper", "brakes", 164_00, ""}, {"Brake booster", "brakes", 248_00, ""},
	{"Oil filter", "filters", 11_80, ""}, {"Air filter", "filters", 19_40, ""},
	{"Cabin filter", "filters", 21_90, ""}, {"Fuel filter", "filters", 34_60, ""},
	{"Water pump", "cooling", 168_00, ""}, {"Radiator", "cooling", 214_00, ""},
	{"Thermostat", "cooling", 47_30, ""}, {"Coolant hose", "cooling", 28_70, ""},
	{"Timing chain kit", "engine", 236_00, ""}, {"Auxiliary belt", "engine", 26_40, ""},
	{"Injector", "engine", 272_00, ""}, {"Turbocharger", "engine", 864_00, ""}, {"Engine mount", "engine", 79_00, ""},
	{"Clutch kit", "transmission", 318_00, ""}, {"Drive shaft", "transmission", 226_00, ""},
	{"Front shock absorber", "suspension", 96_00, ""}, {"Rear shock absorber", "suspension", 74_00, ""},
	{"Lower arm", "suspension", 112_00, ""}, {"Wheel bearing", "suspension", 63_50, ""},
	{"Battery", "electrical", 139_00, parts.Battery}, {"Alternator", "electrical", 342_00, ""},
	{"Starter motor", "electrical", 268_00, ""}, {"Left headlamp", "electrical", 284_00, ""},
	{"Right headlamp", "electrical", 284_00, ""}, {"Wiper blades", "accessories", 27_90, ""},
	{"Floor mats", "accessories", 49_00, ""}, {"Roof bars", "accessories", 179_00, ""},
	{"Bonnet", "panels", 412_00, ""}, {"Front bumper", "panels", 296_00, ""}, {"Windscreen", "panels", 358_00, ""},
}

// part is a row of the catalogue.
type part struct {
	partKind
	number string
	fits   model
}

// catalogue lists the parts. Their numbers are invented.
func catalogue() (all []part) {
	for i, kind := range partKinds {
		for j, m := range models {
			if m.wmi == makersWMI {
				p := part{partKind: kind, number: fmt.Sprintf("%d %03d %dR", 41+i, 60+17*j, 21+j), fits: m}
				p.price = int64(float64(kind.price)*(0.5+m.price/50_000)) / 10 * 10
				all = append(all, p)
			}
		}
	}
	return all
}

// catalogueFile returns the catalogue as CSV, with one superseded part.
func catalogueFile() []byte {
	var file strings.Builder
	file.WriteString("number,name,price,fits,superseded_by,group,oversized,wear\n")
	file.WriteString("41 060 07R,Front brake pads,52.40,Renault Clio,41 060 21R,brakes,,front_pads\n")
	for _, p := range catalogue() {
		oversized := ""
		if p.group == "panels" {
			oversized = "yes"
		}
		fmt.Fprintf(&file, "%s,%s,%s,%s %s,,%s,%s,%s\n",
			p.number, p.name, euros(p.price), p.fits.make, p.fits.name, p.group, oversized, p.wear)
	}
	return []byte(file.String())
}
