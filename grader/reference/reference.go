package reference

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/internal/protocol/request"
	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/labs/kit/wire"
	"github.com/raftlab/raftlab/raft"
)

// Options configure the servers.
type Options struct {
	// Config applies to every server, except for ID and Seed. Server n has the ID n+1.
	// If Members has no voters, all servers are voters.
	Config raft.Config
	// OneWay sends all messages as one-way messages. Otherwise requests are calls, as in
	// the lab, so the network never delivers a reply twice or to a restarted server.
	OneWay bool
	// Service creates the service that runs on a node. It may be nil. The server then
	// takes a snapshot only if a request asks for it.
	Service func(node int) Service
}

// Service is a replicated service. It applies committed commands to its state.
type Service interface {
	Apply(index uint64, command []byte)
	// Snapshot returns the state. The caller may keep the bytes.
	Snapshot() []byte
	// Restore replaces the state by an earlier result of Snapshot.
	Restore(snapshot []byte)
}

// Lab returns a configuration that satisfies the lab's rules. The first command has index
// 1, so new leaders append no entry. Leaders send at most ten heartbeats per second. There
// is one AppendEntries in flight at a time, so that concurrent commands share a message.
func Lab() raft.Config {
	return raft.Config{
		ElectionTimeoutMin:    300 * time.Millisecond,
		ElectionTimeoutMax:    600 * time.Millisecond,
		HeartbeatInterval:     100 * time.Millisecond,
		MaxInflight:           1,
		MaxUncommittedEntries: 1 << 20,
		Off:                   raft.Features{NoOp: true},
	}
}

// New returns a factory for servers with these options.
func New(o Options) sim.Factory {
	return func(node, incarnation int, seed uint64) sim.Server {
		cfg := o.Config
		cfg.ID = raft.ID(node + 1)
		cfg.Seed = seed
		s := &server{cfg: cfg, oneWay: o.OneWay}
		if o.Service != nil {
			s.service = o.Service(node)
		}
		return s
	}
}

type server struct {
	cfg    raft.Config
	core   *raft.Server
	oneWay bool

	service       Service // nil if none
	snapshotEvery uint64
	compacted     bool // the service took a snapshot in this step

	lastCall     uint64 // number of the last call sent
	lastReadID   uint64
	reads        map[uint64]uint64 // read number in core -> request ID
	incoming     raft.Message      // the received message, reused
	incomingCall uint64            // the call that is being answered, or 0

	// While paused, nobody reads the apply channel, and held collects its contents.
	applyPaused    bool
	pendingApplies []sim.Effect
	applied        uint64 // last index passed to the service

	reportedStatus  raft.Status // the last reported status
	reportedApplied uint64      // the value of applied at that time
	arena           []byte      // buffer for encoded messages, which the simulation keeps
}

func (s *server) Close() {}

// Step passes the event to the Raft server and returns its effects.
func (s *server) Step(now sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	t := time.Duration(now)
	s.incomingCall = 0
	var respond *sim.Effect
	switch ev.Kind {
	case sim.Boot:
		if err := s.boot(t, ev.Boot); err != nil {
			return append(fx, sim.Effect{Kind: sim.Fault, Text: sim.FaultPanic, Data: []byte(err.Error())}), sim.Never
		}
		fx = s.reportBootLog(fx)
	case sim.Tick:
		s.core.Tick(t)
	case sim.Receive:
		if ev.Msg.Kind == sim.MsgCall {
			s.incomingCall = ev.Msg.Call
		}
		err := raft.DecodeMessage(ev.Msg.Body, &s.incoming)
		if err == nil {
			err = s.core.Step(t, &s.incoming)
		}
		if err != nil {
			fx = append(fx, sim.Effect{Kind: sim.Note, Text: "bad message", Data: []byte(err.Error())})
		}
	case sim.CallFailed:
		// Raft resends what was lost after its own timeouts.
	case sim.RequestOp:
		fx, respond = s.handleRequest(t, ev.Req, fx)
	}
	fx = s.translateEffects(fx, respond)
	return fx, sim.Time(s.core.Deadline())
}

func (s *server) boot(now time.Duration, b *sim.BootInfo) error {
	if len(s.cfg.Members.Voters) == 0 {
		for n := range b.Servers {
			s.cfg.Members.Voters = append(s.cfg.Members.Voters[:n:n], raft.ID(n+1))
		}
	}
	config, _ := b.Config.(wire.ServerConfig)
	s.snapshotEvery = uint64(config.SnapshotEvery)
	s.reads = map[uint64]uint64{}
	disk, err := raft.ReadDisk(b.Disk.State, b.Disk.Snapshot, b.Disk.WAL)
	if err != nil {
		return err
	}
	s.core, err = raft.New(s.cfg, disk, now)
	if err != nil {
		return err
	}
	s.applied = s.core.Status().Applied
	if s.service != nil && s.applied > 0 {
		s.service.Restore(disk.Snapshot.Data)
	}
	return nil
}

// handleRequest carries out an operation. It returns the answer, or nil if a later effect
// contains it.
func (s *server) handleRequest(now time.Duration, r *sim.Request, fx []sim.Effect) ([]sim.Effect, *sim.Effect) {
	answer := &sim.Effect{Kind: sim.Respond, ID: r.ID}
	var err error
	switch request.Op(r.Op) {
	case request.Start:
		answer.Index, answer.Term, err = s.core.Propose(now, r.Data)
	case request.Snapshot:
		err = s.core.Compact(r.Index, r.Data)
	case request.Pause:
		s.applyPaused = true
	case request.Resume:
		s.applyPaused = false
		for i := range s.pendingApplies {
			fx = s.apply(fx, s.pendingApplies[i])
		}
		s.pendingApplies = nil
	case request.Dump:
		answer.Data = fmt.Appendf(nil, "%+v", s.core.Status())
	case "read":
		s.lastReadID++
		if err = s.core.ReadIndex(now, s.lastReadID); err == nil {
			s.reads[s.lastReadID] = r.ID
			return fx, nil
		}
	case "transfer":
		err = s.core.TransferLeadership(now, raft.ID(r.Index+1))
	case "members":
		var voters, learners []raft.ID
		voters, learners, err = parseMembers(string(r.Data))
		if err == nil {
			err = s.core.ChangeMembership(now, voters, learners)
		}
	case request.Kill, request.BeginHolds, request.EndHolds: // the core has no goroutines to stop
		fallthrough
	default:
		err = fmt.Errorf("reference: unknown request %q", r.Op)
	}
	answer.Flag = err == nil
	if err != nil {
		answer.Data = []byte(err.Error())
	}
	return fx, answer
}

// parseMembers reads "0,1,2" or, with learners, "0,1,2;3,4".
func parseMembers(text string) (voters, learners []raft.ID, err error) {
	v, l, _ := strings.Cut(text, ";")
	lists := []*[]raft.ID{&voters, &learners}
	for i, part := range []string{v, l} {
		for _, word := range strings.FieldsFunc(part, func(r rune) bool { return r == ',' || r == ' ' }) {
			n, err := strconv.ParseUint(word, 10, 16)
			if err != nil {
				return nil, nil, fmt.Errorf("reference: %q is not a server number: write members like 0,1,2;3", word)
			}
			*lists[i] = append(*lists[i], raft.ID(n+1))
		}
	}
	return voters, learners, nil
}

// translateEffects translates the effects of the Raft server, in order.
func (s *server) translateEffects(fx []sim.Effect, respond *sim.Effect) []sim.Effect {
	for {
		out := s.core.Effects()
		fx = s.persist(fx, out)
		fx = s.reportStatus(fx)
		if respond != nil {
			fx = append(fx, *respond)
			respond = nil
		}
		for i := range out.Messages {
			fx = s.send(fx, &out.Messages[i])
		}
		if out.Restore {
			fx = s.applyOrQueue(fx, sim.Effect{Kind: sim.ApplySnapshot,
				Index: out.Snapshot.Index, Term: out.Snapshot.Term, Data: out.Snapshot.Data})
		}
		for i := range out.Apply {
			e := &out.Apply[i]
			if e.Kind == raft.Command {
				fx = s.applyOrQueue(fx, sim.Effect{Kind: sim.Apply, Index: e.Index, Term: e.Term, Data: e.Data})
			}
		}
		for _, r := range out.Reads {
			fx = append(fx, sim.Effect{Kind: sim.Respond, ID: s.reads[r.ID], Index: r.Index, Flag: r.OK})
			delete(s.reads, r.ID)
		}
		if !s.compacted {
			return s.reportStatus(fx)
		}
		s.compacted = false
	}
}

func (s *server) persist(fx []sim.Effect, out *raft.Effects) []sim.Effect {
	if !out.Durable() {
		return fx
	}
	if out.Snapshot == nil {
		from := len(s.reserveArena())
		s.arena = raft.AppendRecord(s.arena, out)
		fx = append(fx, sim.Effect{Kind: sim.WriteAhead, Data: s.sliceArena(from)})
		if len(out.Append) == 0 {
			return fx
		}
		return s.reportLogWrite(fx, out.Append[0].Index, out.Append)
	}
	from := len(s.reserveArena())
	s.arena = raft.AppendImage(s.arena, out)
	fx = append(fx, sim.Effect{Kind: sim.Save, Data: s.sliceArena(from), More: out.Snapshot.Data})
	fx = append(fx, sim.Effect{Kind: sim.LogCompact, Index: out.Snapshot.Index, Term: out.Snapshot.Term})
	return s.reportLogWrite(fx, out.Snapshot.Index+1, out.Append)
}

func (s *server) reportLogWrite(fx []sim.Effect, index uint64, entries []raft.Entry) []sim.Effect {
	shown := make([]sim.LogEntry, len(entries))
	for i, e := range entries {
		shown[i] = sim.LogEntry{Term: e.Term, Data: e.Data}
	}
	return append(fx, sim.Effect{Kind: sim.LogWrite, Index: index, Entries: shown})
}

// reportBootLog reports the log that a server boots with.
func (s *server) reportBootLog(fx []sim.Effect) []sim.Effect {
	st := s.core.Status()
	if st.Applied > 0 {
		fx = append(fx, sim.Effect{Kind: sim.LogCompact, Index: st.Applied, Term: s.core.Snapshot().Term})
	}
	if st.Last >= st.First {
		fx = s.reportLogWrite(fx, st.First, s.core.Entries(st.First, st.Last))
	}
	return fx
}

var roles = [...]sim.Role{raft.Follower: sim.Follower, raft.PreCandidate: sim.PreCandidate,
	raft.Candidate: sim.Candidate, raft.Leader: sim.Leader}

func (s *server) reportStatus(fx []sim.Effect) []sim.Effect {
	st := s.core.Status()
	if st == s.reportedStatus && s.applied == s.reportedApplied {
		return fx
	}
	s.reportedStatus, s.reportedApplied = st, s.applied
	role := roles[st.Role]
	if role == sim.Follower && !st.Voter {
		role = sim.Learner
	}
	return append(fx, sim.Effect{Kind: sim.Observe, Status: sim.Status{
		Term: st.Term, Role: role, Full: true, Vote: int(st.Vote) - 1, Lead: int(st.Lead) - 1,
		Commit: st.Commit, Applied: s.applied, First: st.First, Last: st.Last, Deadline: sim.Time(st.Deadline)}})
}

func (s *server) send(fx []sim.Effect, m *raft.Message) []sim.Effect {
	from := len(s.reserveArena())
	s.arena = raft.AppendMessage(s.arena, m)
	msg := sim.Message{Kind: sim.MsgOneWay, Method: m.Kind.String(), Body: s.sliceArena(from)}
	switch {
	case s.oneWay || m.Kind == raft.TimeoutNow:
	case m.Kind.IsReply():
		msg.Kind = sim.MsgReply
		msg.Call = s.incomingCall
	default:
		s.lastCall++
		msg.Kind = sim.MsgCall
		msg.Call = s.lastCall
	}
	return append(fx, sim.Effect{Kind: sim.Send, To: int(m.To) - 1, Msg: msg})
}

// applyOrQueue passes a command or snapshot to the service, or holds it while the apply
// channel is paused.
func (s *server) applyOrQueue(fx []sim.Effect, e sim.Effect) []sim.Effect {
	if s.applyPaused {
		s.pendingApplies = append(s.pendingApplies, e)
		return fx
	}
	return s.apply(fx, e)
}

func (s *server) apply(fx []sim.Effect, e sim.Effect) []sim.Effect {
	s.applied = e.Index
	if s.service != nil {
		if e.Kind == sim.Apply {
			s.service.Apply(e.Index, e.Data)
			if s.snapshotEvery > 0 && e.Index%s.snapshotEvery == 0 {
				s.compacted = s.core.Compact(e.Index, s.service.Snapshot()) == nil
			}
		} else {
			s.service.Restore(e.Data)
		}
	}
	return append(fx, e)
}

// reserveArena returns the arena, with room for at least a typical message. Never modify its
// existing contents, which are in use.
func (s *server) reserveArena() []byte {
	const usual, size = 128, 16 << 10
	if cap(s.arena)-len(s.arena) < usual {
		s.arena = make([]byte, 0, size)
	}
	return s.arena
}

// sliceArena returns the part of the arena after from. If append has moved the arena to a larger
// array, the offset is still valid.
func (s *server) sliceArena(from int) []byte {
	return s.arena[from:len(s.arena):len(s.arena)]
}
