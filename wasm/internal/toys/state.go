package toys

import (
	"maps"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/raft"
)

// State is a server's in-memory state. The website's tests compare it with the state on the screen.
type State struct {
	Term   uint64            `json:"term"`
	Leads  bool              `json:"leads"`
	Commit uint64            `json:"commit"`
	First  uint64            `json:"first"` // index of the first entry in Log
	Log    []uint64          `json:"log"`   // the entries' terms
	Store  map[string]string `json:"store"`
	// Note describes the state of a server that doesn't run Raft, such as "holder C1". It matches the server's last
	// sim.Note effect.
	Note string `json:"note"`
}

// StateOf returns the state of a running server. The server must come from the factory that [New] returns.
func StateOf(s sim.Server) State {
	switch s := s.(type) {
	case *replica:
		st := s.core.Status()
		out := State{Term: st.Term, Leads: st.Role == raft.Leader, Commit: st.Commit, First: st.First,
			Log: []uint64{}, Store: maps.Clone(s.service.values)}
		if st.Last >= st.First {
			for _, e := range s.core.Entries(st.First, st.Last) {
				out.Log = append(out.Log, e.Term)
			}
		}
		return out
	case *lockServer:
		return State{Note: "holder " + s.holder}
	case *vmftServer:
		return State{Note: s.role}
	case *decider:
		return State{Note: "decider " + s.winner}
	case *worker:
		return State{Note: "worker"}
	}
	return State{}
}
