package demo

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

// The vehicles are numbered from 1. The first twelve appear in the manual, and have a fixed history.
const (
	ownersCar    = 3
	clocked      = 6 // its odometer has been wound back
	firstVan     = 9 // the fleet's vans follow
	lastScripted = 12
	lastVan      = 48
	firstStory   = 49 // cars under warranty that the scenes use for their cases and open orders
	dealersCar   = 63 // this car and the next belong to the buyer of parts
	lastStory    = 64
	vehicleCount = 220

	vehicleAge = 1050 // age of the first twelve, in days
)

// model is a vehicle model.
type model struct {
	wmi, make, name, fuel string
	price                 float64 // when new, in euros
}

const makersWMI = "VF1"

var (
	clio    = model{makersWMI, "Renault", "Clio", "petrol", 21_500}
	captur  = model{makersWMI, "Renault", "Captur", "petrol", 26_900}
	megane  = model{makersWMI, "Renault", "Megane", "diesel", 29_400}
	scenic  = model{makersWMI, "Renault", "Scenic", "diesel", 33_200}
	twingo  = model{makersWMI, "Renault", "Twingo", "petrol", 16_800}
	kangoo  = model{makersWMI, "Renault", "Kangoo", "diesel", 25_300}
	trafic  = model{makersWMI, "Renault", "Trafic", "diesel", 37_800}
	master  = model{makersWMI, "Renault", "Master", "diesel", 43_500}
	sandero = model{"UU1", "Dacia", "Sandero", "petrol", 14_900}
	peugeot = model{"VF3", "Peugeot", "208", "petrol", 22_400}
	golf    = model{"WVW", "Volkswagen", "Golf", "diesel", 31_600}
	yaris   = model{"VNK", "Toyota", "Yaris", "hybrid", 24_700}

	models = []model{clio, captur, megane, scenic, twingo, kangoo, trafic, master, sandero, peugeot, golf, yaris}
)

// vehicle is a vehicle that the garage serves.
type vehicle struct {
	model
	number     int
	vin, plate string
	registered time.Time
	age        int     // in days
	annualKM   float64 // average
	owner      customers.Contact
	customer   int64 // the owner's ID at the garage's desk
	recalled   bool  // the garage carries out a recall at the next visit
}

// vin returns the VIN of the manufacturer's nth vehicle.
func vin(n int) string { return vinOf(makersWMI, n) }

func vinOf(wmi string, n int) string { return fmt.Sprintf("%sSAMPLEE%07d", wmi, n) }

func (w *world) vehicle(number int) *vehicle { return w.vehicles[number-1] }

func (v *vehicle) inFleet() bool { return firstVan <= v.number && v.number <= lastVan }

// km returns the true mileage at a time. The pace varies with the seasons and over the years.
func (v *vehicle) km(at time.Time) int {
	years, phase := at.Sub(v.registered).Hours()/24/365, float64(v.number)
	variation := func(period float64) float64 { return math.Sin(2*math.Pi*years/period+phase) - math.Sin(phase) }
	return 12 + int(v.annualKM*(years+0.02*variation(1)+0.05*variation(3.7)))
}

// buildVehicles chooses the vehicles and their owners.
func buildVehicles(w *world) {
	scripted := []model{clio, scenic, captur, megane, clio, kangoo, captur, clio, trafic, trafic, kangoo, master}
	for n := 1; n <= vehicleCount; n++ {
		v := &vehicle{number: n, owner: person(n), annualKM: float64(w.between(7_000, 18_000))}
		v.plate = fmt.Sprintf("EX-%03d-%c%c", 100+n*37%900, 'A'+n%8, 'P'+n%5)
		switch {
		case n <= lastScripted:
			v.model, v.age, v.annualKM = scripted[n-1], vehicleAge, float64(14_100+n*560)
		case v.inFleet():
			v.model, v.age = pick(w, kangoo, kangoo, trafic, trafic, master), w.friday(w.between(600, 1900))
			v.annualKM = float64(w.between(15_000, 20_000))
		case n <= lastStory:
			v.model, v.age = pick(w, clio, captur, megane, scenic), w.friday(w.between(700, 1300))
		default:
			v.model = pick(w, clio, clio, clio, captur, captur, megane, scenic, twingo, sandero, peugeot, golf, yaris)
			v.age = w.friday(w.between(700, logAge-100))
		}
		v.vin, v.registered = vinOf(v.wmi, n), w.ago(v.age, 11)
		if v.inFleet() {
			v.plate = fmt.Sprintf("CX-%d-AA", 101+n-firstVan)
		} else if n < firstVan {
			v.plate = fmt.Sprintf("AA-%d0%[1]d-%c%[2]c", n, 'A'+n-1)
		}
		w.vehicles = append(w.vehicles, v)
	}
	w.vehicle(1).owner.Name = "Camille Exemple"
	w.vehicle(2).owner.Name = "Boulangerie Exemple"
	w.vehicle(ownersCar).owner.Name = "Dominique Modèle"
	w.vehicle(8).owner.Name = "Taxis Exemple"
	w.vehicle(dealersCar).owner.Name = "Atelier Exemple"
	w.vehicle(dealersCar + 1).owner.Name = "Atelier Exemple"
}

var (
	givenNames = strings.Fields(`Alice Bruno Chloé David Emma Farid Gaëlle Hugo Inès Julien Karima Louis Manon Nicolas
		Océane Paul Rose Samir Théo Valérie William Yasmine Zoé Antoine Béatrice Cédric Delphine Étienne Fanny Gilles
		Hélène Ivan Jeanne Kévin Léa Mathis Nadia`)
	familyNames = strings.Fields("Exemple Modèle Spécimen Échantillon Témoin Fictif Essai")
)

// person returns the nth fictitious person. The telephone numbers are in a range that France reserves for fiction.
func person(n int) customers.Contact {
	return customers.Contact{
		Name:  givenNames[n%len(givenNames)] + " " + familyNames[n%len(familyNames)],
		Phone: fmt.Sprintf("06 39 98 %02d %02d", n%100, (n+n/100)%100),
		Email: fmt.Sprintf("customer%d@demo.example", n),
	}
}

// registerCustomers enters the private owners and their plates when the garage gets its desk.
func registerCustomers(w *world) {
	w.at(w.ago(w.friday(deskAge)+5, 9), func() {
		reception := w.users["reception"]
		w.check(reception.desk.DB.Update(w.ctx, func(tx *store.Tx) (err error) {
			for _, v := range w.vehicles {
				if err == nil && !v.inFleet() {
					v.customer, err = reception.addCustomer(tx, v)
				}
			}
			return err
		}))
	})
}

// addCustomer enters a vehicle's owner and plate at the user's desk, and returns the customer's ID.
func (u user) addCustomer(tx *store.Tx, v *vehicle) (int64, error) {
	id, err := customers.Create(tx, u.Principal, v.owner)
	if err != nil {
		return 0, err
	}
	_, err = u.desk.Customers.CheckIn(tx, u.Principal, customers.CheckIn{VIN: v.vin, Plate: v.plate})
	return id, errors.Join(err, customers.SetCustomer(tx, v.vin, id))
}
