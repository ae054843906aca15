package desk

import (
	"slices"
)

// ask is one question of a form.
type ask struct {
	Name    string
	Kind    string // letter, line, money, km, date, pick, check, select or file
	Text    string
	Why     string // what it is needed for
	Options []option
	Value   string
	Must    bool
	Row     bool   // it stands in a row with its neighbours
	Paper   string // kind of the attachment that a file becomes
}

// deed is one thing that somebody may do: what it asks for, and what it enters.
type deed struct {
	ID     string // of its form, if nothing is typed yet
	Name   string // in the form
	Title  string
	Button string
	More   string // the button that asks for another row; "" for none
	After  string // what comes of it, in small
	Opens  bool   // it opens a case of its own
	Facts  []fact // to be looked at before
	Asks   []ask
	bring  func(*Form) (wrong, error) // adds papers that nobody has to choose; may be nil
	enter  func(v typed) ([]entry, wrong)
}

// formView is a deed's form, with what was typed into it and what is wrong with that.
type formView struct {
	*deed
	Form  *Form
	Wrong wrong
}

// formOf finds the form of a deed: of several on a page one may have been typed into.
func formOf(typed *Form, bad wrong, do *deed) formView {
	if typed != nil && typed.Values.Get("do") == do.Name {
		return formView{do, typed, bad}
	}
	return formView{do, &Form{ID: do.ID}, nil}
}

// Value is what stands in a field: what was typed, or else what is known.
func (v formView) Value(q ask) string {
	if v.Form.Values.Has(q.Name) {
		return v.Form.Values.Get(q.Name)
	}
	return q.Value
}

// Chosen reports whether an option was, or is known.
func (v formView) Chosen(q ask, o option) bool {
	if v.Form.Values.Has(q.Name) || q.Kind == "check" && v.Form.Values != nil { // an empty box sends nothing
		return slices.Contains(v.Form.Values[q.Name], o.Value)
	}
	return o.Value != "" && q.Value == o.Value
}

// Kept reports whether a file for a question is here already.
func (v formView) Kept(q ask) bool { return typed{papers: v.Form.papers}.has(q.Paper) }

// askView is one question on its form.
type askView struct {
	View formView
	Ask  ask
}

// Asked is a question, for its template.
func (v formView) Asked(q ask) askView { return askView{v, q} }

// askRow are questions that stand side by side, or one below the other.
type askRow struct {
	Row  bool
	Last bool // of those with questions side by side
	Asks []ask
}

// Rows parts the questions: three of a row each stand side by side.
func (v formView) Rows() (all []askRow) {
	for _, q := range v.Asks {
		if n := len(all); n == 0 || !q.Row || !all[n-1].Row || len(all[n-1].Asks) == 3 {
			all = append(all, askRow{Row: q.Row})
		}
		all[len(all)-1].Asks = append(all[len(all)-1].Asks, q)
	}
	for i := range slices.Backward(all) {
		if all[i].Row {
			all[i].Last = true
			break
		}
	}
	return all
}

// Says is what is wrong with an answer.
func (v formView) Says(name string) string { return v.Wrong[name] }
