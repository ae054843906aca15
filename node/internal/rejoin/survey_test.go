package rejoin

import "testing"

func TestConfirmed(t *testing.T) {
	const c, s, l = Confirms, Silent, Lost
	for _, test := range []struct {
		name   string
		quorum int
		voters int // the rejoining node and the first peers
		peers  []Finding
		want   bool
	}{
		{"a single node", 1, 1, nil, false},
		{"two nodes", 2, 2, []Finding{c}, true},
		{"both of two are lost", 2, 2, []Finding{l}, false},
		{"three nodes need both peers", 3, 1, []Finding{c, s}, false},
		{"one of three has its data", 3, 3, []Finding{c, l}, true},
		{"two of three needs both peers", 2, 1, []Finding{c, s}, false},
		{"two of three has lost a quorum", 2, 3, []Finding{c, l}, false},
		{"four nodes", 3, 3, []Finding{c, c, c}, true},
		{"a peer is ahead", 3, 3, []Finding{c, c, Ahead}, false},
		{"a peer conflicts", 3, 3, []Finding{c, c, Conflicts}, false},
		{"two of four are lost", 3, 3, []Finding{c, l, c}, true},
		{"three of four are lost", 3, 3, []Finding{c, l, l}, false},
		{"a quorum outweighs a conflict", 4, 3, []Finding{c, c, c, c, Conflicts}, true},
		{"a non-voter is silent", 4, 3, []Finding{c, c, c, c, s}, true},
		{"a voter is silent", 4, 3, []Finding{s, c, c, c, c}, false},
	} {
		survey := Survey{Votes: true, Cosigners: len(test.peers) + 1, Quorum: test.quorum}
		for i, finding := range test.peers {
			survey.Peers = append(survey.Peers, Peer{Votes: i+1 < test.voters, Cosigns: true, Finding: finding})
		}
		if got := survey.Confirmed(); got != test.want {
			t.Errorf("%s: confirmed is %v", test.name, got)
		}
	}
}
