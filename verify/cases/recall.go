package cases

import (
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
)

// campaign handles a manufacturer's recall campaign, in the campaign's own history. Each affected vehicle has a
// separate recall case.
var campaign = &Case{
	Name: "campaign", In: "campaign",
	Steps: []Step{
		{On: rectype.RecallPublished, Who: "MFR", To: "published"},
		{From: "published", On: rectype.RecallClosed, Who: "opener", To: "closed"},
	},
	Clocks: []Clock{{Name: "affects", In: "published", Working: true}},
	States: map[string]string{"published": "published", "closed": "closed; vehicles that are open stay open"},
	Closed: []string{"closed"},
	settle: func(m *move) error {
		if m.opening {
			m.c.Affected = m.r.Body.Get("affected").Int
		}
		return nil
	},
}

// recall tracks the progress of a recall campaign for one vehicle. The case has the same ID as the campaign.
// However, the prev field of each record refers to the previous record for the same vehicle.
var recall = &Case{
	Name: "recall", In: "vehicle", Under: "campaign",
	Steps: []Step{
		{On: rectype.RecallAffects, Who: "maker", Needs: "campaign", To: "open"},
		{From: "open|notified|remedied", On: rectype.RecallAffects, Who: "maker", To: "open"},
		{From: "open|notified", On: rectype.RecallNotified, Who: "maker|DLR", To: "notified"},
		{From: "open|notified", On: rectype.RecallRemedied, Who: "DLR", To: "remedied"},
		{From: "open|notified", On: rectype.RecallLifted, Who: "maker:support", To: "lifted"},
	},
	Clocks: []Clock{{Name: "notify", In: "open", Working: true}},
	States: map[string]string{
		"open":     "open, the owner is not told",
		"notified": "open, the owner is told",
		"remedied": "carried out",
		"lifted":   "lifted",
	},
	Closed: []string{"lifted"},
	Rest:   []string{"remedied"},
	settle: settleRecall,
}

// settleRecall counts the vehicles added to the campaign. The campaign's deadline is met once all have been added.
func settleRecall(m *move) error {
	if !m.opening {
		return nil
	}
	m.c.Campaign = m.r.Subject("campaign")
	c := m.s.Case(m.c.Campaign, m.c.ID)
	if c == nil {
		return nil
	}
	c.Named++
	if t := c.clock("affects"); t != nil && t.Met == 0 && c.Named >= c.Affected {
		t.Met = m.f.Time
	}
	m.also = append(m.also, c)
	return nil
}

func needCampaign(m *move, _ string) error {
	subject := m.r.Subject("campaign")
	c := m.s.Case(subject, m.c.ID)
	switch {
	case c == nil && m.f.Find(subject, m.c.ID).Hidden:
		m.f.doubt("the campaign's history is not in this file")
		return nil
	case c == nil:
		return fault.New("case_unknown", "body.case", m.c.ID+" published no recall in "+subject).
			WithHint("use the leaf hash of the recall.published record")
	case c.Opener.Member != m.f.Author.Member:
		return fault.New("case_author", "author", "that recall is by "+c.Opener.Member)
	case c.State != "published":
		return fault.New("case_state", "type", "the recall is closed and accepts no more vehicles").WithHint("publish a new recall")
	}
	return nil
}

// OpenRecalls returns the campaign/... subjects of a vehicle's open recalls, based on the records shown.
func OpenRecalls(all []Status) (campaigns []string) {
	for i := range all {
		if s := &all[i]; s.Kind == recall.Name && among("open|notified", s.State) {
			campaigns = append(campaigns, s.Campaign)
		}
	}
	return campaigns
}
