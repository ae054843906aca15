package table

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Words splits a column name or label into lower-case words without accents: "Veículo" gives veiculo, and
// "odometerMiles (2)" gives odometer and miles.
func Words(name string) []string {
	var b strings.Builder
	previous := ' '
	for _, r := range norm.NFD.String(name) {
		if unicode.Is(unicode.Mn, r) {
			continue
		}
		if !unicode.IsLetter(r) || unicode.IsUpper(r) && unicode.IsLower(previous) {
			b.WriteByte(' ')
		}
		if unicode.IsLetter(r) {
			b.WriteRune(unicode.ToLower(r))
		}
		previous = r
	}
	return strings.Fields(b.String())
}

// Vocabulary recognises a kind of column name or label, in any word order.
type Vocabulary struct{ keywords, qualifiers []string }

// NewVocabulary returns a vocabulary from two space-separated lists of words. The words must be in lower case and
// without accents, like the output of Words.
func NewVocabulary(keywords, qualifiers string) Vocabulary {
	return Vocabulary{strings.Fields(keywords), strings.Fields(qualifiers)}
}

// Mentions reports whether name contains a keyword.
func (v Vocabulary) Mentions(name string) bool {
	return slices.ContainsFunc(Words(name), func(word string) bool { return slices.Contains(v.keywords, word) })
}

// Matches reports whether name contains a keyword and consists only of keywords and qualifiers.
func (v Vocabulary) Matches(name string) (found bool) {
	for _, word := range Words(name) {
		if slices.Contains(v.keywords, word) {
			found = true
		} else if !slices.Contains(v.qualifiers, word) {
			return false
		}
	}
	return found
}

const identifierWords = "name id no nr n num number numero nummer nom nome nombre code label de del do du d di vehicle"

// Names of columns that identify a vehicle.
var (
	VINColumn = NewVocabulary("vin fin chassis chassi chassisnummer fahrgestellnummer telaio bastidor identification",
		identifierWords)
	PlateColumn = NewVocabulary("plate numberplate licenseplate registration reg regno rego vrm vrn kennzeichen "+
		"immatriculation immat plaque targa matricula placa kenteken rejestracja spz regnr",
		identifierWords+" car license licence mark kfz amtl amtliches")
	VehicleColumn = NewVocabulary("vehicle vehicleid vehiclename car van truck bus asset equipment fleet auto "+
		"fahrzeug kfz wagen vehicule voiture veicolo vettura vehiculo coche veiculo carro viatura voertuig pojazd "+
		"samochod vozidlo fordon bil arac автомобиль 車両 车辆", identifierWords)
)

const claimWords = "claim claimed claims loss incident accident event stated declared reported reading at of the " +
	"schaden sinistre sinistro du de del"

// Names of the columns in an insurer's table of claimed mileages.
var (
	ClaimedMileageColumn = NewVocabulary("mileage odometer odo value kilometerstand laufleistung kilometrage "+
		"chilometraggio chilometri km kms kilometres kilometers mi miles", claimWords+" stand in")
	ClaimDateColumn      = NewVocabulary("date day time datum schadendatum schadentag data", claimWords)
	ClaimReferenceColumn = NewVocabulary("claim reference ref schadennummer schaden sinistre sinistro",
		"no nr n number nummer numero id du de del")
	UnitColumn = NewVocabulary("unit einheit unite unita", "mileage odometer")
)
