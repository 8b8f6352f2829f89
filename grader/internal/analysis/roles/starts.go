package roles

import (
	"github.com/raftlab/raftlab/grader/internal/analysis/exectrace"
	"github.com/raftlab/raftlab/grader/internal/protocol/request"
	"github.com/raftlab/raftlab/grader/internal/protocol/schema"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A Start is a call of Start.
type Start struct {
	Server, Called, Returned int
	Command                  int64 // see CommandNumber
	Index, Term              int64
	Repeated                 bool // a leader had accepted the command before

	key schema.Command
}

// Starts follows the calls of Start in a run, by which a command can be found among the variables.
type Starts struct {
	All []*Start

	byID     map[uint64]*Start
	accepted map[schema.Command]*Start
}

// NewStarts returns an empty Starts.
func NewStarts() *Starts {
	return &Starts{byID: map[uint64]*Start{}, accepted: map[schema.Command]*Start{}}
}

// Watch takes the next record and its position. It returns the call whose command the record accepts, or nil.
func (all *Starts) Watch(rec *sim.Record, at int) *Start {
	if rec.Kind == sim.RecRequest && request.Start.Is(rec.Name) {
		all.byID[rec.ID] = &Start{Server: rec.Node, Called: at, Command: CommandNumber(rec.Data), key: schema.CommandOf(rec.Data)}
		all.All = append(all.All, all.byID[rec.ID])
	}
	s := all.byID[rec.ID]
	if rec.Kind != sim.RecRespond || s == nil {
		return nil
	}
	s.Returned = at
	if !rec.Flag {
		return nil
	}
	s.Index = int64(rec.Index)
	s.Term = int64(rec.Term)
	s.Repeated = all.accepted[s.key] != nil
	all.accepted[s.key] = s
	return s
}

// AnyAccepted reports whether a leader has accepted a command.
func (all *Starts) AnyAccepted() bool { return len(all.accepted) > 0 }

// CommandNumber returns the command in a record's data as a exectrace.Variable has it.
func CommandNumber(data []byte) int64 {
	switch v, _ := wire.ParseCommand(data); v := v.(type) {
	case int:
		return int64(v)
	case string:
		return exectrace.Checksum([]byte(v))
	}
	return 0
}
