package timeline

import "github.com/raftlab/raftlab/grader/sim"

// Parts is a set of the parts of Raft, in the order in which students write them.
type Parts uint8

const (
	Elections Parts = 1 << iota
	Voting
	Commands
	Persistence
	Compaction
)

// Seen returns the parts of Raft that the run shows at work.
func (tl *Timeline) Seen() (seen Parts) {
	if tl.dropped > 0 {
		seen = Elections | Voting | Commands
	}
	see := func(p Parts, shown bool) {
		if shown {
			seen |= p
		}
	}
	for i := range tl.events {
		switch e := &tl.events[i]; {
		case e.isCall() && e.node < tl.servers:
			see(Elections, true)
		case e.kind == sim.RecRespond:
			see(Commands, e.leads)
		default:
			see(Voting, e.showsLeader())
		}
	}
	see(Persistence, tl.savedState)
	see(Compaction, tl.savedSnapshot)
	return seen
}
