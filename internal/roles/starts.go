package roles

import (
	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/protocol/schema"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A Start describes one call of Raft's Start method.
type Start struct {
	Server, Called, Returned int   // Called and Returned are positions in the execution trace
	Command                  int64 // encoded by CommandNumber
	Index, Term              int64 // the results, if the command was accepted
	Repeated                 bool  // a leader had accepted the command before

	key schema.Command
}

// Starts collects the calls of Raft's Start method in a run. A command appears as a schema.Command in messages, but as
// a number in a server's traced variables. Each collected call stores both forms, so one form can be looked up from
// the other.
type Starts struct {
	All []*Start

	byID     map[uint64]*Start         // by request ID
	accepted map[schema.Command]*Start // the latest call that accepted each command
}

// NewStarts returns an empty Starts.
func NewStarts() *Starts {
	return &Starts{byID: map[uint64]*Start{}, accepted: map[schema.Command]*Start{}}
}

// Watch processes the next simulator event, which has the index `at` in the execution trace. If the event shows that a
// call of Start returned and accepted its command, Watch returns that call. Otherwise it returns nil.
func (all *Starts) Watch(rec *sim.Record, at int) *Start {
	if rec.Kind == sim.RecRequest && request.Start.Is(rec.Name) {
		all.byID[rec.ID] = &Start{
			Server: rec.Node, Called: at, Command: CommandNumber(rec.Data), key: schema.CommandOf(rec.Data),
		}
		all.All = append(all.All, all.byID[rec.ID])
	}

	s := all.byID[rec.ID]
	if rec.Kind != sim.RecRespond || s == nil {
		return nil
	}
	s.Returned = at
	if !rec.Flag {
		return nil // isLeader was false
	}

	s.Index = int64(rec.Index)
	s.Term = int64(rec.Term)
	s.Repeated = all.accepted[s.key] != nil
	all.accepted[s.key] = s
	return s
}

// AnyAccepted reports whether a leader has accepted a command.
func (all *Starts) AnyAccepted() bool { return len(all.accepted) > 0 }

// CommandNumber converts an encoded command to the number that represents it in an execution trace: the value of an
// int, the checksum of a string, or 0 for other types.
func CommandNumber(data []byte) int64 {
	switch v, _ := wire.ParseCommand(data); v := v.(type) {
	case int:
		return int64(v)
	case string:
		return exectrace.Checksum([]byte(v))
	}
	return 0
}
