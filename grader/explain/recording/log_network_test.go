package recording

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftlab/raftlab/internal/sim"
)

// cuts returns the records that cut links such as "0>1" and "0-3", of which the second has both directions. A leading
// "+" restores the link.
func cuts(links string) (records []sim.Record) {
	for link := range strings.FieldsSeq(links) {
		kind := sim.RecCut
		if link[0] == '+' {
			kind, link = sim.RecHeal, link[1:]
		}
		a, b := int(link[0]-'0'), int(link[2]-'0')
		records = append(records, sim.Record{Kind: kind, Node: a, Peer: b})
		if link[1] == '-' {
			records = append(records, sim.Record{Kind: kind, Node: b, Peer: a})
		}
	}
	return records
}

func texts(entries []entry) (list []string) {
	for _, e := range entries {
		list = append(list, e.Text.En)
	}
	return list
}

func TestAnActionOnTheNetworkHasOneRow(t *testing.T) {
	setLink := func(from, to int, l sim.Link) sim.Record {
		return sim.Record{Kind: sim.RecLink, Node: from, Peer: to, Data: []byte(l.String())}
	}
	for want, records := range map[string][]sim.Record{
		"partition: S0 S2 | S1":                          cuts("0-1 1-2"),
		"partition: S0 | S1 | S2":                        cuts("0-1 1-2 0-2"),
		"links cut: S0↔S1":                               cuts("0-1"), // S2 still reaches both
		"links cut: S1→S0 S1→S2":                         cuts("1>0 1>2"),
		"partition: S0 | S1 S2; C0 C1 can reach only S0": cuts("0-1 0-2 3-1 3-2 4-1 4-2 3-4"),
		"C1 can reach no server":                         cuts("4-0 4-1 4-2"),
		"links cut: S2→C0":                               cuts("2>3"),
		"":                                               cuts("0-1 +0-1"),

		"network: delays up to 26 ms, some up to 2200 ms, 10% lost": {setLink(-1, -1, sim.LongReordering)},
		"network S0→* *→S0: delays up to 1 ms":                      {setLink(0, -1, sim.Reliable), setLink(-1, 0, sim.Reliable)},
		"network: all messages are lost":                            {setLink(0, 1, sim.Reliable), setLink(-1, -1, sim.Link{Loss: 1})},
		"network S0→S1: some messages are held back":                {{Kind: sim.RecArm, Node: 0, Peer: 1}},
	} {
		c := newCollector(3, 2, nil)
		for _, r := range records {
			c.watch(&r)
		}
		c.finish()
		if diff := cmp.Diff(want, strings.Join(texts(c.entries), "\n")); diff != "" {
			t.Errorf("(-want +got):\n%s", diff)
		}
	}
}

// If two states of the network had the same description, one of them would be wrong.
func TestDifferentCutsHaveDifferentDescriptions(t *testing.T) {
	const servers, nodes = 3, 5
	random := rand.New(rand.NewPCG(1, 0))
	states := map[string][nodes][nodes]bool{}
	for range 5000 {
		n := newNetwork(servers, nodes)
		var state [nodes][nodes]bool
		for range random.IntN(8) {
			a, b := random.IntN(nodes), random.IntN(servers)
			isBothWays := random.IntN(4) > 0
			if a != b {
				state[a][b], state[b][a] = true, state[b][a] || isBothWays
				n.isCut[a][b], n.isCut[b][a] = state[a][b], state[b][a]
			}
		}

		text := n.describeCuts().En
		if other, ok := states[text]; ok && other != state {
			t.Fatalf("%q describes both %v and %v", text, state, other)
		}
		states[text] = state
	}
}
