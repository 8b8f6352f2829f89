package diagnosis

import (
	"strings"

	"github.com/raftlab/raftlab/grader/internal/observer"
	"github.com/raftlab/raftlab/grader/internal/payload"
	"github.com/raftlab/raftlab/grader/internal/tape"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A call is one delivery of a request, with its reply.
type call struct {
	from, to       int
	method         string // without the type
	request, reply *observer.Fields
	// The positions at which the request left and arrived, and those at which the reply did; 0 before that.
	sent, arrived, answered, returned int
}

func (c *call) term() int64 { return c.request.Term.Value }

// readable reports whether the request and the reply are the paper's.
func (c *call) readable() bool { return c.request.Known() && c.reply.Known() }

// located reports whether the request names an entry by its index and its term.
func (c *call) located() bool { return c.request.Index.Name != "" && c.request.LogTerm.Name != "" }

func (c *call) accepted() bool {
	return c.reply.Yes.Value != 0 || c.reply.Snapshot && c.reply.Yes.Name == "" && c.reply.Term.Value <= c.term()
}

// calls follows the messages of a run, by their IDs.
type calls struct {
	sent     map[uint64]*call
	handling map[uint64][]*call
}

func newCalls() *calls { return &calls{map[uint64]*call{}, map[uint64][]*call{}} }

// watch returns the call that a record belongs to, or nil.
func (all *calls) watch(rec *sim.Record, at int) *call {
	switch {
	case rec.Kind == sim.RecSend && sim.MsgKind(rec.Term) != sim.MsgReply:
		_, method, _ := strings.Cut(rec.Name, ".")
		request := observer.ReadFields(rec.Name, rec.Data, false)
		all.sent[rec.ID] = &call{from: rec.Node, to: rec.Peer, method: method, request: request, sent: at}
		return all.sent[rec.ID]
	case rec.Kind == sim.RecSend && len(all.handling[rec.Call]) > 0:
		c := all.handling[rec.Call][0]
		if all.handling[rec.Call] = all.handling[rec.Call][1:]; len(all.handling[rec.Call]) > 0 {
			all.handling[rec.Call][0].arrived = c.arrived // this may be the reply to the copy
		}
		c.reply, c.answered, all.sent[rec.ID] = observer.ReadFields(rec.Name, rec.Data, true), at, c
		return c
	case rec.Kind == sim.RecReceive && all.sent[rec.ID] != nil:
		c := *all.sent[rec.ID]
		if c.reply != nil {
			c.returned = at
		} else {
			c.arrived, all.handling[rec.ID] = at, append(all.handling[rec.ID], &c)
		}
		return &c
	}
	return nil
}

// A start is a call of Start.
type start struct {
	server, called, returned int
	command                  int64 // see commandNumber
	key                      payload.Command
	index, term              int64
	repeated                 bool // a leader had accepted the command before
}

// starts follows the calls of Start.
type starts struct {
	all      []*start
	byID     map[uint64]*start
	accepted map[payload.Command]*start
}

func newStarts() *starts {
	return &starts{byID: map[uint64]*start{}, accepted: map[payload.Command]*start{}}
}

// watch returns the call whose command a record accepts, or nil.
func (all *starts) watch(rec *sim.Record, at int) *start {
	if rec.Kind == sim.RecRequest && rec.Name == "start" {
		all.byID[rec.ID] = &start{server: rec.Node, called: at, command: commandNumber(rec.Data), key: observer.Command(rec.Data)}
		all.all = append(all.all, all.byID[rec.ID])
	}
	s := all.byID[rec.ID]
	if rec.Kind != sim.RecRespond || s == nil {
		return nil
	}
	if s.returned = at; !rec.Flag {
		return nil
	}
	s.index, s.term, s.repeated = int64(rec.Index), int64(rec.Term), all.accepted[s.key] != nil
	all.accepted[s.key] = s
	return s
}

// commandNumber returns a command as a tape.Variable has it.
func commandNumber(data []byte) int64 {
	switch v, _ := wire.ParseCommand(data); v := v.(type) {
	case int:
		return int64(v)
	case string:
		return tape.Checksum([]byte(v))
	}
	return 0
}
