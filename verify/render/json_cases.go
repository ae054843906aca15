package render

import (
	"strings"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// Case is the JSON form of a case. Times are RFC 3339.
type Case struct {
	Case       string     `json:"case" doc:"leaf hash of the record that opened it"`
	Kind       string     `json:"kind" enum:"campaign|correction|dispute|order|recall|return|warranty"`
	State      string     `json:"state" doc:"docs/reference/case-rules.md lists the states of each kind; if the case is unclear, the state after the latest visible record"`
	Words      string     `json:"words" doc:"description of the state"`
	Open       bool       `json:"open" doc:"further steps are possible"`
	Unclear    bool       `json:"unclear,omitempty" doc:"withheld records may belong to the case, so its state and deadlines may differ"`
	Index      uint64     `json:"index" doc:"log index of the record that opened it"`
	Opened     string     `json:"opened" doc:"its log time"`
	By         string     `json:"by"`
	Actor      string     `json:"actor,omitempty"`
	For        string     `json:"for,omitempty" doc:"self, owner, buyer or fleet"`
	Claim      *Claim     `json:"claim,omitempty" doc:"the change that a correction requests"`
	Says       string     `json:"says,omitempty" doc:"the allegation in a dispute"`
	Arbitrator string     `json:"arbitrator,omitempty"`
	Targets    []string   `json:"targets" doc:"leaf hashes of the records that a correction or dispute concerns"`
	Campaign   string     `json:"campaign,omitempty" doc:"campaign number of a recall"`
	Vehicle    string     `json:"vehicle,omitempty" doc:"VIN, in a list of cases about many vehicles"`
	About      string     `json:"about,omitempty" doc:"id of the claim that an order is for, or of the order whose part is returned"`
	Replaced   string     `json:"replaced,omitempty" doc:"ID of the amended claim that replaces this one; decisions on this one still apply"`
	Missing    []string   `json:"missing,omitempty" doc:"kinds of attachment that a warranty claim lacks"`
	Done       []string   `json:"done,omitempty" doc:"progress reports of an order, oldest first"`
	Answered   []string   `json:"answered,omitempty" doc:"who answered a dispute"`
	Decisions  []Decision `json:"decisions,omitempty"`
	Clocks     []Clock    `json:"clocks,omitempty" doc:"deadlines and windows"`
	Lost       int        `json:"lost,omitempty" doc:"disputes about this vehicle that its opener withdrew or lost"`
}

// Claim is the change that a correction requests. Unchanged fields are omitted.
type Claim struct {
	Field     string `json:"field"`
	Reason    string `json:"reason"`
	Value     *int64 `json:"value,omitempty"`
	Unit      string `json:"unit,omitempty"`
	EventTime string `json:"event_time,omitempty"`
}

// Decision is a decision in a case.
type Decision struct {
	Record   string            `json:"record" doc:"leaf hash"`
	Index    uint64            `json:"index"`
	Time     string            `json:"time" doc:"log time"`
	By       string            `json:"by"`
	Actor    string            `json:"actor,omitempty"`
	Outcome  string            `json:"outcome,omitempty"`
	Findings map[string]string `json:"findings,omitempty" doc:"by leaf hash of the target: actual, not_actual or undetermined"`
}

// Clock is a deadline or a window of a case.
type Clock struct {
	Name     string `json:"name"`
	Window   bool   `json:"window,omitempty" doc:"a right expires with a window; a missed deadline is only reported"`
	Set      string `json:"set"`
	Target   string `json:"target" doc:"the last moment that is on time"`
	Breach   string `json:"breach,omitempty" doc:"the last moment before the breach"`
	Stands   string `json:"stands_since,omitempty" doc:"start of the pause, if the case is suspended"`
	Met      string `json:"met,omitempty" doc:"when the awaited step was taken"`
	Ended    string `json:"ended,omitempty" doc:"when the case continued or was withdrawn without the awaited step"`
	Overdue  string `json:"overdue_since,omitempty" doc:"when the awaited step became overdue"`
	Breached bool   `json:"breached,omitempty"`
	Over     bool   `json:"over,omitempty" doc:"the window has closed"`
	Rules    int64  `json:"rules" doc:"version of the rules that set the deadline"`
}

func caseOf(s *cases.Status) Case {
	c := Case{
		Case: s.Case, Kind: s.Kind, State: s.State, Words: s.Words, Open: s.Open, Unclear: s.Unclear, Index: s.Index, Opened: instant(s.Opened),
		By: s.By.Member, Actor: s.By.Actor, For: s.For, Says: s.Says, Arbitrator: s.Arbitrator, Targets: append([]string{}, s.Targets...), Lost: s.Lost,
		Campaign: strings.TrimPrefix(s.Campaign, "campaign/"), About: s.About, Replaced: s.Replaced, Missing: s.Missing, Done: s.Done,
	}
	if l := s.Claim; l != nil {
		c.Claim = &Claim{l.Field, l.Reason, l.Value, l.Unit, l.EventTime}
	}
	for _, p := range s.Answered {
		c.Answered = append(c.Answered, p.Member)
	}
	for _, d := range s.Decisions {
		c.Decisions = append(c.Decisions, Decision{d.Hash, d.Index, instant(d.Time), d.By.Member, d.By.Actor, d.Outcome, d.Finding})
	}
	for _, t := range s.Clocks {
		c.Clocks = append(c.Clocks, Clock{t.Name, t.Window, instant(t.Set), instant(t.Target), instant(t.Breach), instant(t.Paused), instant(t.Met), instant(t.Ended),
			instant(t.Overdue), t.Breached, t.Over, t.Rules})
	}
	return c
}

// instant formats Unix milliseconds. It returns "" for 0.
func instant(ms int64) string {
	if ms == 0 {
		return ""
	}
	return verify.FormatLogTime(ms)
}
