package toys

// This file implements the servers of a Raft cluster. It passes the simulator's events to a raft.Server (the "core"),
// and converts the core's output into effects for the simulator. Methods append effects to fx and return the slice.
// The simulator numbers nodes from 0 and package raft from 1, so node n has raft.ID n+1.

import (
	"strings"
	"time"

	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/raft"
)

// Operations that a Raft server accepts through sim.Cluster.Request.
const (
	OpStart   = "start"   // propose the request's Data, and respond without waiting for the commit
	OpTimeOut = "timeOut" // fire the election timer
	OpTune    = "tune"    // reload the shared Settings
	OpMembers = "members" // make the first N servers the voters, where N is the request's Index
)

// A replica is a Raft server with a key/value service on top.
type replica struct {
	settings *Settings
	cfg      raft.Config
	core     *raft.Server
	// servers is the total number of servers, including those that are not members of the Raft cluster.
	servers int
	rng     *sim.RNG
	inbound raft.Message // reused to decode each incoming message

	lastStatus     raft.Status // the status last reported to the simulator
	statusReported bool        // whether lastStatus is set
	applied        uint64      // the index of the last entry applied to the service

	service  service
	lastNote string // the last text that noteValue reported for display
	// pendingOps contains the client requests that this leader proposed but has not answered yet, by log index. It is
	// cleared when the server stops being leader.
	pendingOps map[uint64]pendingRequest
	// pendingReads contains the ReadIndex reads that wait for a majority to confirm this leader, by read ID.
	pendingReads map[uint64]pendingRequest
	lastReadID   uint64
}

// A pendingRequest is a client request that awaits its reply.
type pendingRequest struct {
	client int
	serial string // the client's serial number for the request
	term   uint64 // in pendingOps: the term of the proposed entry
	key    string // in pendingReads: the key to read
}

// newReplica returns the Raft server for a node. The nodes from 0 to voters-1 are the initial members. Any other
// server starts without a membership, and waits until a leader adds it.
func newReplica(node, servers, voters int, seed uint64, set *Settings) sim.Server {
	c := set.config()
	c.ID = raft.ID(node + 1)
	c.Seed = seed
	if node < voters {
		c.Members.Voters = firstServers(voters)
	}
	return &replica{settings: set, cfg: c, servers: servers, rng: sim.NewRNG(seed, 7),
		service: newService(), pendingOps: map[uint64]pendingRequest{}, pendingReads: map[uint64]pendingRequest{}}
}

func (s *replica) Close() {}

func (s *replica) Step(at sim.Time, ev *sim.Event, fx []sim.Effect) ([]sim.Effect, sim.Time) {
	now := time.Duration(at)
	var respond *sim.Effect
	switch ev.Kind {
	case sim.Boot:
		if err := s.startCore(ev.Boot.Disk, now); err != nil {
			return append(fx, sim.Effect{Kind: sim.Fault, Text: sim.FaultPanic, Data: []byte(err.Error())}), sim.Never
		}
		tolerateViolations(s.core)
		fx = s.restoreFromDisk(fx)
	case sim.Tick:
		s.core.Tick(now)
	case sim.Receive:
		switch ev.Msg.Method {
		case methodPut, methodGet:
			fx = s.handleClientRequest(now, ev.From, ev.Msg.Method, string(ev.Msg.Body), fx)
		default:
			if err := raft.DecodeMessage(ev.Msg.Body, &s.inbound); err == nil {
				// Step fails for a message that is addressed to another server, which can't happen here.
				_ = s.core.Step(now, &s.inbound)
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

// handleClientRequest answers a client's request or proposes it to Raft. The request's body is a serial number
// followed by the operation, such as "7 put x 1".
func (s *replica) handleClientRequest(now time.Duration, client int, method, body string, fx []sim.Effect) []sim.Effect {
	serial, op, _ := strings.Cut(body, " ")
	for _, pending := range []map[uint64]pendingRequest{s.pendingOps, s.pendingReads} {
		for _, w := range pending {
			if w.client == client && w.serial == serial {
				return fx // this is a retry of a request that is still in progress
			}
		}
	}

	// Depending on the settings, a read can bypass the log.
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
			// A new leader can't use ReadIndex until it appends an entry of its own term. Send this read through the
			// log, where it becomes that entry.
		}
	}

	if op == "lock" && s.settings.Lease > 0 {
		// Put the lease's start and end into the entry, using the leader's clock, so that all servers agree on them.
		op += " " + formatInterval(now, now+s.settings.Lease)
	}

	// The entry ends with the client's name and serial number, as in "put x 1 #C1.7", so that the service can detect
	// duplicates.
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

// redirect returns a reply that sends the client to the leader, such as "ask S2". The reply is "nobody" if this server
// knows no other leader.
func (s *replica) redirect(client int, serial string) sim.Effect {
	answer := "nobody"
	if lead := s.core.Status().Lead; lead != raft.None && lead != s.cfg.ID {
		answer = "ask " + s.settings.serverName(int(lead)-1)
	}
	return message(client, methodReply, serial+" "+answer)
}

// answerReads replies to finished ReadIndex reads. If a majority confirmed the leader, the client gets the value.
// Otherwise it is redirected.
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

// drainCore appends all pending effects of the raft.Server to fx, and takes a snapshot if one is due. The parameter
// respond is the response to the simulator's current request, or nil.
func (s *replica) drainCore(fx []sim.Effect, respond *sim.Effect) []sim.Effect {
	fx = s.appendCoreEffects(fx, respond)
	for s.maybeCompact() {
		fx = s.appendCoreEffects(fx, nil)
	}
	return fx
}

// appendCoreEffects processes one batch of the core's output. It first saves, then sends messages, and then applies
// committed entries.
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
		fx = append(fx, sim.Effect{Kind: sim.ApplySnapshot, Index: out.Snapshot.Index, Term: out.Snapshot.Term,
			Data: out.Snapshot.Data})
		fx = s.noteValue(fx)
	}
	for i := range out.Apply {
		fx = s.apply(fx, &out.Apply[i])
	}
	fx = s.answerReads(fx, out.Reads)
	return s.reportStatus(fx)
}

// apply executes a committed entry, and replies to its client if the client is waiting at this server.
func (s *replica) apply(fx []sim.Effect, e *raft.Entry) []sim.Effect {
	s.applied = e.Index
	data := entryText(e)
	fx = append(fx, sim.Effect{Kind: sim.Apply, Index: e.Index, Term: e.Term, Data: data})

	op, who, byClient := strings.Cut(string(data), " #")
	if !byClient {
		// No-ops, membership changes and values proposed with OpStart don't affect the service.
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

// NoteValue is the name of the sim.Note effects that display the last write to a server's store, such as "x = 3".
const NoteValue = "value"

// noteValue reports the store's last write for display, unless that text is unchanged since the last report.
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

// reportStatus reports the server's Raft status to the simulator, unless it is unchanged.
func (s *replica) reportStatus(fx []sim.Effect) []sim.Effect {
	st := s.core.Status()
	st.Applied = s.applied
	if s.statusReported && st == s.lastStatus {
		return fx
	}

	s.lastStatus = st
	s.statusReported = true
	return append(fx, sim.Effect{Kind: sim.Observe, Status: sim.Status{
		Term: st.Term, Role: roles[st.Role], Full: true, Vote: int(st.Vote) - 1, Lead: int(st.Lead) - 1,
		Commit: st.Commit, Applied: st.Applied, First: st.First, Last: st.Last, Deadline: sim.Time(st.Deadline)}})
}

// reportLogWrite tells the simulator that the given entries replace the log, starting at the given index. The effect
// is only for display and checks, and writes nothing to disk.
func reportLogWrite(fx []sim.Effect, index uint64, entries []raft.Entry) []sim.Effect {
	shown := make([]sim.LogEntry, len(entries))
	for i, e := range entries {
		shown[i] = sim.LogEntry{Term: e.Term, Data: entryText(&e)}
	}
	return append(fx, sim.Effect{Kind: sim.LogWrite, Index: index, Entries: shown})
}
