package toys

import (
	"strings"
	"time"

	"github.com/raftlab/raftlab/grader/sim"
	"github.com/raftlab/raftlab/raft"
)

// Requests that a replica of the core understands.
const (
	OpStart   = "start"   // propose Data; answered at once
	OpTimeOut = "timeOut" // let the election timer fire
	OpTune    = "tune"    // the shared Settings have changed
	OpMembers = "members" // change the members to the first Index servers
)

// replica is a server of the core with a key/value service on top.
type replica struct {
	settings *Settings
	cfg      raft.Config
	core     *raft.Server
	// servers is the number of all servers, members or not.
	servers int
	rng     *sim.RNG
	inbound raft.Message

	lastStatus     raft.Status
	statusReported bool
	applied        uint64

	service  service
	lastNote string // what a Note last said about the service
	// pendingOps are the clients' operations that this server, as leader, has put
	// into its log, by index; none once it leads no more.
	pendingOps map[uint64]pendingRequest
	// pendingReads are the reads for which a majority is being asked whether this
	// server still leads, by number.
	pendingReads map[uint64]pendingRequest
	lastReadID   uint64
}

type pendingRequest struct {
	client int
	serial string
	term   uint64
	key    string // of a read
}

// newReplica makes a server of a cluster in which the first voters servers vote.
func newReplica(node, servers, voters int, seed uint64, set *Settings) sim.Server {
	c := set.config()
	c.ID = raft.ID(node + 1)
	c.Seed = seed
	if node < voters {
		c.Members.Voters = firstServers(voters)
	} // else it waits until a leader adds it
	return &replica{settings: set, cfg: c, servers: servers, rng: sim.NewRNG(seed, 7),
		service: newService(), pendingOps: map[uint64]pendingRequest{}, pendingReads: map[uint64]pendingRequest{}}
}

func (s *replica) Close() {}

func (s *replica) Step(at sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	now := time.Duration(at)
	var respond *sim.Effect
	switch ev.Kind {
	case sim.Boot:
		disk, err := raft.ReadDisk(ev.Boot.Disk.State, ev.Boot.Disk.Snapshot, ev.Boot.Disk.WAL)
		if err == nil {
			s.core, err = raft.New(s.cfg, disk, now)
		}
		if err != nil {
			return append(fx, sim.Effect{Kind: sim.Fault, Text: sim.FaultPanic, Data: []byte(err.Error())}), sim.Never
		}
		fx = s.restoreFromDisk(fx)
	case sim.Tick:
		s.core.Tick(now)
	case sim.Receive:
		switch ev.Msg.Method {
		case methodPut, methodGet:
			fx = s.handleClientRequest(now, ev.From, ev.Msg.Method, string(ev.Msg.Body), fx)
		default:
			if err := raft.DecodeMessage(ev.Msg.Body, &s.inbound); err == nil {
				_ = s.core.Step(now, &s.inbound) // misdirected: impossible here
			}
		}
	case sim.RequestOp:
		switch ev.Req.Op {
		case OpStart:
			index, term, err := s.core.Propose(now, ev.Req.Data)
			respond = &sim.Effect{Kind: sim.Respond, ID: ev.Req.ID, Index: index, Term: term, Flag: err == nil}
			if err != nil {
				respond.Data = []byte(err.Error())
			}
		case OpTimeOut:
			fireElectionTimer(s.core, now)
		case OpTune:
			reconfigure(s.core, s.settings.config(), now, s.rng.Uint64())
		case OpMembers:
			err := s.core.ChangeMembership(now, firstServers(int(ev.Req.Index)), nil)
			respond = &sim.Effect{Kind: sim.Respond, ID: ev.Req.ID, Flag: err == nil}
			if err != nil {
				respond.Data = []byte(err.Error())
			}
		}
	}
	fx = s.drainCore(fx, respond)
	return fx, sim.Time(s.core.Deadline())
}

// handleClientRequest takes in a client's "serial op key value".
func (s *replica) handleClientRequest(now time.Duration, client int, method, body string, fx []sim.Effect) []sim.Effect {
	serial, op, _ := strings.Cut(body, " ")
	for _, pending := range []map[uint64]pendingRequest{s.pendingOps, s.pendingReads} {
		for _, w := range pending {
			if w.client == client && w.serial == serial {
				return fx // asked again: it is on its way
			}
		}
	}
	if key, isGet := strings.CutPrefix(op, "get "); method == methodGet && isGet {
		switch {
		case s.settings.Reads == ReadsAny, s.settings.Reads == ReadsLeader && s.lastStatus.Role == raft.Leader:
			return append(fx, message(client, methodReply, serial+" = "+s.service.values[key]))
		case s.settings.Reads == ReadsIndex:
			s.lastReadID++
			err := s.core.ReadIndex(now, s.lastReadID)
			if err == nil {
				s.pendingReads[s.lastReadID] = pendingRequest{client: client, serial: serial, key: key}
				return fx
			}
			if err == raft.ErrNotLeader {
				return append(fx, s.redirect(client, serial))
			}
			// It does not know what is committed before an entry of its own term
			// is; the read, put into the log, is that entry.
		}
	}
	if op == "lock" && s.settings.Lease > 0 {
		// The leader's clock decides, so that the lease ends alike on all servers.
		op += " " + formatInterval(now, now+s.settings.Lease)
	}
	// The entry ends with who asked for it, so that it is carried out once.
	entry := op + " #" + clientName(client, s.servers) + "." + serial
	index, term, err := s.core.Propose(now, []byte(entry))
	switch err {
	case nil:
		s.pendingOps[index] = pendingRequest{client: client, serial: serial, term: term}
		return fx
	case raft.ErrNotLeader:
		return append(fx, s.redirect(client, serial))
	default:
		return append(fx, message(client, methodReply, serial+" busy"))
	}
}

// redirect tells a client whom to ask instead of this server.
func (s *replica) redirect(client int, serial string) sim.Effect {
	answer := "nobody"
	if lead := s.core.Status().Lead; lead != raft.None && lead != s.cfg.ID {
		answer = "ask " + s.settings.serverName(int(lead)-1)
	}
	return message(client, methodReply, serial+" "+answer)
}

// answerReads gives the reads that a majority has confirmed their values, and sends
// those away that it has not.
func (s *replica) answerReads(fx []sim.Effect, reads []raft.Read) []sim.Effect {
	for _, r := range reads {
		w := s.pendingReads[r.ID]
		delete(s.pendingReads, r.ID)
		if r.OK {
			fx = append(fx, message(w.client, methodReply, w.serial+" = "+s.service.values[w.key]))
		} else {
			fx = append(fx, s.redirect(w.client, w.serial))
		}
	}
	return fx
}

// drainCore returns the effects of the core as effects of the simulation, in order.
func (s *replica) drainCore(fx []sim.Effect, respond *sim.Effect) []sim.Effect {
	fx = s.appendCoreEffects(fx, respond)
	for s.maybeCompact() {
		fx = s.appendCoreEffects(fx, nil)
	}
	return fx
}

// appendCoreEffects carries out one batch of the core's effects.
func (s *replica) appendCoreEffects(fx []sim.Effect, respond *sim.Effect) []sim.Effect {
	out := s.core.Effects()
	fx = save(fx, out)
	fx = s.reportStatus(fx)
	if s.lastStatus.Role != raft.Leader {
		clear(s.pendingOps)
	}
	if respond != nil {
		fx = append(fx, *respond)
	}
	for i := range out.Messages {
		m := &out.Messages[i]
		fx = append(fx, sim.Effect{Kind: sim.Send, To: int(m.To) - 1,
			Msg: sim.Message{Kind: sim.MsgOneWay, Method: m.Kind.String(), Body: raft.AppendMessage(nil, m)}})
	}
	if out.Restore {
		s.applied = out.Snapshot.Index
		s.service.restore(out.Snapshot.Data)
		fx = append(fx, sim.Effect{Kind: sim.ApplySnapshot, Index: out.Snapshot.Index, Term: out.Snapshot.Term, Data: out.Snapshot.Data})
		fx = s.noteValue(fx)
	}
	for i := range out.Apply {
		fx = s.apply(fx, &out.Apply[i])
	}
	fx = s.answerReads(fx, out.Reads)
	return s.reportStatus(fx)
}

func (s *replica) apply(fx []sim.Effect, e *raft.Entry) []sim.Effect {
	s.applied = e.Index
	data := entryText(e)
	fx = append(fx, sim.Effect{Kind: sim.Apply, Index: e.Index, Term: e.Term, Data: data})
	op, who, byClient := strings.Cut(string(data), " #")
	if !byClient {
		return fx
	}
	client, serial, _ := strings.Cut(who, ".")
	result := s.service.execute(client, serial, op, s.settings.Sessions != SessionsNone)
	fx = s.noteValue(fx)
	if w, ok := s.pendingOps[e.Index]; ok {
		delete(s.pendingOps, e.Index)
		if w.term == e.Term && w.serial == serial {
			fx = append(fx, message(w.client, methodReply, serial+" = "+result))
		}
	}
	return fx
}

// NoteValue is the name of the notes that say what is in a server's store: "x = 3".
const NoteValue = "value"

func (s *replica) noteValue(fx []sim.Effect) []sim.Effect {
	shown := s.service.summary()
	if shown == s.lastNote {
		return fx
	}
	s.lastNote = shown
	return append(fx, sim.Effect{Kind: sim.Note, Text: NoteValue, Data: []byte(shown)})
}

var roles = [...]sim.Role{raft.Follower: sim.Follower, raft.PreCandidate: sim.PreCandidate,
	raft.Candidate: sim.Candidate, raft.Leader: sim.Leader}

func (s *replica) reportStatus(fx []sim.Effect) []sim.Effect {
	st := s.core.Status()
	st.Applied = s.applied
	if s.statusReported && st == s.lastStatus {
		return fx
	}
	s.lastStatus, s.statusReported = st, true
	return append(fx, sim.Effect{Kind: sim.Observe, Status: sim.Status{
		Term: st.Term, Role: roles[st.Role], Full: true, Vote: int(st.Vote) - 1, Lead: int(st.Lead) - 1,
		Commit: st.Commit, Applied: st.Applied, First: st.First, Last: st.Last, Deadline: sim.Time(st.Deadline)}})
}

func reportLogWrite(fx []sim.Effect, index uint64, entries []raft.Entry) []sim.Effect {
	shown := make([]sim.LogEntry, len(entries))
	for i, e := range entries {
		shown[i] = sim.LogEntry{Term: e.Term, Data: entryText(&e)}
	}
	return append(fx, sim.Effect{Kind: sim.LogWrite, Index: index, Entries: shown})
}
