package timeline

import (
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

func TestManyLinksOfOneNodeAreCounted(t *testing.T) {
	for servers, want := range map[int]string{
		2:  "link cut: S0→C0, C0→S0, S1→C0, C0→S1",
		20: "link cut: S0→C0, and 39 more links of C0",
	} {
		var links []*event
		for s := range servers {
			links = append(links, &event{kind: sim.RecCut, node: s, peer: servers}, &event{kind: sim.RecCut, node: servers, peer: s})
		}
		if got := New(servers, 1).describeLinks(links).En; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
