package casework

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// The bodies of decisions have no amounts, so a decision commits to up to two values in its record's list "personal".
const (
	totalField = "amount" // the approved sum, such as "480.50 EUR"
	linesField = recbody.LineAmounts
)

type figure = readmodel.Figure

var unknown = figure{Unknown: true}

// disclosed maps commitments to their values. It omits values that are erased or hidden from the user.
type disclosed map[string]string

func (d disclosed) figure(commitment string) figure {
	if amount, ok := scalar.ParseAmount(d[commitment], ""); ok {
		return figure{Amount: amount}
	}
	return unknown
}

// sum adds figures. The result is unknown if any of them is, or if their currencies differ.
func sum(figures []figure) (total figure) {
	for _, f := range figures {
		amount, ok := total.Amount.Add(f.Amount)
		if f.Unknown || !ok {
			return unknown
		}
		total.Amount = amount
	}
	return total
}

// exceeds reports whether an amount is above a known limit, or is in another currency.
func exceeds(amount, limit figure) bool {
	return amount.Known() && limit.Known() &&
		(amount.Amount.Currency != limit.Amount.Currency || amount.Amount.Hundredths > limit.Amount.Hundredths)
}

// nothingOf returns the approved amount of a refused line.
func nothingOf(claimed figure) figure {
	return figure{Amount: scalar.Amount{Currency: claimed.Amount.Currency}}
}

func isNothing(f figure) bool { return !f.Unknown && f.Amount.Hundredths == 0 }

// award is the result of a decision.
type award struct {
	lines []figure // the approved amount of each line of the claim
	total figure   // may be known even if the lines are not
}

// claimMoney is the money of a warranty claim. Every page, form and list takes its amounts from here.
type claimMoney struct {
	readmodel.Figures
	claimed []figure           // by line
	inForce award              // of the latest decision; empty until the claim is decided
	awards  map[[32]byte]award // by the leaf hash of the decision
}

// moneyOf follows a claim's records, which must be in log order.
func moneyOf(records []*record.Record, values disclosed) claimMoney {
	m := claimMoney{Figures: readmodel.Figures{Claimed: unknown}, awards: map[[32]byte]award{}}
	for _, r := range records {
		switch r.Type {
		case rectype.WarrantyClaim:
			for _, line := range r.Body.Get("lines").List {
				m.claimed = append(m.claimed, values.figure(line.Get("cost").Str))
			}
			m.Claimed = sum(m.claimed)
		case rectype.WarrantyStatus, rectype.WarrantyAppealDecided:
			if decided, ok := m.awardOf(r, values); ok {
				m.inForce, m.awards[r.Hash], m.Approved = decided, decided, decided.total
			}
		case rectype.WarrantyPaymentRequested:
			m.Requested = values.figure(r.Body.Get("amount").Str)
		case rectype.WarrantyPaid:
			m.Paid = values.figure(r.Body.Get("amount").Str)
		}
	}
	m.Outstanding = m.outstanding()
	return m
}

// awardOf returns false unless the record is a decision.
func (m *claimMoney) awardOf(r *record.Record, values disclosed) (award, bool) {
	lines := slices.Clone(m.claimed)
	switch r.Body.Get("status").Str + r.Body.Get("outcome").Str {
	case "upheld":
		return m.inForce, true
	case "refused":
		for i := range lines {
			lines[i] = nothingOf(lines[i])
		}
		return award{lines, nothingOf(m.Claimed)}, true
	case "approved", "granted":
	case "partly":
		for i := range lines {
			if r.Type == rectype.WarrantyAppealDecided { // its body does not list the lines
				lines[i] = unknown
			} else if !approves(r.Body, i) {
				lines[i] = nothingOf(lines[i])
			}
		}
	default:
		return award{}, false
	}
	implied := award{lines, sum(lines)}
	if stated, ok := statedAward(r, values, implied); ok {
		return stated, true
	}
	if m.claimed == nil { // the claim itself is withheld
		implied.total = unknown
	}
	return implied, true
}

func approves(decision jcs.Value, line int) bool {
	return slices.ContainsFunc(decision.Get("lines").List, func(l jcs.Value) bool {
		return l.Get("line").Int == int64(line) && l.Get("ok").Int == 1
	})
}

// statedAward returns the amounts to which a decision commits, and false if it has none.
func statedAward(r *record.Record, values disclosed, implied award) (award, bool) {
	commitments := map[string]string{}
	for _, c := range r.Commitments() {
		commitments[c.Field] = c.Commitment
	}
	if commitments[totalField] == "" {
		return award{}, false
	}
	stated := award{slices.Repeat([]figure{unknown}, len(implied.lines)), values.figure(commitments[totalField])}
	var lines []figure
	for number := range strings.FieldsSeq(values[commitments[linesField]]) {
		amount, ok := scalar.ParseAmount(number, stated.total.Amount.Currency)
		lines = append(lines, figure{Amount: amount, Unknown: !ok})
	}
	switch {
	case stated.total.Unknown:
	case len(lines) == len(implied.lines) && sum(lines) == stated.total:
		stated.lines = lines
	case stated.total == implied.total:
		stated.lines = implied.lines
	case len(stated.lines) == 1:
		stated.lines[0] = stated.total
	}
	return stated, true
}

// committed returns the values that statedAward reads. It returns nothing if the total is not known, and omits the
// lines if the record's body implies them.
func (a award) committed(implied bool) []submit.Amount {
	if !a.total.Known() {
		return nil
	}
	total := []submit.Amount{{Field: totalField, Value: a.total.Amount.String(), Line: submit.Envelope}}
	if implied {
		return total
	}
	var numbers []string
	for _, line := range a.lines {
		numbers = append(numbers, scalar.FormatHundredths(line.Amount.Hundredths))
	}
	return append(total, submit.Amount{Field: linesField, Value: strings.Join(numbers, " "), Line: submit.Envelope})
}

// outstanding is the approved sum, or a lower request for payment, less the payment.
func (m *claimMoney) outstanding() figure {
	owed := m.Approved
	if !owed.Known() {
		return owed
	}
	if m.Requested.Known() && !exceeds(m.Requested, owed) {
		owed = m.Requested
	}
	rest, ok := owed.Amount.Add(scalar.Amount{Hundredths: -m.Paid.Amount.Hundredths, Currency: m.Paid.Amount.Currency})
	if !ok || m.Paid.Unknown {
		return unknown
	}
	rest.Hundredths = max(0, rest.Hundredths)
	return figure{Amount: rest}
}

// isReduced reports whether a line was approved for less than was claimed, or was refused.
func (m *claimMoney) isReduced(a award, line int) bool {
	return line < len(a.lines) && (exceeds(m.claimed[line], a.lines[line]) || a.lines[line] == figure{})
}
