package reference

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/internal/sim/request"
	"github.com/raftlab/raftlab/labs/kit/wire"
	"github.com/raftlab/raftlab/raft"
)

// Options configure the servers.
type Options struct {
	// Config applies to every server, except for ID and Seed. Server n has the ID n+1.
	// If Members has no voters, all servers are voters.
	Config raft.Config
	// OneWay sends all messages as one-way messages. By default, requests are RPCs as in the lab, so the network never
	// delivers a reply twice or to a restarted server.
	OneWay bool
	// Service creates the service that runs on a node. If Service is nil, a server takes snapshots only on a
	// "snapshot" request.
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

// Lab returns a configuration that meets the requirements of the Raft lab. The first command must get index 1, so new
// leaders append no no-op entry. Leaders send at most ten heartbeats per second. Only one AppendEntries is in flight
// to each follower, so that concurrent commands share a message. A snapshot is sent in one message.
func Lab() raft.Config {
	return raft.Config{
		ElectionTimeoutMin:    300 * time.Millisecond,
		ElectionTimeoutMax:    600 * time.Millisecond,
		HeartbeatInterval:     100 * time.Millisecond,
		MaxInflight:           1,
		MaxUncommittedEntries: 1 << 20,
		Off:                   raft.Features{NoOp: true, ChunkedInstall: true},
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

// A server adapts a raft.Server (the "core") to sim.Server. Many methods take a slice fx of effects, such as messages
// to send and disk writes. They append to it and return the extended slice.
type server struct {
	cfg    raft.Config
	core   *raft.Server
	oneWay bool

	service       Service // nil if Options.Service is nil
	snapshotEvery uint64  // take a snapshot at each log index that is a multiple of this number; 0 means never
	compacted     bool    // the service just took a snapshot, so the Raft core has more output

	lastCall     uint64 // ID of the last RPC that this server sent
	lastReadID   uint64
	reads        map[uint64]uint64 // maps the core's ID of each pending read to the simulator's request ID
	incoming     raft.Message      // reused for decoding each received message
	incomingCall uint64            // ID of the RPC request that is being handled, or 0

	// applyPaused simulates a service that does not read applyCh. Meanwhile, committed commands and snapshots queue up
	// in pendingApplies.
	applyPaused    bool
	pendingApplies []sim.Effect
	applied        uint64 // last index passed to the service

	// These fields hold the values that reportStatus last reported.
	reportedStatus  raft.Status
	reportedApplied uint64

	// arena is an append-only buffer for encoded messages and disk writes. The simulator keeps slices of it, so its
	// contents must never be overwritten.
	arena []byte
}

func (s *server) Close() {}

// Step passes the event to the Raft core. It returns the resulting effects and the time of the next timer.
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
		if ev.More && s.oneWay {
			// Batch this message with the next event, which returns the effects of both. RPCs can't be batched, because
			// s.incomingCall remembers only one request to reply to.
			return fx, sim.Time(s.core.Deadline())
		}
	case sim.CallFailed:
		// There is nothing to do, because the core retransmits lost messages on its own timers.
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

// handleRequest executes a request from a lab's test, such as "start". It returns fx with any new effects, and the
// answer to the request. For an accepted "read", the answer is nil: translateEffects answers later, when Raft
// completes the read.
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
	case request.Kill, request.BeginHolds, request.EndHolds: // unsupported, because the core has no goroutines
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

// translateEffects converts the Raft core's pending output into the simulator's effects, with disk writes first. The
// parameter `respond` is the answer to a request, or nil. It is added after the disk writes.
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

		// Applying a command can trigger a snapshot. The core then has new output, which needs another round.
		if !s.compacted {
			return s.reportStatus(fx)
		}
		s.compacted = false
	}
}

// persist adds the disk write that the Raft core's output requires. The write appends to the write-ahead log, or
// replaces the whole saved state if there is a new snapshot.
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

// reportLogWrite tells the simulator's watchers that the log contains these entries, starting at index.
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

// reportStatus reports the server's term, role and indexes if they changed since the last report.
func (s *server) reportStatus(fx []sim.Effect) []sim.Effect {
	st := s.core.Status()
	if st == s.reportedStatus && s.applied == s.reportedApplied {
		return fx
	}
	s.reportedStatus = st
	s.reportedApplied = s.applied

	role := roles[st.Role]
	if role == sim.Follower && !st.Voter {
		role = sim.Learner
	}
	// Raft's IDs start at 1 and the simulator's at 0, so "no vote" and "no leader" become -1.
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

// applyOrQueue passes a command or snapshot to the service, or queues it while applying is paused.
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

// reserveArena returns s.arena, the buffer for encoded data. It first starts a new buffer if the current one lacks
// room for a typical message.
func (s *server) reserveArena() []byte {
	const usual, size = 128, 16 << 10
	if cap(s.arena)-len(s.arena) < usual {
		s.arena = make([]byte, 0, size)
	}
	return s.arena
}

// sliceArena returns the bytes of s.arena from the given offset to its end. Callers remember an offset and not a
// slice, because append may move the buffer.
func (s *server) sliceArena(from int) []byte {
	return s.arena[from:len(s.arena):len(s.arena)]
}
