package importer

import (
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
)

// Known exports are recognised by their columns. The rows are invented.
func TestKnownFormats(t *testing.T) {
	t.Parallel()
	const test = `{"completedDate":"2015-03-11 11:41:11","testResult":"PASSED","odometerValue":"133230","odometerUnit":"mi","odometerResultType":"OK"}`
	for _, c := range []struct {
		name, in, spec string
		want           []string
	}{
		{"dvsa_api", `{"registration":"UK1","make":"RENAULT","motTests":[` + test + `,{"completedDate":"2023-07-17T09:17:46.000Z","odometerValue":212000,"odometerUnit":"KM","odometerResultType":"READ"},` +
			`{"completedDate":"2024-02-10T10:00:00.000Z","odometerValue":null,"odometerUnit":null,"odometerResultType":"UNREADABLE"}]}`, "", []string{
			"2 VF1SAMPLE9E000001 2015-03-11T11:41:11Z second 133230 SMI inspection",
			"3 VF1SAMPLE9E000001 2023-07-17T09:17:46Z second 212000 KMT inspection",
			"4 VF1SAMPLE9E000001 2024-02-10T10:00:00Z second 0  inspection"}},
		{"dvsa_api", "\n[{\"registration\":\"UK2\",\"motTests\":[]},{\"registration\":\"UK1\",\"motTests\":[" + test + "]}]", "", []string{
			"2 VF1SAMPLE9E000001 2015-03-11T11:41:11Z second 133230 SMI inspection"}},
		{"dvsa_api", `{"registration":"UK2"}` + "\n" + `{"registration":"UK1","motTests":[` + test + "]}\n", "", []string{
			"2 VF1SAMPLE9E000001 2015-03-11T11:41:11Z second 133230 SMI inspection"}},
		{"dvsa_results", "test_id,vehicle_id,test_date,test_class_id,test_type,test_result,test_mileage,postcode_area,make,model,colour,fuel_type,cylinder_capacity,first_use_date\n" +
			"1,UK1,2020-10-01,4,NT,P,36788.0,LE,FORD,TRANSIT,SILVER,DI,2198,2014-10-03\n", "unit=mi", []string{"2 VF1SAMPLE9E000001 2020-10-01T00:00:00+01:00 date 36788 SMI inspection"}},
		{"fuelly", "car_name,model,l/100km,odometer,km,litres,price,city_percentage,fuelup_date,date_added,tags,notes,missed_fuelup,partial_fuelup,latitude,longitude,brand\n" +
			"UK1,Scenic,18.71,186886,306.998,57.432,1.269,50,06/13/2021 0:00,06/13/2021,,,0,0,,,\n", "", []string{"2 VF1SAMPLE9E000001 2021-06-13T00:00:00+01:00 minute 186886 KMT periodic"}},
		{"fuelio", "\"## Vehicle\"\n\"Name\",\"DistUnit\",\"ImportCSVDateFormat\"\n\"Scenic\",\"0\",\"dd.MM.yyyy\"\n\"## Log\"\n\"Data\",\"Odo (km)\",\"Fuel (litres)\",\"Full\",\"Price (optional)\"\n" +
			"\"2024-09-16 15:39\",\"36633.0\",\"37.17\",\"1\",\"59.43\"\n\"## CostCategories\"\n\"CostTypeID\",\"Name\"\n\"1\",\"Service\"\n", "", []string{
			"6 VF1SAMPLE9E000001 2024-09-16T15:39:00+01:00 minute 36633 KMT periodic"}},
		{"drivvo", "##Refuelling,,,\n\"Odometer (mi)\",\"Date\",\"Fuel\",\"Price / G\",\"Total cost\",\"Volume\",\"Price / G\",\"Total cost\"\n20510,2025-01-15 9:05,Gas,3.1,40,13,,\n##Service\n", "", []string{
			"3 VF1SAMPLE9E000001 2025-01-15T09:05:00Z minute 20510 SMI periodic"}},
		// Drivvo does not escape quotes, even in the header.
		{"drivvo", "##Refuelling\n\"Odometer (km)\",\"Date\",\"Total cost\",\"Filled tank completely\" 2,\"Gas station\"\n" +
			"\"40137.0\",\"2026-06-18 17:42:08\",\"62.4\",\"No\",\"The \"old\" one\"\n##Service\n\"Odometer (km)\",\"Date\",\"Total cost\"\n\"40700.0\",\"2026-07-20 10:00:00\",\"100\"\n", "", []string{
			"3 VF1SAMPLE9E000001 2026-06-18T17:42:08+01:00 second 40137 KMT periodic"}},
		{"drivvo", "##Refuelling\nOdômetro (km);Data;Combustível;Preço / L;Valor total;Volume\n1234;2026-09-15 9:05;Gas. Comum;1,969;89,643;45,527\n", "", []string{
			"3 VF1SAMPLE9E000001 2026-09-15T09:05:00+01:00 minute 1234 KMT periodic"}},
		{"spritmonitor", "Datum;Km-Stand;Teil-Km;Spritmenge;Kosten;Währung;Tankart;Reifen\n01.05.2026;12000,00;500,00;40,00;70,00;EUR;1;1\n", "", []string{"2 VF1SAMPLE9E000001 2026-05-01T00:00:00+01:00 date 12000 KMT periodic"}},
		{"spritmonitor", "Date;Odometer;Trip;Quantity;Total price;Currency;Note;Consumption;BC-Consumption\n01.05.2026;12000,00;500,00;40,00;70,00;\"EUR\";\"\";5,00;0,00\n", "unit=km", []string{"2 VF1SAMPLE9E000001 2026-05-01T00:00:00+01:00 date 12000 KMT periodic"}},
		{"lubelogger", "Date,Odometer,FuelConsumed,Cost,FuelEconomy,IsFillToFull,MissedFuelUp,Notes,Tags\n1/15/2024,\"61,402\",10.82,37.86,19.4,True,False,,\n", "unit=mi", []string{
			"2 VF1SAMPLE9E000001 2024-01-15T00:00:00Z date 61402 SMI periodic"}},
	} {
		o := options(t, map[string]record.VIN{"UK1": scenic})
		if !strings.Contains(c.in, "UK1") {
			o.Vehicles = one()
		}
		if c.spec != "" {
			var err error
			if _, err = NewReader(strings.NewReader(c.in), o); fault.Code(err) != "import_mapping" || !strings.Contains(err.Error(), "unit") {
				t.Errorf("%s without a unit: %v", c.name, err)
			}
			if o.Mapping, err = ParseMapping(c.spec); err != nil {
				t.Fatal(err)
			}
		}
		rows, r := readAll(t, strings.NewReader(c.in), o)
		expect(t, rows, c.want...)
		if r.Mapping().Name != c.name || !strings.Contains(strings.Join(r.Notes(), "\n"), "recognised as "+c.name) {
			t.Errorf("%s is recognised as %q: %q", c.name, r.Mapping().Name, r.Notes())
		}
	}
}
