package importer

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
)

const orderMap = "vehicle=car,event_time=out,opened_at=in,value=odo,unit=km,order_no=wo,work_type=group,service_type=kind,pay=internal," +
	"hours=h,cost=labour+parts,currency=EUR,part_no=part,kind.x=y"

func orders(t *testing.T, spec, text string) (rows []Row, err error) {
	t.Helper()
	m, err := ParseMapping(spec)
	if err != nil {
		return nil, err
	}
	r, err := NewReader(strings.NewReader(text), Options{Author: author, Mapping: m, Vehicles: map[string]record.VIN{"x": scenic}})
	if err != nil {
		return nil, err
	}
	for {
		row, err := r.Next()
		if err == io.EOF {
			return rows, nil
		}
		if err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
}

// A work order becomes a visit and a reading. An invalid order does not affect the next one.
func TestWorkOrders(t *testing.T) {
	t.Parallel()
	spec := strings.Replace(orderMap, ",kind.x=y", ",service_type.pm=maintenance,work_type.???=unknown", 1)
	const in, out = "2024-01-02T08:00Z", "2024-01-03T17:00Z"
	for _, test := range []struct{ row, want string }{
		{in + "," + out + ",100,A-1,Brakes (front),PM,1.5,10.0,2.25,P-1", "maintenance brakes_front 150 12.25 EUR P-1"},
		{in + "," + out + ",100,A-1,BRAKES,repair,,,,", "repair brakes -1  "},
		{in + "," + out + ",100,A-1,???,repair,0,0,,", "repair unknown 0 0.00 EUR "},
		{in + "," + out + ",100,A-1,2 wheels,repair,,,,", "repair work_2_wheels -1  "},
		{in + "," + out + ",100,A-1,Шины,repair,,,,", "import_order work_type"},
		{in + "," + out + ",100,A-1,???!,repair,,,,", "import_order group"},
		{in + "," + out + ",100,A-1,x,fixing,,,,", "import_order kind"},
		{in + "," + out + ",100,,x,repair,,,,", "import_order order_no"},
		{in + "," + out + ",100," + strings.Repeat("A", 33) + ",x,repair,,,,", "import_order order_no"},
		{in + "," + out + ",100,A\x01,x,repair,,,,", "import_order U+0001"},
		{in + "," + out + ",100,A-1,x,repair,1.555,,,", "import_order h"},
		{in + "," + out + ",100,A-1,x,repair,-1,,,", "import_order h"},
		{in + "," + out + ",100,A-1,x,repair,100000.01,,,", "import_order h"},
		{in + "," + out + ",100,A-1,x,repair,,-25,0.5,", "repair x -1 -24.50 EUR "},
		{in + "," + out + ",100,A-1,x,repair,,-0.5,,", "repair x -1 -0.50 EUR "},
		{in + "," + out + ",100,A-1,x,repair,,1e3,,", "import_order labour"},
		{in + "," + out + ",100,A-1,x,repair,,\"1,000\",,", "import_order labour"},
		{out + "," + in + ",100,A-1,x,repair,,,,", "import_order opened"},
		{"2024-13-02," + out + ",100,A-1,x,repair,,,,", "import_order in"},
		{in + "," + out + ",x,A-1,x,repair,,,,", "import_value odo"},
	} {
		text := "car,in,out,odo,wo,group,kind,h,labour,parts,part\nx," + test.row + "\nx," + in + "," + out + ",100,B,x,repair,,,,\n"
		rows, err := orders(t, spec, text)
		if err != nil || len(rows) != 2 || rows[1].Err != nil {
			t.Fatalf("%q: %v %v", test.row, rows, err)
		}
		if err := rows[0].Err; err != nil {
			code, word, _ := strings.Cut(test.want, " ")
			if fault.Code(err) != code || word == "work_type" && !strings.Contains(err.Error(), "work_type.WORD=code") || word != "work_type" && !strings.Contains(err.Error(), word) {
				t.Errorf("%q: %v, want %s", test.row, err, test.want)
			}
			continue
		}
		d := rows[0].Draft
		checkDraft(t, d)
		o := d.Order
		if got := fmt.Sprint(o.ServiceType, " ", o.WorkType, " ", o.Hours100, " ", o.Cost, " ", o.PartNo); got != test.want {
			t.Errorf("%q: %s, want %s", test.row, got, test.want)
		}
		if d.EventTime != "2024-01-02T08:00:00Z" || o.EventTime != "2024-01-03T17:00:00Z" || o.OpenedAt != d.EventTime || d.Purpose != "service_in" || o.ID == d.ID || o.ID == rows[1].Draft.Order.ID {
			t.Errorf("%q: %+v %+v", test.row, d, o)
		}
	}
}

// The rows of an order become one visit, even if they are not adjacent or omit repeated cells. One invalid line
// rejects the order. Each line keeps the ID that the first release gave it as a separate visit.
func TestRowsBecomeOneVisit(t *testing.T) {
	t.Parallel()
	spec := strings.Replace(orderMap, ",kind.x=y", "", 1)
	const head, one, two = "car,in,out,odo,wo,group,kind,h,labour,parts,part\n", "x,2024-01-02T08:00Z,2024-01-03T17:00Z,100,A-1,", "x,2024-02-02T08:00Z,2024-02-03T17:00Z,200,A-2,"
	says := func(rows []Row) (all []string) {
		for _, r := range rows {
			if r.Err != nil {
				all = append(all, fmt.Sprintf("%d refused", r.Line))
				continue
			}
			checkDraft(t, r.Draft)
			line := fmt.Sprintf("%d+%d %s:", r.Line, len(r.More), r.Draft.Order.OrderNo)
			for _, l := range r.Draft.Order.Lines() {
				line += fmt.Sprintf(" %s %d %s", l.WorkType, l.Hours100, l.Cost)
			}
			all = append(all, line)
		}
		return all
	}
	lines := one + "oil,repair,1,10,,\n" + two + "tyres,repair,1,,,\n" + one + "brakes,repair,2,20,5,P-1\n" + ",,,,,wipers,repair,3,,,\n"
	rows, err := orders(t, spec, head+lines)
	want := []string{"3+0 A-2: tyres 100 ", "2+2 A-1: oil 100 10.00 EUR brakes 200 25.00 EUR wipers 300 "}
	if got := says(rows); err != nil || !slices.Equal(got, want) {
		t.Fatalf("%q, %v, want %q", got, err, want)
	}
	for _, l := range rows[1].Draft.Order.Lines() {
		alone, err := orders(t, spec, head+one+l.WorkType+",repair,,,,"+l.PartNo+"\n")
		if err != nil || alone[0].Draft.Order.ID != l.ID || alone[0].Draft.ID != rows[1].Draft.ID {
			t.Errorf("%s: %+v, %v; want the ids %s and %s", l.WorkType, alone[0].Draft, err, rows[1].Draft.ID, l.ID)
		}
	}
	rest := rows[1].Draft.Order.With(rows[1].Draft.Order.Lines()[1:])
	if rest.ID != rows[1].Draft.Order.More[0].ID || rest.WorkType != "brakes" || len(rest.More) != 1 {
		t.Errorf("%+v", rest)
	}
	for _, bad := range []string{strings.Replace(lines, "20,5", "x,5", 1), strings.Replace(lines, "100,A-1,brakes", "101,A-1,brakes", 1)} {
		rows, err = orders(t, spec, head+bad)
		if got := says(rows); err != nil || !slices.Equal(got, []string{"3+0 A-2: tyres 100 ", "2 refused", "4 refused", "5 refused"}) {
			t.Errorf("%q, %v", got, err)
		}
	}
}

// A description is transliterated to a code.
func TestWorkTypes(t *testing.T) {
	t.Parallel()
	for cell, want := range map[string]string{
		"Révision": "revision", "Re\u0301vision": "revision", "Ölwechsel": "olwechsel", "Bremsbeläge vorne": "bremsbelage_vorne", "Große Inspektion": "grosse_inspektion",
		"Œuvre": "oeuvre", "Mata 👨‍🔧 ✅": "mata", "**Brakes** / front": "brakes_front", "ＯＩＬ": "oil",
		"Замена oil": "", "机油": "", "<b>Oil</b>": "", "RÃ©vision": "", "Bremsbel\ufffdge": "", "Bremsbel\xe4ge neu, Öl": "", "SÃO": "sao", "R&eacute;vision": "", "!": "",
		strings.Repeat("a", 33): strings.Repeat("a", 25) + "_852785",
	} {
		rows, err := orders(t, strings.Replace(orderMap, ",kind.x=y", "", 1),
			"car,in,out,odo,wo,group,kind,h,labour,parts,part\nx,2024-01-02T08:00Z,2024-01-03T17:00Z,100,A-1,\""+cell+"\",repair,,,,\n")
		if err != nil || len(rows) != 1 || want == "" && !slices.Contains([]string{"import_order", "import_encoding"}, fault.Code(rows[0].Err)) || want != "" && (rows[0].Err != nil || rows[0].Draft.Order.WorkType != want) {
			t.Errorf("%q: %+v, %v, want %q", cell, rows, err, want)
		}
	}
}

// A row needs a currency only if it has a cost.
func TestCurrencyOfTheRow(t *testing.T) {
	t.Parallel()
	spec := strings.Replace(strings.Replace(orderMap, ",kind.x=y", "", 1), "currency=EUR", "currency=column:cur", 1)
	text := "car,in,out,odo,wo,group,kind,h,labour,parts,part,cur\n"
	for i, cost := range []string{",,,", "5,,,CHF", "5,,,", "5,,,chf"} {
		text += fmt.Sprintf("x,2024-01-02T08:00Z,2024-01-03T17:00Z,100,A-%d,b,repair,,%s\n", i, cost)
	}
	rows, err := orders(t, spec, text)
	if err != nil || len(rows) != 4 || rows[0].Err != nil || rows[1].Err != nil {
		t.Fatalf("%v, %v", rows, err)
	}
	if a, b := rows[0].Draft.Order.Cost, rows[1].Draft.Order.Cost; a != "" || b != "5.00 CHF" {
		t.Errorf("%q, %q", a, b)
	}
	for _, row := range rows[2:] {
		if row.Err == nil || !strings.Contains(row.Err.Error(), "valid values are codes such as EUR") {
			t.Errorf("%v", row.Err)
		}
	}
}

// If a mapping would cause every row to be rejected, the whole file is rejected instead.
func TestMappingsOfWorkOrders(t *testing.T) {
	t.Parallel()
	const header = "car,in,out,odo,wo,group,kind,h,labour,parts,part\n"
	whole := strings.Replace(orderMap, ",kind.x=y", "", 1)
	if _, err := orders(t, whole, header); err != nil {
		t.Errorf("%v", err)
	}
	for _, test := range []struct{ old, new, code string }{
		{"order_no=wo,", "", "import_mapping"},
		{"work_type=group,", "", "import_mapping"},
		{"service_type=kind,", "", "import_mapping"},
		{"pay=internal,", "", "import_mapping"},
		{",currency=EUR", "", "import_mapping"},
		{"cost=labour+parts,", "", "import_mapping"},
		{"cost=labour+parts", "cost=labour+partz", "import_header"},
		{"order_no=wo", "order_no=none", "import_header"},
		{"work_type=group", "work_type=group,work_type.a=B c", "import_mapping"},
	} {
		if _, err := orders(t, strings.Replace(whole, test.old, test.new, 1), header); fault.Code(err) != test.code {
			t.Errorf("%s for %s: %v", test.new, test.old, err)
		}
	}
	// A currency column named like a code must not be mistaken for that code.
	for spec, code := range map[string]string{"currency=CCY": "import_mapping", "currency=column:CCY": "internal", "currency=EUR": "internal"} {
		if _, err := orders(t, strings.Replace(whole, "currency=EUR", spec, 1), strings.TrimSpace(header)+",CCY,\n"); fault.Code(err) != code {
			t.Errorf("%s: %v", spec, err)
		}
	}
	if _, err := orders(t, strings.Replace(whole, "cost=labour", "cost=EUR", 1), strings.Replace(header, "labour", "EUR", 1)); err != nil {
		t.Error(err)
	}
}
