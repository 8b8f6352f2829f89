package toys

import (
	"maps"

	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/raft"
)

// State is what a server holds in memory. Tests compare it with what a page shows.
type State struct {
	Term   uint64            `json:"term"`
	Leads  bool              `json:"leads"`
	Commit uint64            `json:"commit"`
	First  uint64            `json:"first"` // index of the first entry in Log
	Log    []uint64          `json:"log"`   // the entries' terms
	Store  map[string]string `json:"store"`
	// Note is the state of a server without terms, as its notes say it: "holder C1".
	Note string `json:"note"`
}

// StateOf returns the state of a running server that New has made.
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
