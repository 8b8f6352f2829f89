package check

import (
	"strings"
	"testing"

	"github.com/raftlab/raftlab/internal/sim"
)

// Server 1 has claimed term 1, and then Start returns that term on server 0.
func TestALeaderIsRightToAcceptACommand(t *testing.T) {
	for leads, want := range map[bool]string{true: "term 2", false: "isLeader = false"} {
		var got *Violation
		c := New(3, Settings{}, func(v *Violation) { got = v })
		c.servers[0] = server{term: 2, leader: leads, observed: true}
		c.leaders[1] = 1

		c.recordStartCall(&sim.Record{ID: 1})
		c.checkStartResult(&sim.Record{ID: 1, Flag: true, Index: 1, Term: 1}, &c.servers[0])
		if got == nil || got.Expected.En != want || strings.Contains(got.Message.En, "the leader of") {
			t.Errorf("leads = %t: got %+v, want a violation that expects %s", leads, got, want)
		}
	}
}

func TestStartIsBlamedOnlyForItsWrongResult(t *testing.T) {
	for _, c := range []struct {
		index, term int64
		want        string
	}{
		{0, 1, "index 0, but the log's first index is 1"},
		{1, 0, "term 0, but a leader's term is at least 1"},
		{-1, -1, "index -1 and term -1, but both start at 1"},
	} {
		if got := describeTooSmall(c.index, c.term, c.term >= 1).En; got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
