package timeline

import "github.com/raftlab/raftlab/internal/sim"

// Parts is a bit set of Raft's features. It helps to tell how much of Raft an unfinished program implements.
type Parts uint8

// Raft's features, in the order in which students write them. Each comment names the event from which Timeline.Seen
// concludes that the feature exists.
const (
	Elections   Parts = 1 << iota // a server sent a request
	Voting                        // a server became leader
	Commands                      // Start accepted a command
	Persistence                   // a server saved its state
	Compaction                    // a server saved a snapshot
)

// Seen returns the features of Raft that the program used during the run.
func (tl *Timeline) Seen() (seen Parts) {
	if tl.dropped > 0 {
		// The oldest events were dropped to save memory. They may have included elections and commands, so assume that
		// they did.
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
