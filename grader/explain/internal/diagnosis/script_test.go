package diagnosis

// This file defines the actions, such as elect, replicate and restart, from which tests build execution traces. The
// parameter n is always a server ID.

import (
	"maps"
	"slices"

	"github.com/raftlab/raftlab/internal/exectrace"
	"github.com/raftlab/raftlab/internal/roles"
	"github.com/raftlab/raftlab/internal/sim"
	"github.com/raftlab/raftlab/labs/kit/labgob"
	"github.com/raftlab/raftlab/labs/kit/wire"
)

// A script builds the execution trace of three Raft servers without running any program. Adding a record (a simulator
// event) advances the virtual clock by a millisecond. Tests specify a log entry by its term alone, and the function
// commandAt derives the entry's command.
type script struct {
	*exectrace.Recorder
	now  sim.Time
	ids  uint64 // the last ID given to a message or a call of Start
	vars [3]variables
	disk [3]variables

	written [3]map[exectrace.Variable][]int64 // each server's values as last written to the trace
	frozen  bool                              // if set, adding a record doesn't advance the clock `now`
}

// The type variables holds a server's state from Figure 2 of the Raft paper. `base` is the last index in the snapshot,
// and `log` lists the terms of the entries after that index.
type variables struct {
	term, vote, role, commit, base int64
	log                            []int64
	match                          [3]int64
}

const follower, candidate, leader = 0, 1, 2

type (
	entry struct {
		Term    int64
		Command any
	}
	voteArgs   struct{ Term, LastLogIndex, LastLogTerm int64 }
	appendArgs struct {
		Term, PrevLogIndex, PrevLogTerm, LeaderCommit int64
		Entries                                       []entry
	}
	snapshotArgs struct {
		Term, LastIncludedIndex, LastIncludedTerm int64
		Data                                      []byte
	}
	answer struct {
		Term    int64
		Success bool
	}
)

func commandAt(index, term int64) int { return int(1000*term + index) }

// entries returns consecutive log entries with the given terms, starting at the given index.
func entries(index int64, terms ...int64) (list []entry) {
	for i, term := range terms {
		list = append(list, entry{term, commandAt(index+int64(i), term)})
	}
	return list
}

func snapshotOf(index int64) []byte { return wire.Digest{Index: uint64(index)}.Append(nil) }

// newScript returns a script with three running servers. Its source code runs only if a test calls Execute.
func newScript() *script { return newScriptFrom(variables{vote: -1}) }

// newScriptFrom is like newScript, but the servers start with the given values.
func newScriptFrom(initial variables) *script {
	const source = `package raft
		func Make() {}
		func Start() {}
		func Snapshot() { term = rf.log[index].Term }
		func (rf *Raft) handle() {
			rf.matchIndex[peer] = index
			rf.commitIndex = index
			rf.votedFor = candidate
			reply.Success = true
			return
		}`
	code := exectrace.Parse([]exectrace.File{{Path: "raft.go", Data: []byte(source)}})
	s := &script{Recorder: exectrace.NewRecorder(code, 3, sim.Never, 1_000_000)}
	for n := range 3 {
		s.disk[n] = initial
		s.boot(n, nil)
	}
	return s
}

func (s *script) add(rec sim.Record) {
	if !s.frozen {
		s.now += sim.Millisecond
	}
	rec.T = s.now
	s.Watch(&rec)
}

// wait lets some milliseconds pass.
func (s *script) wait(ms int) {
	s.now += sim.Time(ms) * sim.Millisecond
	s.add(sim.Record{Kind: sim.RecTick})
}

// set changes a server's variables in one critical section.
func (s *script) set(n int, change func(*variables)) {
	v := &s.vars[n]
	change(v)

	// Both lists begin with a dummy entry, which stands for the index v.base.
	terms := []int64{0}
	commands := []int64{0}
	for _, e := range entries(v.base+1, v.log...) {
		terms = append(terms, e.Term)
		commands = append(commands, int64(e.Command.(int)))
	}
	match := v.match
	values := map[exectrace.Variable][]int64{
		"currentTerm": {v.term}, "votedFor": {v.vote}, "role": {v.role}, "commitIndex": {v.commit}, "baseIndex": {v.base},
		"log[].Term": terms, "log[].Command": commands, "matchIndex[]": match[:],
	}

	changed := maps.Clone(values)
	maps.DeleteFunc(changed, func(name exectrace.Variable, value []int64) bool {
		return slices.Equal(value, s.written[n][name])
	})
	s.written[n] = values
	s.Write(n, changed)
}

// setAndSave changes a server's variables, and then saves them.
func (s *script) setAndSave(n int, change func(*variables)) {
	s.set(n, change)
	var snapshot []byte
	if base := s.vars[n].base; base > 0 {
		snapshot = snapshotOf(base)
	}
	s.save(n, snapshot)
}

func (s *script) save(n int, snapshot []byte) {
	v := s.vars[n]
	s.disk[n] = variables{term: v.term, vote: v.vote, base: v.base, commit: v.base, log: v.log}

	var state []byte
	for _, part := range []any{v.term, v.vote, entries(v.base+1, v.log...)} {
		state = append(state, encode(part)...)
	}
	s.add(sim.Record{Kind: sim.RecSave, Node: n, Data: state, More: snapshot})
}

func encode(v any) []byte {
	data, err := labgob.Marshal(v)
	if err != nil {
		panic(err)
	}
	return data
}

// boot starts a server from its saved state. The function `mistake`, if not nil, modifies the restored variables.
func (s *script) boot(n int, mistake func(*variables)) {
	s.add(sim.Record{Kind: sim.RecBoot, Node: n})
	s.written[n] = nil
	s.set(n, func(v *variables) {
		*v = s.disk[n]
		if mistake != nil {
			mistake(v)
		}
	})
	s.reportStatus(n)
}

func (s *script) restart(n int, mistake func(*variables)) {
	s.add(sim.Record{Kind: sim.RecCrash, Node: n})
	s.boot(n, mistake)
}

// reportStatus records what GetState would return on server n. The clock doesn't advance.
func (s *script) reportStatus(n int) {
	role := sim.Follower
	if s.vars[n].role == leader {
		role = sim.Leader
	}
	s.Watch(&sim.Record{
		T: s.now, Kind: sim.RecObserve, Node: n,
		Status: &sim.Status{Term: uint64(s.vars[n].term), Role: role},
	})
}

// send sends a request, and returns its record. The type of args determines the RPC method.
func (s *script) send(from, to int, args any) sim.Record {
	method := "Raft.Unknown"
	switch args.(type) {
	case voteArgs:
		method = "Raft.RequestVote"
	case appendArgs:
		method = "Raft.AppendEntries"
	case snapshotArgs:
		method = "Raft.InstallSnapshot"
	}

	s.ids++
	rec := sim.Record{
		Kind: sim.RecSend, Node: from, Peer: to, ID: s.ids, Term: uint64(sim.MsgCall), Name: method,
		Data: encode(args),
	}
	s.add(rec)
	return rec
}

func (s *script) deliver(m sim.Record) {
	s.add(sim.Record{Kind: sim.RecReceive, Node: m.Peer, Peer: m.Node, ID: m.ID})
}

// handle delivers a request, and returns the reply, which is sent but not yet delivered. If `change` is not nil, the
// receiver first calls it to update its variables, and saves them. `yes` is the reply's success flag.
func (s *script) handle(request sim.Record, change func(*variables), yes bool) sim.Record {
	s.deliver(request)
	if change != nil {
		s.setAndSave(request.Peer, change)
	}
	return s.reply(request, answer{s.vars[request.Peer].term, yes})
}

func (s *script) reply(request sim.Record, a answer) sim.Record {
	s.ids++
	rec := sim.Record{
		Kind: sim.RecSend, Node: request.Peer, Peer: request.Node, ID: s.ids, Call: request.ID, Term: uint64(sim.MsgReply), Name: request.Name,
		Data: encode(a),
	}
	s.add(rec)
	s.reportStatus(request.Peer)
	return rec
}

// call sends a request, lets the receiver handle it, and delivers the reply. `change`, if not nil, updates the
// receiver's variables. `yes` is the reply's success flag.
func (s *script) call(from, to int, args any, change func(*variables), yes bool) {
	s.deliver(s.handle(s.send(from, to, args), change, yes))
}

// becomeCandidate makes a server a candidate, and returns the arguments for its RequestVote.
func (s *script) becomeCandidate(n int, term int64) voteArgs {
	s.setAndSave(n, func(v *variables) { v.term, v.vote, v.role = term, int64(n), candidate })
	s.reportStatus(n)

	args := voteArgs{Term: term, LastLogIndex: s.vars[n].base + int64(len(s.vars[n].log))}
	if log := s.vars[n].log; len(log) > 0 {
		args.LastLogTerm = log[len(log)-1]
	}
	return args
}

// votesFor returns a change that makes a server a follower in the given term, with a vote for server n (-1 for no
// vote).
func votesFor(n int, term int64) func(*variables) {
	return func(v *variables) { v.term, v.vote, v.role = term, int64(n), follower }
}

func (s *script) becomeLeader(n int) {
	s.set(n, func(v *variables) { v.role, v.match = leader, [3]int64{} })
	s.reportStatus(n)
}

func (s *script) elect(n, voter int, term int64) {
	s.call(n, voter, s.becomeCandidate(n, term), votesFor(n, term), true)
	s.becomeLeader(n)
}

// campaignTwice makes servers 1 and 2 candidates in term 2, and again in term 3. Server 2 starts about `apart`
// milliseconds after server 1. If `connected` is true, they receive and refuse each other's requests. Server 0
// receives nothing.
func (s *script) campaignTwice(apart int, connected bool) {
	for term := int64(2); term <= 3; term++ {
		var toRival []sim.Record
		for _, n := range []int{1, 2} {
			args := s.becomeCandidate(n, term)
			s.send(n, 0, args)
			toRival = append(toRival, s.send(n, 3-n, args))
			s.wait(apart)
		}
		for _, q := range toRival {
			if connected {
				s.handle(q, nil, false)
			}
		}
	}
}

// callStart records a call of Raft's Start on server n, but not its return. It returns the ID of the call, and the log
// index that the new entry should get.
func (s *script) callStart(n int) (id uint64, index int64) {
	v := s.vars[n]
	index = v.base + int64(len(v.log)) + 1
	s.ids++
	s.add(sim.Record{
		Kind: sim.RecRequest, Node: n, ID: s.ids, Name: "start",
		Data: wire.AppendCommand(nil, commandAt(index, v.term)),
	})
	return s.ids, index
}

// start makes a server accept a command. The parameter `off` is added to the index that Raft's Start returns, so 0
// gives the correct result.
func (s *script) start(n int, off int64) {
	id, index := s.callStart(n)
	s.setAndSave(n, func(v *variables) { v.log = append(v.log[:len(v.log):len(v.log)], v.term) })
	s.add(sim.Record{
		Kind: sim.RecRespond, Node: n, ID: id, Flag: true, Index: uint64(index + off),
		Term: uint64(s.vars[n].term),
	})
}

// replicate sends a follower the whole log of leader n, and updates the leader's matchIndex after the reply.
func (s *script) replicate(n, to int) {
	leaderVars := s.vars[n]
	args := appendArgs{Term: leaderVars.term, PrevLogIndex: leaderVars.base, LeaderCommit: leaderVars.commit, Entries: entries(leaderVars.base+1, leaderVars.log...)}
	if leaderVars.base > 0 {
		args.PrevLogTerm = 1
	}

	s.call(n, to, args, func(v *variables) {
		if v.term < leaderVars.term {
			v.term, v.vote = leaderVars.term, -1
		}
		v.role = follower
		v.base = leaderVars.base
		v.log = leaderVars.log
		v.commit = leaderVars.commit
	}, true)

	s.set(n, func(v *variables) { v.match[to] = leaderVars.base + int64(len(leaderVars.log)) })
}

func (s *script) commit(n int, index int64) { s.set(n, func(v *variables) { v.commit = index }) }

func (s *script) apply(n int, index int64, command int) {
	s.add(sim.Record{Kind: sim.RecApply, Node: n, Index: uint64(index), Data: wire.AppendCommand(nil, command)})
}

// agree commits an entry on all servers, and applies it. Server 0 must lead term 1.
func (s *script) agree() {
	s.start(0, 0)
	index := s.vars[0].base + int64(len(s.vars[0].log))
	s.replicate(0, 1)
	s.commit(0, index)
	s.replicate(0, 1)
	s.replicate(0, 2)

	for n := range 3 {
		s.apply(n, index, commandAt(index, 1))
	}
}

func (s *script) compact(n int, index int64) {
	s.setAndSave(n, func(v *variables) { v.base, v.log = index, v.log[index-v.base:] })
}

// violate ends the run with a violated property, without advancing the clock.
func (s *script) violate() { s.Watch(&sim.Record{T: s.now, Kind: sim.RecViolation}) }

// correctRun returns the trace of a correct run with elections, commands, snapshots and a restart.
func correctRun() *exectrace.Trace {
	s := newScript()
	s.elect(0, 2, 1)
	s.agree()
	s.agree()

	for n := range 3 {
		s.compact(n, 1)
	}
	s.agree()

	s.restart(2, nil)
	s.setAndSave(0, votesFor(-1, 2))
	s.wait(400)
	s.elect(1, 2, 2)
	s.replicate(1, 0)
	return s.Trace()
}

// scriptRoles tells which variables of the scripted servers hold the term, the vote, the log and so on. It infers that
// from two correct runs.
func scriptRoles() *roles.Roles {
	return roles.Infer([]*exectrace.Trace{correctRun(), correctRun()}, nil)
}
